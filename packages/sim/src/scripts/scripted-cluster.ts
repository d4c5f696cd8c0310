/** A simulated cluster whose calls and faults a script causes step by step, under the monitors of every run. */
import type { Client } from '@mendlog/client';
import { DIGEST_LAYOUT, LIMITS, MendlogError } from '@mendlog/core';
import { LOCAL_CALLER, type NodeHandlers, type RunningNode } from '@mendlog/node/internal';
import { Cluster } from '../cluster/cluster.ts';
import { recordName, type StoredRecord } from '../cluster/disk.ts';
import type { Machine } from '../cluster/machine.ts';
import { linksBetween } from '../faults/fault.ts';
import type { Operation } from '../history/history-line.ts';
import { checkDisks, checkHistories } from '../invariants/final-checks.ts';
import { differenceOf, finalReadOf } from '../invariants/final-state.ts';
import { Monitors } from '../invariants/monitors.ts';
import { kindOfPartition, type Scenario } from '../scenario.ts';
import { Recorder } from '../workloads/recorder.ts';
import type { WorkloadContext } from '../workloads/workload.ts';
import type { World } from '../world/world.ts';
import { ScriptedClient } from './scripted-client.ts';

/** Scripts by name. A name is a sentence that says what must hold. */
export type Scripts = Readonly<Record<string, (world: World) => Promise<void>>>;

export type Settings = Partial<Omit<Scenario, 'node'>> & { readonly node?: Partial<Scenario['node']> };
export type CallName =
  `peer.${keyof NodeHandlers['peer']}` | `batches.${keyof NodeHandlers['batches']}` | 'cluster.layout';
/** Runs instead of a handler. `serve` calls the handler. */
export type Interceptor = (serve: () => Promise<unknown>, input: never) => Promise<unknown>;

export interface HeldCalls {
  /** How many calls have been held so far. */
  readonly count: number;
  /** Lets the held calls go on, and holds no more. */
  release(): void;
}

/** The default partition of scripts. Its preference list is a, b, c, d, as is that of the next two. */
export const PARTITION = 'strict-30';
export const LOOSE_PARTITION = 'loose-24';
export const TRIMMED_PARTITION = 'trimmed-46';
/**
 * Node settings without hints, scheduled repair, purges or scrubs. A dropped hint still starts a repair job within half
 * a second, so a script that needs a replica to stay behind for longer must refuse that job's calls.
 */
export const NO_HEALING = {
  hints: { expiryMs: 1, attemptsMax: 1, backoffMs: 80, backoffMaxMs: 400 },
  reconciliation: { intervalMs: 0 },
  tombstones: { purgeIntervalMs: 0 },
  scrub: { bytesPerSecondMax: 0 },
} as const;

const DEFAULTS: Omit<Scenario, 'nodeIds' | 'node'> = {
  simulation: 'records',
  limits: {},
  callsMax: 4096,
  pageRecordsMax: undefined,
  healing: 'hints and anti-entropy',
  clients: 0,
  partitions: [PARTITION],
  keys: [],
  durationMs: 0,
  thinkMsMax: 0,
  clientTimeoutMs: 10_000,
  hasScans: true,
  areHintsSafe: false,
  faultKinds: [],
  faults: 0,
  blocked: [],
  latency: undefined,
  wrongClocks: [],
  clockSkewMs: 0,
  epilogue: 'no epilogue',
};
const POLL_MS = 2;
/** The time in which a healthy replica receives and flushes a write. */
const SETTLE_MS = 50;

/** Wherever a method takes `ids`, each letter names a node. */
export class ScriptedCluster implements WorkloadContext {
  readonly world: World;
  readonly cluster: Cluster;
  readonly monitors: Monitors;
  readonly recorder: Recorder;
  readonly #interceptors = new Map<string, Interceptor>();
  #clients = 0;

