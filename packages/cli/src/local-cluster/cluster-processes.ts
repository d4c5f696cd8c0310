/**
 * A local cluster of three nodes and a gateway, each a separate `mendlog` process. Each exits when its stdin
 * closes, so none outlives the parent. Each has its own process group, so Ctrl-C reaches only the parent,
 * which then shuts them down gracefully.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import type { Supervisor } from '@mendlog/node';
import { unusablePort } from '@mendlog/node/free-ports';
import { ifAvailable } from '../common/file-errors.ts';
import { MAIN } from '../main-file.ts';
import { controlNodes } from './node-control.ts';
import { isStoredAsValid } from './stored-tokens.ts';

const HOST = '127.0.0.1';
const START_TIMEOUT_MS = 20_000;
/** How long a node that has begun to listen may take to be reported as up. */
const CONNECTING_MS = 5000;
const STOP_TIMEOUT_MS = 5000;
const ERROR_TAIL_CHARS = 4000;
const STORE_BYTES_MIN = 2 * 1024 * 1024;

/** The gateway's main port, one port per node, and four more gateway ports. */
export const CLUSTER_PORTS = 8;
export const NODE_IDS = ['node1', 'node2', 'node3'] as const;
export type NodeId = (typeof NODE_IDS)[number];

export interface ClusterOptions {
  readonly basePort: number;
  readonly dataDir: string;
  /** The secret file. It and `configFile` are passed on to every process. */
  readonly secretFile?: string | undefined;
  readonly configFile?: string | undefined;
  /** Environment of the children. Defaults to that of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
}

interface Running {
  readonly child: ChildProcess;
  readonly exited: Promise<void>;
  startingUntilMs: number;
}

export class ClusterProcesses implements AsyncDisposable {
  readonly gatewayUrl: string;
  readonly nodeUrls: Readonly<Record<NodeId, string>>;
  readonly #options: ClusterOptions;
  readonly #running = new Map<string, Running>();
  #stopped = false;

  constructor(options: ClusterOptions) {
    const { basePort } = options;
    this.#options = options;
    this.gatewayUrl = `http://${HOST}:${basePort}`;
    this.nodeUrls = {
      node1: `http://${HOST}:${basePort + 1}`,
      node2: `http://${HOST}:${basePort + 2}`,
      node3: `http://${HOST}:${basePort + 3}`,
    };
  }

  /** Starts all four processes. Rejects with the error message of the one that failed to start. */
  async start(): Promise<void> {
    await Promise.all([...NODE_IDS.map((nodeId) => this.startNode(nodeId)), this.#startGateway()]);
  }

  async startNode(nodeId: NodeId): Promise<void> {
    const data = this.dataDirOf(nodeId);
    const listen = new URL(this.nodeUrls[nodeId]).host;
    await this.#spawn(nodeId, ['serve', '--id', nodeId, '--data', data, '--listen', listen]);
  }

  dataDirOf(nodeId: NodeId): string {
    return join(this.#options.dataDir, nodeId);
  }

  isRunning(nodeId: NodeId): boolean {
    return this.#running.has(nodeId);
  }

  /** Whether nodes can be killed and started from the console. */
  isControlled = false;
  /** The demo's other console actions, such as corrupting a block. Set only if the data is temporary. */
  demoActions: Pick<Required<Supervisor>, 'demo' | 'act'> | undefined;

  /** Kills a process with SIGKILL, which allows no graceful shutdown or flush, and waits for it to exit. */
  async kill(name: string): Promise<void> {
    const running = this.#running.get(name);
    running?.child.kill('SIGKILL');
    await running?.exited;
  }

  /** Stops all processes, with SIGKILL after a timeout. None can be started afterwards. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(
      [...this.#running.values()].map(async ({ child, exited }) => {
        // Windows has no SIGTERM: kill() would end the process at once.
        if (process.platform === 'win32') child.stdin?.end();
        else child.kill('SIGTERM');
        const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
        await exited;
        clearTimeout(timer);
      }),
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  get #supervisor(): Required<Supervisor> {
    const idOf = (node: string) => {
      const id = this.isControlled ? NODE_IDS.find((one) => one === node) : undefined;
      if (id === undefined) throw new MendlogError('NOT_FOUND', `${node} cannot be killed or started now`);
      return id;
    };
    return {
      list: async () =>
        this.isControlled
          ? NODE_IDS.map((node) => ({
              node,
              isRunning: this.isRunning(node),
              isStarting: performance.now() < (this.#running.get(node)?.startingUntilMs ?? 0),
            }))
          : [],
      kill: async (node) => await this.kill(idOf(node)),
      start: async (node) => {
        if (!this.isRunning(idOf(node))) await this.startNode(idOf(node));
      },
      confirmsToken: async (id) =>
        isStoredAsValid(
          id,
          NODE_IDS.map((node) => this.dataDirOf(node)),
        ),
      demo: async () => await this.demoActions?.demo(),
      act: async (action) => await this.demoActions?.act(action),
    };
  }

  async #startGateway(): Promise<void> {
    const { basePort } = this.#options;
    const ports = [basePort, basePort + 4, basePort + 5, basePort + 6, basePort + 7];
    await this.#spawn('gateway', ['gateway', '--listen', ...ports.map((port) => `${HOST}:${port}`)]);
  }

  async #spawn(name: string, args: readonly string[]): Promise<void> {
    if (this.#stopped) throw new MendlogError('CLOSED', 'the cluster is stopped');
    const peers = NODE_IDS.flatMap((nodeId) => ['--peer', `${nodeId}=${this.nodeUrls[nodeId]}`]);
    const { secretFile, configFile } = this.#options;
    const secret = secretFile === undefined ? [] : ['--secret-file', secretFile];
    const config = configFile === undefined ? [] : ['--config', configFile];
    const child = spawn(
      process.execPath,
      [MAIN, ...args, ...peers, ...secret, ...config, '--stop-with-stdin'],
      {
        detached: true,
        windowsHide: true,
        env: this.#options.env ?? process.env,
        cwd: this.#options.cwd,
        stdio: ['pipe', 'pipe', 'pipe', ...(name === 'gateway' ? ['ipc' as const] : [])],
      },
    );
    if (name === 'gateway') controlNodes(child, this.#supervisor);
    let errors = '';
    child.stderr?.on('data', (chunk: Buffer) => {
      errors = (errors + chunk.toString('utf8')).slice(-ERROR_TAIL_CHARS);
    });
    const exited = new Promise<void>((resolve) => {
      child.once('exit', () => {
        this.#running.delete(name);
        resolve();
      });
    });
    const running = { child, exited, startingUntilMs: performance.now() + START_TIMEOUT_MS };
    this.#running.set(name, running);
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(() => reject(startFailure(name, 'startup timed out')), START_TIMEOUT_MS);
      child.stdout?.on('data', () => {
        clearTimeout(timer);
        resolve();
      });
      child.once('error', (error) => reject(startFailure(name, error.message)));
      // Wait for 'close', not 'exit': the error message may arrive after the process has exited.
      child.once('close', (status, signal) => {
        clearTimeout(timer);
        reject(
          startFailure(name, errorMessageIn(errors) ?? silentExit(signal ?? status, this.#options.dataDir)),
        );
      });
    });
    running.startingUntilMs = performance.now() + CONNECTING_MS;
  }
}

function startFailure(name: string, why: string): MendlogError {
  return new MendlogError('BAD_CONFIG', `${name} did not start: ${why}`);
}

/** Extracts the error message from a process's stderr, ignoring log lines. */
function errorMessageIn(errors: string): string | undefined {
  const sentence = errors.split('\n').findLast((line) => line.startsWith('mendlog: '));
  return sentence?.slice('mendlog: '.length);
}

/**
 * Describes an exit without an error message, and mentions a full disk if that may be the cause. A node that has found
 * space for its store can still be killed if another node takes that space first.
 */
function silentExit(ending: string | number | null, dataDir: string): string {
  const exited = `it exited (${ending}) without an error message`;
  const disk = ifAvailable(() => statfsSync(dataDir));
  return disk && disk.bavail * disk.bsize < STORE_BYTES_MIN ? `${exited}, and the disk is full` : exited;
}

/** Rejects with BAD_CONFIG, naming the port, if any of the cluster's eight ports is in use. */
export async function checkPortsAreFree(basePort: number): Promise<void> {
  const unusable = await unusablePort(basePort, CLUSTER_PORTS);
  if (unusable === undefined) return;
  const { port, cause } = unusable;
  const why =
    cause.code === 'EADDRINUSE'
      ? 'is already in use; free it, or choose other ports with --base-port'
      : `cannot be used: ${cause.message}`;
  throw new MendlogError('BAD_CONFIG', `port ${port} ${why}`, { cause });
}
