/**
 * The launcher of all suites: local nodes, each a process with its own data directory. Each has its own process
 * group, so Ctrl-C reaches only the benchmark, which then stops them. They also exit if the benchmark dies.
 */
import { fork } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { preferenceList } from '@mendlog/core';
import type { NodeOptions } from '@mendlog/node';
import { freePorts } from '@mendlog/node/free-ports';
import { Child } from '@mendlog/testing/child';
import { NODE_PROCESS, THIS_CHECKOUT } from './checkout.ts';
import { seesItsPeers } from './gauges.ts';

const REPLICATION = 3;
const HOST = '127.0.0.1';
const GATEWAY = 'gateway';
const POLL_MS = 50;
const CONNECT_TIMEOUT_MS = 30_000;
/** Allows time to flush and to write a CPU profile. */
const STOP_TIMEOUT_MS = 30_000;

export interface ClusterNodesOptions {
  /** The parent of the nodes' data directories. Defaults to a temporary one, which is removed with them. */
  readonly folder?: string | undefined;
  /** The directory to which each process writes a CPU profile on exit. */
  readonly profiles?: string | undefined;
  /** The built checkout whose nodes to run. Defaults to this one. */
  readonly checkout?: string | undefined;
  /** Defaults to 3. */
  readonly count?: number;
  /** Additional node options. */
  readonly node?: Pick<NodeOptions, 'reconciliation' | 'retention'>;
}

/** What the nodes need of a `Run`. */
interface Owner {
  readonly stopping: AbortController;
  folder(): string;
}

export class ClusterNodes implements AsyncDisposable {
  readonly #stopping: AbortController;
  readonly #folder: string;
  readonly #options: ClusterNodesOptions;
  readonly #urlOf: Record<string, string> = {};
  /** The nodes that founded the cluster. Later ones join through them. */
  #founders: Readonly<Record<string, string>> = {};
  #isGrowing = false;
  readonly #running = new Map<string, Child>();
  readonly #exits: Promise<void>[] = [];

  constructor(owner: Owner, options: ClusterNodesOptions) {
    this.#stopping = owner.stopping;
    this.#folder = options.folder ?? owner.folder();
    this.#options = options;
  }

  /** Resolves when all nodes see each other. On failure, stops them. */
  async start(): Promise<this> {
    const ports = await freePorts(this.#options.count ?? 3);
    this.#founders = Object.fromEntries(ports.map((port, i) => [`node${i + 1}`, `http://${HOST}:${port}`]));
    Object.assign(this.#urlOf, this.#founders);
    try {
      await Promise.all(Object.keys(this.#founders).map((id) => this.startNode(id)));
      await this.untilConnected();
      return this;
    } catch (thrown) {
      await this[Symbol.asyncDispose]();
      throw thrown;
    }
  }

  get urls(): readonly string[] {
    return Object.values(this.#urlOf);
  }

  get urlOf(): Readonly<Record<string, string>> {
    return { ...this.#urlOf };
  }

  /** The IDs of the running processes, by node ID. */
  get pids(): Readonly<Record<string, number>> {
    return Object.fromEntries(Array.from(this.#running, ([id, child]) => [id, child.process.pid ?? 0]));
  }

  url(id: string): string {
    const url = this.#urlOf[id];
    if (url === undefined) throw new TypeError(`there is no ${id}`);
    return url;
  }

  /** The URL of the founding node that coordinates a partition. */
  coordinatorUrl(partition: string): string {
    const [first = ''] = preferenceList(partition, Object.keys(this.#founders).sort(), REPLICATION).primaries;
    return this.url(first);
  }

  dataDir(id: string): string {
    return join(this.#folder, id);
  }

  /** Starts a stopped node, and resolves when it is listening. */
  async startNode(id: string, checkout = this.#options.checkout): Promise<void> {
    const peers = this.#founders;
    const options = {
      id,
      dataDir: this.dataDir(id),
      listen: new URL(this.url(id)).host,
      replicationFactor: REPLICATION,
      ...(id in peers && !this.#isGrowing ? { peers } : { join: Object.values(peers) }),
      ...this.#options.node,
    };
    const failure = await this.#fork(id, NODE_PROCESS, { options, checkout });
    if (failure !== '') throw new Error(`${id} did not start: ${failure}`);
  }

  /** Restarts a single founder with `join`, without which it cannot grow. */
  async prepareToGrow(id: string): Promise<void> {
    await this.stop(id);
    this.#isGrowing = true;
    await this.startNode(id);
  }

  /** Starts a new node that waits to be added. */
  async join(id: string, checkout?: string): Promise<void> {
    this.#urlOf[id] = `http://${HOST}:${await freePorts(1)}`;
    await this.startNode(id, checkout);
  }

  /** Resolves to the gateway's URL. */
  startGateway(): Promise<string> {
    const program = join(import.meta.dirname, 'gateway-process.ts');
    const options = { listen: [`${HOST}:0`], nodes: this.#urlOf };
    return this.#fork(GATEWAY, program, { options, checkout: this.#options.checkout });
  }

  async untilConnected(): Promise<void> {
    const { signal } = this.#stopping;
    const deadlineMs = performance.now() + CONNECT_TIMEOUT_MS;
    for (const url of this.urls)
      while (this.urls.length > 1 && !(await seesItsPeers(url, signal))) {
        if (performance.now() > deadlineMs)
          throw new Error(`the nodes did not find each other in ${CONNECT_TIMEOUT_MS / 1000} s`);
        await delay(POLL_MS, undefined, { signal });
      }
  }

  /** Resolves when the process has exited. */
  async stop(id: string, signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    const child = this.#running.get(id);
    if (child === undefined) return;
    this.#running.delete(id);
    const exited = child.stop(signal);
    // A frozen process handles the signal only once it continues.
    if (process.platform !== 'win32') child.process.kill('SIGCONT');
    const timer = setTimeout(() => child.process.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await exited;
    clearTimeout(timer);
  }

  /** Suspends a node. To its peers, that looks like a machine that has lost power. */
  freeze(id: string): void {
    this.#running.get(id)?.process.kill('SIGSTOP');
  }

  /** Stops a node and deletes its data. */
  async wipe(id: string): Promise<void> {
    await this.stop(id);
    rmSync(this.dataDir(id), { recursive: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...Array.from(this.#running.keys(), (id) => this.stop(id)), ...this.#exits]);
    if (this.#options.folder === undefined) rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Resolves to the first message of the process. */
  async #fork(
    id: string,
    program: string,
    { options, checkout = THIS_CHECKOUT }: { options: object; checkout: string | undefined },
  ): Promise<string> {
    const { profiles } = this.#options;
    this.#stopping.signal.throwIfAborted();
    const forked = fork(program, [JSON.stringify(options), checkout], {
      detached: true,
      execArgv:
        profiles === undefined
          ? []
          : ['--cpu-prof', `--cpu-prof-dir=${profiles}`, `--cpu-prof-name=${id}.cpuprofile`],
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    const why = new Error(`${id} exited unexpectedly`);
    const child = new Child(forked).onLost(() => this.#stopping.abort(why));
    this.#running.set(id, child);
    this.#exits.push(child.exited);
    const message = await child.nextMessage<string>();
    if (message === undefined) throw why;
    return message;
  }
}