  /** Creates a cluster, and starts all its nodes. */
  static async start(world: World, ids = 'abc', settings: Settings = {}): Promise<ScriptedCluster> {
    const scripted = new ScriptedCluster(world, ids, settings);
    await scripted.start(ids, 1000);
    return scripted;
  }

  constructor(world: World, ids: string, settings: Settings = {}) {
    const node = { replicationFactor: Math.min(3, ids.length), access: 'open', ...settings.node } as const;
    Object.assign(LIMITS, settings.limits);
    Object.assign(DIGEST_LAYOUT, settings.digestLayout);
    this.world = world;
    this.cluster = new Cluster(world, { ...DEFAULTS, nodeIds: [...ids], ...settings, node });
    this.recorder = new Recorder(world);
    const monitors = new Monitors(this.cluster);
    const watch = monitors.serving.bind(monitors);
    monitors.serving = (machine, handlers) => {
      watch(machine, handlers);
      for (const group of ['peer', 'batches', 'cluster'] as const)
        this.#interpose(`${machine.id} ${group}`, handlers[group]);
    };
    this.monitors = monitors;
    this.cluster.observeWith(monitors);
  }

  machine(id: string): Machine {
    return required(
      this.cluster.machines.find((machine) => machine.id === id),
      `there is no node ${id}`,
    );
  }

  node(id: string): RunningNode {
    return required(this.machine(id).node, `${id} does not run`);
  }

  /** Returns a client whose calls are recorded, and which reaches only the nodes `ids`, or else all. */
  client(ids?: string, partition = PARTITION): ScriptedClient {
    const number = ++this.#clients;
    const client = this.connect(`client${number}`, ids);
    return new ScriptedClient(number, { client, partition }, this.recorder);
  }

  /** Returns a plain client on `host`, which reaches only the nodes `ids`, or else all. */
  connect(host: string, ids?: string): Client {
    this.cluster.confine(host, [...(ids ?? this.cluster.scenario.nodeIds)]);
    return this.cluster.connect(host);
  }

  sleep(ms: number): Promise<void> {
    return this.world.scheduler.sleep(ms);
  }

  /** Waits for a state that the script needs. Throws if it does not occur. */
  async until(what: string, hasOccurred: () => boolean, timeoutMs = 20_000): Promise<void> {
    const deadlineMs = this.world.scheduler.nowMs + timeoutMs;
    while (!hasOccurred()) {
      required(this.world.scheduler.nowMs < deadlineMs, `waited in vain until ${what}`);
      await this.sleep(POLL_MS);
    }
  }

  /** Reports a violation of `invariant` unless `holds`. */
  expect(invariant: string, holds: boolean, otherwise: string): void {
    if (!holds) this.world.violated(invariant, otherwise);
  }

  async start(ids: string, thenMs = 3000): Promise<void> {
    await Promise.all([...ids].map((id) => this.machine(id).start()));
    await this.sleep(thenMs);
  }

  async stop(ids: string, how: 'crash' | 'shutDown' = 'crash', thenMs = 3000): Promise<void> {
    await Promise.all([...ids].map((id) => this.machine(id)[how]()));
    await this.sleep(thenMs);
  }

  /** Drops all packets between two sets of nodes. Returns a function that ends it. */
  cut(ids: string, others: string): () => void {
    return this.cluster.network.cut(linksBetween([...ids], [...others]));
  }

