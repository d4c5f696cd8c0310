/**
 * Three workers that consume more partitions than they can handle at once (their slots). The handler always fails on
 * some of the partitions.
 *
 * I29: no worker exceeds its concurrency, and every acknowledged record of the other partitions is handled. On the
 * healed cluster, replacing the workers and stopping a node in the middle of a backlog repeats nothing, a late
 * record is found at once, a trim of a new partition is reported, a record is tried no more than `attemptsMax` times, no
 * slot stays unused while work waits, and rival coordinators give a lease to at most one worker. I44: each partition's
 * records come in order.
 */

import type { ConsumedRecord, ConsumeHandler, ConsumePatternOptions } from '@mendlog/client';
import { encodeFrame, ORIGIN_LOWEST, packItems } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import { LOCAL_CALLER } from '@mendlog/node/internal';
import { Deliveries } from '../invariants/deliveries.ts';
import { ConsumerProcesses } from './consumer-processes.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

const WORKERS = [1, 2, 3];
const CONCURRENCY = 2;
const TENANTS = 8;
/** The deadline for a running worker to find a change. It is too short for any periodic sweep. */
const FINDING_MS = 2000;
const BACKLOG = 40;
const ATTEMPTS_MAX = 3;

export class GroupsWorkload extends ClientWorkload {
  readonly #workers = new ConsumerProcesses(this.world, 'I29');
  /** The acknowledged records, as `PARTITION/VERSION`. */
  #acknowledged: string[] = [];
  readonly #handled: string[] = [];
  readonly #deliveries: Deliveries;
  /** Partitions with a failed drop, which may still take effect. */
  readonly #doomed = new Set<string>();

  constructor(context: WorkloadContext) {
    super(context, 'operator', 'groups');
    this.#deliveries = new Deliveries('worker', context);
    for (const number of WORKERS) this.#start(number);
  }

