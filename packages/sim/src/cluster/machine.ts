/**
 * A simulated machine, which runs the production node on simulated storage, network and time. Its disk and its clock
 * outlive the node's process.
 */

import { inspect } from 'node:util';
import { toMendlogError } from '@mendlog/core';
import { completeStore, lossesInMemory, NO_DISK } from '@mendlog/engine/adapter';
import type { Log, NodeOptions } from '@mendlog/node';
import {
  type NodeHandlers,
  NodeHealingHistory,
  type OpenSideFile,
  type ReplicationObserver,
  type RunningNode,
  startNode,
  startVerifiedTimesTask,
} from '@mendlog/node/internal';
import { loadMatcher } from '@mendlog/query/matcher';
import type { BlockStore } from '@mendlog/storage/engine';
import type { Scenario } from '../scenario.ts';
import { BlockVolume } from '../storage/block-volume.ts';
import type { Network } from '../world/network.ts';
import { type ClockError, SimProcess } from '../world/process.ts';
import type { World } from '../world/world.ts';
import { Disk, FLUSH_MS_MAX, kernel } from './disk.ts';
import { notesOf, SimLineage } from './metadata.ts';
import { openMirrored } from './mirrored-store.ts';
import { createServer } from './server.ts';
import { SimStore, type StoreObserver } from './store.ts';

/** The matcher of all simulated nodes. Its cache must be emptied before a run, or a replay could differ. */
export const matcher = loadMatcher();

/** The hooks through which the invariant checks observe a node. */
export interface NodeObserver extends StoreObserver {
  decisionsOf(machine: Machine): ReplicationObserver | undefined;
  /** Called with a node's request handlers before it starts to serve. The observer may wrap them in place. */
  serving(machine: Machine, handlers: NodeHandlers): void;
}

const ignore = (): void => {};

/** An observer that checks nothing, from which one that needs only a few hooks is built. */
export const NO_CHECKS: NodeObserver = {
  stored: ignore,
  writing: () => ignore,
  removing: () => ignore,
  discarded: ignore,
  adopted: ignore,
  membershipStored: ignore,
  catalogStored: ignore,
  inSyncStored: ignore,
  serving: ignore,
  decisionsOf: () => undefined,
};

export interface MachineOptions {
  readonly world: World;
  readonly network: Network;
  readonly node: NodeOptions;
  /** The machine's name in the network. Defaults to the node's ID. */
  readonly host?: string;
  readonly scenario: Pick<Scenario, 'simulation' | 'callsMax' | 'blocked' | 'hasBlockStore' | 'hasLogs'>;
  /** Whether the cluster has removed this node, in which case it is expected to fail to start. */
  readonly isRemoved: () => boolean;
}

const RESTART_MS = 100;
const SHUTDOWN_MS_MAX = 60_000;

export class Machine {
  readonly id: string;
  readonly clock: ClockError = { offsetMs: 0, driftRate: 0 };
  disk: Disk;
  /** The machine's earlier disks, each in the state in which it was replaced. */
  readonly lostDisks: Disk[] = [];
  observer: NodeObserver | undefined;
  /** Called with each message that the node logs. */
  onLog: Log['info'] | undefined;
  process: SimProcess | undefined;
  /** The running node. Undefined until its startup has finished, and once it has crashed or begun to shut down. */
  node: RunningNode | undefined;
  blockStore: BlockStore | undefined;
  /** While true, `start` does nothing, so the end of a fault cannot restart the node. */
  isHeldDown = false;
  /** The options of the next start. */
  nodeOptions: NodeOptions;
  readonly #options: MachineOptions;

  constructor(options: MachineOptions) {
    this.id = options.host ?? options.node.id;
    this.nodeOptions = options.node;
    this.disk = new Disk(options.world);
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.node !== undefined && this.process?.isRunning === true;
  }