  /** Replaces the nodes' handling of a call from the network, also after a restart. Returns a function that ends it. */
  intercept(ids: string, calls: readonly CallName[], interceptor: Interceptor): () => void {
    const keys = [...ids].flatMap((id) => calls.map((call) => `${id} ${call}`));
    for (const key of keys) this.#interceptors.set(key, interceptor);
    return () => {
      for (const key of keys) if (this.#interceptors.get(key) === interceptor) this.#interceptors.delete(key);
    };
  }

  /** Makes the nodes refuse these calls without serving them. Returns a function that ends it. */
  refuse(ids: string, ...calls: CallName[]): () => void {
    return this.refuseIf(ids, calls, () => true);
  }

  /** Like `refuse`, for the calls whose input matches. */
  refuseIf(ids: string, calls: readonly CallName[], matches: (input: never) => boolean): () => void {
    return this.intercept(ids, calls, (serve, input) =>
      matches(input) ? Promise.reject(new MendlogError('OVERLOADED', 'refused by a script')) : serve(),
    );
  }

  /** Delays the requests, or the responses, of these calls until they are released. */
  hold(ids: string, what: 'requests' | 'responses', ...calls: CallName[]): HeldCalls {
    return this.holdIf(ids, what, calls, () => true);
  }

  /** Like `hold`, for the calls whose input matches. */
  holdIf(
    ids: string,
    what: 'requests' | 'responses',
    calls: readonly CallName[],
    matches: (input: unknown) => boolean,
  ): HeldCalls {
    const { promise: released, resolve } = Promise.withResolvers<void>();
    const held = { count: 0, release: (): void => resolve(end()) };
    const end = this.intercept(ids, calls, async (serve, input) => {
      if (!matches(input)) return await serve();
      const response = what === 'responses' ? { value: await serve() } : undefined;
      held.count++;
      await released;
      return response === undefined ? await serve() : response.value;
    });
    return held;
  }

  /** Makes an acknowledged write that the nodes `ids` refuse to store. Resolves with its record. */
  async writeWithout(ids: string, write: () => Promise<Operation>): Promise<StoredRecord> {
    const end = this.refuse(ids, 'peer.store', 'peer.propose');
    const record = recordOf(await write());
    await this.sleep(SETTLE_MS);
    end();
    required(![...ids].some((id) => this.machine(id).disk.holds(record)), `one of [${ids}] has the record`);
    return record;
  }

  /** Returns the nodes that have flushed a record, such as `ac`. */
  holdersOf(record: StoredRecord): string {
    return this.cluster.machines.flatMap(({ id, disk }) => (disk.holds(record) ? id : [])).join('');
  }

  corrupt(id: string, record: StoredRecord): void {
    this.machine(id).disk.corrupt.set(recordName(record), record);
  }

  /** Starts a repair job on a node. */
  async repair(id: string, partitionId = PARTITION): Promise<void> {
    await this.node(id).service.trigger({ partitionId });
  }

  /** Checks that the replicas converge, and then their disks and the clients' histories. All faults must have ended. */
  async checkAll(convergenceMs = 10_000): Promise<void> {
    const { cluster } = this;
    const isHealed = await this.world.eventually('I2', () => differenceOf(cluster), convergenceMs);
    const untrimmed = cluster.scenario.partitions.filter((name) => kindOfPartition(name) !== 'trimmed');
    if (isHealed) checkDisks(this);
    checkHistories(this, isHealed ? untrimmed.map((name) => finalReadOf(cluster, name)) : []);
  }

  /** Checks the clients' histories, while the replicas may still differ. */
  checkHistories(): void {
    checkHistories(this, []);
  }

  #interpose(prefix: string, handlers: object): void {
    for (const [name, handler] of Object.entries(handlers))
      Object.assign(handlers, {
        [name]: (input: never, caller: unknown): unknown => {
          const interceptor =
            caller === LOCAL_CALLER ? undefined : this.#interceptors.get(`${prefix}.${name}`);
          return interceptor?.(async () => handler(input, caller), input) ?? handler(input, caller);
        },
      });
  }
}

/** Returns the record of a write. Throws unless it was acknowledged. */
export function recordOf({ op, partition, version }: Operation): StoredRecord {
  return { partition, version: required(version, `the ${op} has failed`) };
}

/** Returns a value that the script's situation needs. Throws if it is false or missing. */
export function required<Value>(value: Value | false | null | undefined, otherwise: string): Value {
  if (value === false || value === null || value === undefined) throw new Error(otherwise);
  return value;
}
