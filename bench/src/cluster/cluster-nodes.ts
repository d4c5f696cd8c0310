/**
 * Local nodes, each a process with its own data directory. Each has its own process group, so Ctrl-C
 * reaches only the benchmark, which then stops them. They also exit if the benchmark dies.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { MendlogError } from '@mendlog/core';
import type { NodeOptions } from '@mendlog/node';
import { freePorts } from '@mendlog/node/free-ports';
import { seesItsPeers } from './gauges.js';

const CHECKOUT = fileURLToPath(new URL('../../..', import.meta.url));
export const NODE_PROCESS = 'bench/dist/cluster/node-process.js';
const REPLICATION = 3;
const HOST = '127.0.0.1';
const POLL_MS = 50;
const START_TIMEOUT_MS = 20_000;
/** Allows time to flush and to write a CPU profile. */
const STOP_TIMEOUT_MS = 30_000;

export interface ClusterNodesOptions {
  /** Parent of the nodes' data directories. */
  readonly folder: string;
  /** Directory to which each node writes a CPU profile on exit. */
  readonly profiles: string | undefined;
  /** Called if a node exits unexpectedly. */
  readonly onLost: (why: MendlogError) => void;
  readonly signal: AbortSignal;
  /** The built checkout whose nodes to run. Defaults to this one. */
  readonly checkout?: string | undefined;
  /** Defaults to 3. */
  readonly count?: number;
  /** Additional node options. */
  readonly node?: Pick<
    NodeOptions,
    'access' | 'compression' | 'limits' | 'secret' | 'reconciliation' | 'retention'
  >;
}

type NodeUrl = readonly [id: string, url: string];

interface RunningNode {
  readonly id: string;
  readonly url: string;
  readonly child: ChildProcess;
  readonly exited: Promise<void>;
}

export class ClusterNodes implements AsyncDisposable {
  readonly #options: ClusterNodesOptions;
  readonly #urls: readonly NodeUrl[];
  readonly #nodes: RunningNode[];
  /** Processes that are expected to exit. */
  readonly #stopping = new Set<ChildProcess>();

  /** Resolves when all nodes see each other. On failure, stops them and rejects with BAD_CONFIG. */
  static async start(options: ClusterNodesOptions): Promise<ClusterNodes> {
    const ports = await freePorts(options.count ?? 3);
    const urls = ports.map((port, i) => [`node${i + 1}`, `http://${HOST}:${port}`] as const);
    const nodes = new ClusterNodes(options, urls);
    const timeout = AbortSignal.timeout(START_TIMEOUT_MS);
    try {
      const signal = AbortSignal.any([options.signal, timeout]);
      await Promise.all(nodes.#nodes.map((node) => untilListens(node, signal)));
      for (const { url } of nodes.#nodes) {
        while (urls.length > 1 && !(await seesItsPeers(url, signal)))
          await delay(POLL_MS, undefined, { signal });
      }
      return nodes;
    } catch (cause) {
      await nodes[Symbol.asyncDispose]();
      if (!timeout.aborted || options.signal.aborted) throw cause;
      const seconds = START_TIMEOUT_MS / 1000;
      throw new MendlogError('BAD_CONFIG', `the nodes did not find each other in ${seconds} s`, { cause });
    }
  }

  private constructor(options: ClusterNodesOptions, urls: readonly NodeUrl[]) {
    this.#options = options;
    this.#urls = urls;
    this.#nodes = urls.map((one) => this.#fork(one));
  }

  #fork([id, url]: NodeUrl, checkout = this.#options.checkout ?? CHECKOUT): RunningNode {
    const { folder, node, profiles, onLost } = this.#options;
    const peers = Object.fromEntries(this.#urls);
    const place = id in peers ? { peers } : { join: Object.values(peers) };
    const options = {
      id,
      dataDir: join(folder, id),
      listen: new URL(url).host,
      replicationFactor: REPLICATION,
      ...place,
      ...node,
    };
    const child = fork(join(checkout, NODE_PROCESS), [JSON.stringify(options)], {
      detached: true,
      execArgv: profiles === undefined ? [] : profileArguments(profiles, id),
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    const exited = new Promise<void>((resolve) => {
      child.once('error', () => resolve());
      child.once('exit', () => resolve());
    });
    void exited.then(() => {
      if (!this.#stopping.has(child)) onLost(new MendlogError('UNAVAILABLE', `${id} exited unexpectedly`));
    });
    return { id, url, child, exited };
  }

  get urls(): readonly string[] {
    return this.#nodes.map(({ url }) => url);
  }

  get urlOf(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#nodes.map(({ id, url }) => [id, url]));
  }

  get pids(): Readonly<Record<string, number>> {
    return Object.fromEntries(
      this.#nodes.flatMap(({ id, child }) => (child.pid === undefined ? [] : [[id, child.pid]])),
    );
  }

  async stop(id: string): Promise<void> {
    for (const node of this.#nodes) if (node.id === id) await this.#stop(node);
  }

  /** Stops a node, applies `change` to its directory, and restarts it. Resolves when it is listening. */
  async restart(id: string, change: (dataDir: string) => unknown, checkout?: string): Promise<void> {
    const at = this.#nodes.findIndex((node) => node.id === id);
    const [node, url] = [this.#nodes[at], this.#urls[at]];
    if (node === undefined || url === undefined) throw new TypeError(`there is no ${id}`);
    await this.#stop(node);
    await change(join(this.#options.folder, id));
    const started = this.#fork(url, checkout);
    this.#nodes[at] = started;
    await untilListens(started, this.#options.signal);
  }

  /** Restarts a node from this checkout. */
  upgrade(id: string): Promise<void> {
    return this.restart(id, () => {}, CHECKOUT);
  }

  /** Starts a node that waits to be added. */
  async join(id: string, checkout = CHECKOUT): Promise<void> {
    const [port] = await freePorts(1);
    const started = this.#fork([id, `http://${HOST}:${port}`], checkout);
    this.#nodes.push(started);
    await untilListens(started, this.#options.signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#nodes.map((node) => this.#stop(node)));
  }

  async #stop({ child, exited }: RunningNode): Promise<void> {
    this.#stopping.add(child);
    child.kill('SIGTERM');
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await exited;
    clearTimeout(timer);
  }
}

function profileArguments(folder: string, id: string): string[] {
  return ['--cpu-prof', `--cpu-prof-dir=${folder}`, `--cpu-prof-name=${id}.cpuprofile`];
}

async function untilListens({ id, child, exited }: RunningNode, signal: AbortSignal): Promise<void> {
  const reported = new Promise<string>((resolve, reject) => {
    child.once('message', (why) => resolve(String(why)));
    void exited.then(() => resolve('it exited'));
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
  const why = await reported;
  if (why !== '') throw new MendlogError('BAD_CONFIG', `${id} did not start: ${why}`);
}