  async step(): Promise<void> {
    const { scheduler } = this.world;
    const random = this.random;
    if (random.chance(0.05)) {
      const number = random.of(WORKERS);
      this.#workers.stop(number, random.chance(0.3));
      this.#start(number);
    }
    if (random.chance(0.05)) await this.#drop(`group.tenant${random.below(TENANTS)}`);
    const names = ['tenant', 'failing'].map((kind) => `group.${kind}${random.below(TENANTS)}`);
    await Promise.all([...names.map((name) => this.#append(name)), scheduler.sleep(random.below(200))]);
  }

  async read(): Promise<boolean> {
    const missing = (): string | undefined => {
      const record = this.#acknowledged.find(
        (one) => !one.includes('failing') && !this.#handled.includes(one),
      );
      return record && `no worker has handled ${record}`;
    };
    await this.world.eventually('I29', missing);
    const { partitions } = this.monitors.ledger;
    this.#deliveries.checkOrder(partitions);
    return true;
  }

  async epilogue(): Promise<void> {
    await this.#workers.stopAll();
    await this.#checkAttempts();
    await this.#checkSlots();
    await this.#checkLateRecords();
    await this.#checkRemoval();
    await this.#checkRivalCoordinators();
    await this.#checkRenewalElsewhere();
    await this.#checkDeploy();
  }

  override async close(): Promise<void> {
    await this.#workers.stopAll();
    await super.close();
  }

  /** Checks that `attemptsMax` holds while two failing partitions alternate in a worker's only slot. */
  async #checkAttempts(): Promise<void> {
    const { world } = this;
    let [attempts, isDone] = [0, false];
    await this.#fill('bad', 2);
    const fail = (): never => {
      if (++attempts > 2 * ATTEMPTS_MAX) world.violated('I29', `two records are tried ${attempts} times`);
      throw new Error('the handler fails');
    };
    const onCaughtUp = (): void => {
      isDone = true;
    };
    await using _worker = this.#oneSlot('bad', fail, {
      attemptsMax: ATTEMPTS_MAX,
      deadLetter: 'dead',
      onCaughtUp,
    });
    await this.#until('failing records are not set aside', () => isDone);
  }

  /**
   * Checks that two workers with one slot each both get work, although they start together and may pick the same
   * partition.
   */
  async #checkSlots(): Promise<void> {
    let busy = 0;
    await this.#fill('slow', 2);
    const work = async (): Promise<void> => {
      busy++;
      await this.#until('a slot is unused while a partition waits', () => busy >= 2, 10_000);
    };
    await using _first = this.#oneSlot('slow', work);
    await using _second = this.#oneSlot('slow', work);
    await this.#until('a partition gets no turn', () => busy >= 2);
  }

  /**
   * Checks that records are found that arrive below the consumer's position, and so leave the head as it is: one while
   * a worker runs, and one while nothing dispatches.
   */
  async #checkLateRecords(): Promise<void> {
    const { world, machines } = this.cluster;
    let handled = 0;
    const until = (count: number, timeoutMs?: number): Promise<unknown> =>
      this.#until('a late record is not found', () => handled >= count, timeoutMs);
    const plant = async (counter: number): Promise<void> => {
      const frame = encodeFrame({
        version: { counter, origin: ORIGIN_LOWEST },
        timeMs: 0,
        value: Buffer.from('0'),
      });
      for (const { node } of machines) await node?.storage.store.apply([packItems('late.0', [frame])], []);
    };
    for (let i = 0; i < 3; i++) await this.#fill('late', 1);
    {
      await using _worker = this.#oneSlot('late', () => handled++);
      await until(1);
      await world.scheduler.sleep(500);
      handled = 0;
      await plant(1);
      await until(1, FINDING_MS);
      await world.scheduler.sleep(500);
    }
    await world.scheduler.sleep(1000);
    await plant(2);
    handled = 0;
    await using _worker = this.#oneSlot('late', () => handled++);
    await until(1, FINDING_MS);
  }

  /** Checks that a gap is reported for a partition that was written and emptied while no worker ran. */
  async #checkRemoval(): Promise<void> {
    const { world } = this;
    let [hasRun, hasGap] = [false, false];
    const options = { onCaughtUp: () => (hasRun = true), onGap: () => (hasGap = true) };
    {
      await using _worker = this.#oneSlot('brief', () => {}, options);
      await this.#until('a worker without partitions does not catch up', () => hasRun);
    }
    await world.scheduler.sleep(1000);
    const partition = this.client.partition('brief.0');
    await partition.trim((await partition.append(0)).id);
    await world.scheduler.sleep(500);
    await using _worker = this.#oneSlot('brief', () => {}, options);
    await this.#until('a trim is not reported', () => hasGap, FINDING_MS);
  }

  /** Checks that a lease gets at most one owner although every node acts as the consumers' coordinator at once. */
  async #checkRivalCoordinators(): Promise<void> {
    const { world, machines } = this.cluster;
    const granted = await Promise.all(
      machines.map(({ id, node }) =>
        node?.extensions.consumers.registry.renew(
          { partitionId: 'contested', name: 'deliver', owner: id, from: 'start' },
          LOCAL_CALLER,
        ),
      ),
    );
    const owners = granted.filter((progress) => progress !== undefined).length;
    if (owners > 1) world.violated('I29', `a lease is granted to ${owners} workers at once`);
  }

  /** Checks that an owner keeps its lease by renewing it at one node, while a rival asks another node for it. */
  async #checkRenewalElsewhere(): Promise<void> {
    const { world, machines } = this.cluster;
    const replicas = machines[0]?.node?.replica.placement.replicaSet(CONSUMERS_PARTITION) ?? [];
    const [first, second] = machines
      .filter(({ id }) => replicas.includes(id))
      .map(({ node }) => node?.extensions.consumers.registry);
    if (first === undefined || second === undefined) return;
    const named = { partitionId: 'renewed', name: 'deliver', from: 'start' } as const;
    for (let asks = 0; asks < 10; asks++) {
      await first.renew({ ...named, owner: 'owner' }, LOCAL_CALLER);
      if (await second.renew({ ...named, owner: 'rival' }, LOCAL_CALLER))
        world.violated('I29', 'an owner is replaced while it renews its lease');
      await world.scheduler.sleep(500);
    }
  }

  async #fill(prefix: string, partitions: number): Promise<void> {
    for (let i = 0; i < partitions; i++) await this.client.partition(`${prefix}.${i}`).append(0);
  }

  #oneSlot(
    prefix: string,
    handle: (partition: string) => unknown,
    options: ConsumePatternOptions = {},
  ): AsyncDisposable {
    const stop = new AbortController();
    const settings = { ...options, concurrency: 1, signal: stop.signal, onError(): void {} };
    const ended = this.client.consume(
      `${prefix}.*`,
      prefix,
      (_, { partition }) => handle(partition),
      settings,
    );
    return {
      [Symbol.asyncDispose]: () => {
        stop.abort();
        return ended;
      },
    };
  }

  async #drop(name: string): Promise<void> {
    this.#acknowledged = this.#acknowledged.filter((record) => !record.startsWith(`${name}/`));
    await this.client
      .partition(name)
      .drop()
      .catch(() => this.#doomed.add(name));
  }

  async #checkDeploy(): Promise<void> {
    const { world, machines } = this.cluster;
    const handled = (): string[] => this.#handled.filter((record) => record.startsWith('group.backlog'));
    await Promise.all(Array.from({ length: BACKLOG }, () => this.#append('group.backlog')));
    this.#start(1);
    await this.#until('a new partition is not consumed', () => handled().length > 0);
    await this.#workers.stopAll();
    await this.random.of(machines).shutDown();
    this.#start(2);
    await this.read();
    const repeats = handled().length - new Set(handled()).size;
    if (repeats > 0) world.violated('I29', `a deploy repeats ${repeats} committed records`);
    world.count('deploy');
  }

  /** Waits for a condition. `problem` describes the violation if it does not come. */
  #until(problem: string, isMet: () => boolean, timeoutMs?: number): Promise<boolean> {
    return this.world.eventually('I29', () => (isMet() ? undefined : problem), timeoutMs);
  }

  async #append(name: string): Promise<void> {
    await this.recorder.attempt('change', async () => {
      const { version } = await this.client.partition(name).append(0);
      if (!this.#doomed.has(name)) this.#acknowledged.push(`${name}/${version}`);
    });
  }

  #start(number: number): void {
    const { cluster, world } = this;
    const client = cluster.connect(`consumer${number}`);
    let running = 0;
    const handle: ConsumeHandler<ConsumedRecord<unknown>> = async (records, { partition, markHandled }) => {
      for (const { version } of records) this.#deliveries.add(partition, version);
      if (++running > CONCURRENCY) world.violated('I29', `worker ${number} runs ${running} handlers`);
      await world.scheduler.sleep(this.random.of([5, 50, 200]));
      running--;
      for (const record of records) {
        if (partition.includes('failing') || this.random.chance(0.05)) throw new Error('the handler fails');
        this.#handled.push(`${partition}/${record.version}`);
        markHandled(record);
        world.count('record consumed');
      }
    };
    const own = { concurrency: CONCURRENCY, batchRecordsMax: 3, onGap: this.#deliveries.onGap };
    this.#workers.start(number, client, (options) =>
      client.consume('group.*', 'deliver', handle, { ...options, ...own }).finally(client.close),
    );
  }
}