  /**
   * Starts the node. Resolves when it has started, failed to start, or crashed meanwhile. Without `onFailure`, a
   * failure to start is a violation, unless the node has been removed.
   */
  start(onFailure?: (error: unknown) => void): Promise<void> {
    const { world, network, scenario } = this.#options;
    const { callsMax, hasBlockStore, hasLogs } = scenario;
    if (this.process !== undefined || this.isHeldDown) return Promise.resolve();
    const { disk, observer } = this;
    if (observer === undefined) throw new TypeError('a machine needs an observer before it starts');
    // A store cannot be created on a full disk, so a supervisor keeps trying.
    if (hasBlockStore && disk.volume === undefined && disk.isFull)
      return world.scheduler.sleep(RESTART_MS).then(() => this.start(onFailure));
    const process = new SimProcess(world, this.id, this.clock);
    this.process = process;
    const store = new SimStore(disk, process, observer);
    if (hasBlockStore) disk.volume ??= new BlockVolume(world, undefined, hasLogs);
    const blockStore = disk.volume && openMirrored(disk.volume, { world, disk, process, observer });
    this.blockStore = blockStore;
    const storage = {
      store: blockStore ?? completeStore(store),
      notes: notesOf(disk, store),
      lineage: new SimLineage(disk, store, world.randomOf('IDs').uuid()),
      lossStorage: lossesInMemory(),
      disk: NO_DISK,
      place: this.id,
      close: () =>
        store.writeMetadata({}).then(
          () => blockStore?.close(),
          () => {},
        ),
    };
    const starting = startNode(
      { ...this.nodeOptions, log: this.#log() },
      {
        ...network.portsOf(process),
        isStrict: true,
        hostname: this.id,
        kernel,
        matcher,
        observer: observer.decisionsOf(this),
        openStorage: async ({ secrets }) => ({
          ...storage,
          secrets: { hashSecret: secrets.meant, accepted: [secrets.meant], sealed: [] },
        }),
        openSideFile: sideFilesOn(disk, process),
        // Only here do nodes record the healing history and poll for proof that replicas are equal, as real nodes do.
        ...(scenario.simulation === 'proof' && {
          openHistory: (context) => new NodeHealingHistory(sideFilesOn(disk, process), context),
          startVerifiedTimesTask: (replica) => startVerifiedTimesTask(replica, sideFilesOn(disk, process)),
        }),
        createServer: (options) => {
          if ('peer' in options.answers) observer.serving(this, options.answers);
          if ('peer' in options.answers) this.#editHeartbeats(options.answers.peer);
          return createServer(options, { network, process, grant: { calls: callsMax, bytes: 2 ** 26 } });
        },
      },
    );
    return this.#whileAlive(
      starting.then(
        (started) => {
          this.node = started;
        },
        (error: unknown) => {
          this.crash();
          if (onFailure !== undefined) onFailure(error);
          else if (this.#options.isRemoved()) world.count('removed node refused');
          else this.#failedToStart(error);
        },
      ),
    );
  }

  /** Kills the process, like SIGKILL. The first `kept` writes that wait for their flush still reach the disk. */
  crash(kept = 0): void {
    const { process } = this;
    if (process === undefined) return;
    this.#options.world.trace.note('fault', `${this.id} exits`);
    this.process = undefined;
    this.blockStore = undefined;
    this.node = undefined;
    process.exit();
    this.disk.crash(kept);
  }

  holdDown(): void {
    this.isHeldDown = true;
    this.crash();
  }

  #failedToStart(error: unknown): void {
    const { world, isRemoved } = this.#options;
    const { message, details } = toMendlogError(error);
    const problem = `${this.id} does not start: ${message}`;
    // A starting node can complete its own removal, which the monitors see only once another node stores it.
    if (details.refused === 'removed')
      void world.eventually('I16', () => (isRemoved() ? undefined : problem));
    else world.violated('I16', problem);
  }

  release(): Promise<void> {
    this.isHeldDown = false;
    return this.start();
  }

  /** Shuts the node down gracefully, like SIGTERM. Exceeding SHUTDOWN_MS_MAX is a violation. */
  async shutDown(): Promise<void> {
    const { node, process } = this;
    if (node === undefined || process === undefined) return;
    const { world } = this.#options;
    this.node = undefined;
    process.setTimeout(() => {
      world.violated('I16', `${this.id} has not shut down after ${SHUTDOWN_MS_MAX} ms`);
      this.crash();
    }, SHUTDOWN_MS_MAX);
    await this.#whileAlive(node.close().then(() => this.crash()));
  }

  /** Kills the process and swaps in another data directory for the next start. */
  replaceDisk(disk: Disk): void {
    this.crash();
    this.disk.lostMs = this.#options.world.scheduler.nowMs;
    this.lostDisks.push(this.disk);
    this.disk = disk;
  }

  /** Waits for `work` or for the process to exit, because the promises of an exited process never settle. */
  #whileAlive(work: Promise<void>): Promise<void> {
    return Promise.race([work, new Promise<void>((resolve) => this.process?.onExit(resolve))]);
  }

  /**
   * In a run with blocked connections, omits the node's condition (the state of its links and disk) from heartbeat
   * responses. Nodes that reach different peers then keep coordinating the same partition at once.
   */
  #editHeartbeats(handlers: NodeHandlers['peer']): void {
    if (this.#options.scenario.blocked.length === 0) return;
    const { heartbeat } = handlers;
    Object.assign(handlers, {
      heartbeat: async (...call: Parameters<typeof heartbeat>) => ({
        ...(await heartbeat(...call)),
        condition: undefined,
      }),
    });
  }

  #log(): Log {
    const { world } = this.#options;
    const note: Log['info'] = (message, fields = {}) => {
      this.onLog?.(message, fields);
      if (world.trace.isOn)
        world.trace.note(this.id, `${message} ${inspect(fields, { breakLength: 1000, compact: true })}`);
      if (fields.error instanceof TypeError || fields.error instanceof RangeError)
        world.violated('I8', `${this.id}: ${message}: ${fields.error}`);
    };
    return { debug: note, info: note, warn: note };
  }
}

/** The files beside a store, on a simulated disk. A save is atomic, and a crash loses one that is in progress. */
function sideFilesOn(disk: Disk, process: SimProcess): OpenSideFile {
  return ({ name, shape }) => {
    let saving: Promise<boolean> | undefined;
    const save = (content: object): Promise<boolean> => {
      if (saving !== undefined || disk.isFull) return Promise.resolve(false);
      const text = JSON.stringify(content);
      saving = new Promise((resolve) =>
        disk.after(process.random() * (FLUSH_MS_MAX + disk.slowMsMax), () =>
          process.run(() => {
            disk.sideFiles.set(name, text);
            saving = undefined;
            resolve(true);
          }),
        ),
      );
      return saving;
    };
    return {
      problem: undefined,
      load() {
        const text = disk.sideFiles.get(name);
        // A node that cannot read what it has saved fails to start, which is a violation.
        return text === undefined ? undefined : shape.parse(JSON.parse(text));
      },
      save,
      async close(last) {
        await saving;
        if (last !== undefined) await save(last);
      },
    };
  };
}
