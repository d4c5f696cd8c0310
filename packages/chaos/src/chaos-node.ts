/**
 * One node under test. Its process can be killed, restarted, paused and resumed, and faults can be injected
 * into its data directory, disk, clock and node ID.
 */
import { cpSync, existsSync, rmSync } from 'node:fs';
import { MendlogError } from '@mendlog/core';
import type { Health, NodeOptions } from '@mendlog/node';
import type { Child } from '@mendlog/testing/child';
import { FailingDisk } from '@mendlog/testing/failing-disk';
import { restoreBackup } from '@mendlog/transfer/offline';
import type { ClockCommand } from './clock-shift.ts';
import { type Fault, failDisk, type NodeId } from './fault.ts';
import type { Network } from './network.ts';
import { backupOf, hasBackup } from './node-backup.ts';
import { forkNode } from './node-child.ts';
import type { StartupMessage } from './node-process.ts';
import { fetchJson } from './polling.ts';

const HEALTH_TIMEOUT_MS = 500;

export const NODE_OPTIONS: Omit<NodeOptions, 'id'> = {
  listen: '127.0.0.1:0',
  replicationFactor: 3,
  // Short timeouts, so that more calls end with an unknown outcome.
  writeTimeoutMs: 1000,
  readTimeoutMs: 1000,
  hints: { backoffMs: 200, backoffMaxMs: 2000 },
  // Run retention often, so that it runs while a clock is wrong.
  retention: { intervalMs: 300 },
  // Purge tombstones often, so that a restored node has missed some purges.
  tombstones: { purgeIntervalMs: 2000 },
};

export interface ChaosNodeOptions {
  readonly id: NodeId;
  readonly dataDir: string;
  readonly network: Network;
  /** Path of the library that injects disk faults, or undefined for no disk faults. */
  readonly failingDisk: string | undefined;
  /** Called if the process exits without having been killed. */
  readonly onLost: (why: MendlogError) => void;
}

export class ChaosNode {
  readonly id: NodeId;
  readonly #options: ChaosNodeOptions;
  readonly #disk: FailingDisk | undefined;
  #running: Child | undefined;
  #twin: Child | undefined;
  #clockShiftMs = 0;
  #url = '';
  #recover = false;

  constructor(options: ChaosNodeOptions) {
    const { id, dataDir, failingDisk } = options;
    this.id = id;
    this.#options = options;
    this.#disk =
      failingDisk === undefined ? undefined : new FailingDisk(failingDisk, `${dataDir}-disk-fault`);
  }

  /** The node's direct URL, bypassing the faulty network. */
  get url(): string {
    return this.#url;
  }

  /** Resolves once the node is listening or has been killed. Rejects if it fails to start. */
  async start(): Promise<void> {
    const running = this.#spawn(this.#options.dataDir);
    this.#running = running;
    running.onLost((ending) =>
      this.#options.onLost(new MendlogError('INTERNAL', `${this.id} exited unexpectedly ${ending}`)),
    );
    const startup = await running.nextMessage<StartupMessage>();
    if (startup === undefined || running.isStopped) return;
    if ('failure' in startup)
      throw new MendlogError('INTERNAL', `${this.id} did not start: ${startup.failure}`);
    this.#url = startup.url;
    this.#recover = false;
    await this.#options.network.setPort(this.id, Number(new URL(startup.url).port));
  }

  async kill(signal?: 'SIGTERM'): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    await running.stop(signal);
    this.#running = undefined;
    await this.#options.network.setPort(this.id, 0);
  }

  /** Deletes the data directory. The node must be stopped. */
  wipe(): void {
    rmSync(this.#options.dataDir, { recursive: true, force: true });
  }

  /** Copies the data directory for a later rollback. The node must be stopped. */
  snapshot(): void {
    rmSync(this.#snapshot, { recursive: true, force: true });
    if (existsSync(this.#options.dataDir)) cpSync(this.#options.dataDir, this.#snapshot, { recursive: true });
  }

  /** Restores the snapshot, or wipes the node if there is none. The node must be stopped. */
  rollBack({ recover }: { recover: boolean }): void {
    this.wipe();
    if (existsSync(this.#snapshot)) cpSync(this.#snapshot, this.#options.dataDir, { recursive: true });
    this.#recover ||= recover;
  }

  /** Restores the stopped node's backup, or wipes it if there is none. The next start takes a new backup. */
  async restore(): Promise<void> {
    const { dataDir } = this.#options;
    this.wipe();
    if (!hasBackup(dataDir)) return;
    await restoreBackup({ from: backupOf(dataDir), to: dataDir });
    rmSync(backupOf(dataDir), { recursive: true });
  }

  /** Whether this node sees all nodes as up and in sync, so that every peer has had the chance to detect stale data. */
  async isInSync(): Promise<boolean> {
    const nodes = await this.#health();
    return (
      nodes.length > 0 &&
      nodes.every(({ status, withoutVote }) => status === 'UP' && withoutVote === undefined)
    );
  }

  async sees(nodeId: NodeId): Promise<boolean> {
    return (await this.#health()).some(({ id, status }) => id === nodeId && status === 'UP');
  }

  /** Returns this node's view of all nodes, or an empty list if it does not respond. */
  async #health(): Promise<Health['nodes']> {
    const signal = AbortSignal.timeout(HEALTH_TIMEOUT_MS);
    const health = await fetchJson<Health>(`${this.#url}/api/health`, { signal }).catch(() => undefined);
    return health?.nodes ?? [];
  }

  get #snapshot(): string {
    return `${this.#options.dataDir}-snapshot`;
  }

  stop(): void {
    this.#running?.process.kill('SIGSTOP');
  }

  continue(): void {
    this.#running?.process.kill('SIGCONT');
  }

  /** Sets the offset of the node's clock from the real time. The offset persists across restarts. */
  shiftClock(shiftMs: number): void {
    this.#clockShiftMs = shiftMs;
    const command: ClockCommand = { clockShiftMs: shiftMs };
    // A process that is exiting gets the offset at its next start.
    if (this.#running?.process.connected) this.#running.process.send(command, () => {});
  }

  /** Begins a disk fault, or ends it if undefined. */
  setDiskFault(fault: Fault | undefined): void {
    if (fault === undefined) this.#disk?.work();
    else if (this.#disk !== undefined) failDisk(this.#disk, fault);
  }

  /** Starts a second process with this node's ID. It may exit immediately. */
  startTwin(folder: Fault['folder']): void {
    const { dataDir } = this.#options;
    this.#twin = this.#spawn(folder === 'the same folder' ? dataDir : this.#twinFolder);
  }

  async endTwin(): Promise<void> {
    await this.#twin?.stop();
    this.#twin = undefined;
    rmSync(this.#twinFolder, { recursive: true, force: true });
  }

  get #twinFolder(): string {
    return `${this.#options.dataDir}-twin`;
  }

  #spawn(dataDir: string): Child {
    const { id, network } = this.#options;
    const node: NodeOptions = {
      ...NODE_OPTIONS,
      id,
      dataDir,
      peers: network.urlsFor(id),
      recover: this.#recover,
    };
    const environment = { ...network.environmentFor(id), ...this.#disk?.environment };
    return forkNode({ node, clockShiftMs: this.#clockShiftMs, environment });
  }
}
