/**
 * A tail of one partition or of patterns, which now and then restarts from its saved cursor. It is complete (I14) and in
 * order (I44), across failovers, restores and rollbacks. I42: it begins at the call, however late it is first read, give
 * or take the difference between the nodes' clocks.
 */

import { type Client, type TailCursor, textCodec } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import { Deliveries } from '../invariants/deliveries.ts';
import type { LedgerRecord } from '../invariants/record-ledger.ts';
import type { Random } from '../world/random.ts';
import { patternsOf, readerClients } from './reader-client.ts';
import type { ReaderWorkload, WorkloadContext } from './workload.ts';

interface TailPlan {
  /** Undefined for a tail of all the run's partitions, by patterns. */
  readonly partition?: string | undefined;
  readonly consistency?: 'ONE';
}

/** How fast two clocks of a run drift apart. */
const DRIFT_RATE_MAX = 1 / 400;

export class TailWorkload implements ReaderWorkload {
  readonly #context: WorkloadContext;
  readonly #plan: TailPlan;
  readonly #name: string;
  readonly #partitions: readonly string[];
  readonly #random: Random;
  #client: Client | undefined;
  #deliveries: Deliveries | undefined;
  #from: 'start' | 'now' | TailCursor;
  /** For a tail from the end, whether a record began after the call. */
  #isAfterCall: ((record: LedgerRecord) => boolean) | undefined;
  #running: AbortController | undefined;

  constructor(context: WorkloadContext, plan: TailPlan) {
    const { world, scenario } = context.cluster;
    this.#context = context;
    this.#plan = plan;
    this.#name = `${plan.partition ? 'tail' : 'pattern tail'}${plan.consistency ? ' at ONE' : ''}`;
    this.#partitions = plan.partition === undefined ? scenario.partitions : [plan.partition];
    this.#random = world.randomOf(this.#name);
    this.#from = scenario.clockSkewMs === 0 ? 'now' : this.#random.of(['start', 'now'] as const);
  }

  async step(): Promise<void> {
    const { world, scenario } = this.#context.cluster;
    if (this.#client === undefined) await world.scheduler.sleep(this.#random.below(scenario.durationMs / 2));
    await this.#restart();
    await world.scheduler.sleep(this.#random.below(4000));
  }

  async read(): Promise<boolean> {
    if (!(await this.check('I14'))) return true;
    const deliveries = this.#deliveries as Deliveries;
    const [{ isWanted }, isAfterCall] = [deliveries, this.#isAfterCall];
    if (isAfterCall === undefined) return true;
    deliveries.isWanted = (record) => isWanted(record) || isAfterCall(record);
    await this.check('I42');
    return true;
  }

  async check(invariant: string, timeoutMs?: number): Promise<boolean> {
    const isComplete = await this.#context.cluster.world.eventually(
      invariant,
      () => this.#missing(),
      timeoutMs,
    );
    this.#deliveries?.checkOrder(this.#partitions);
    return isComplete;
  }

  /** Describes the records that the tail has yet to deliver. Restarts the tail if it has ended. */
  async #missing(): Promise<string | undefined> {
    if (this.#running === undefined) await this.#restart();
    return this.#deliveries === undefined
      ? `a ${this.#name} has not begun`
      : this.#deliveries.missing(this.#partitions);
  }

  async close(): Promise<void> {
    this.#running?.abort();
    await this.#client?.close();
  }

  async #restart(): Promise<void> {
    const { consistency } = this.#plan;
    this.#client ??= (await readerClients(this.#context, 'consumer', consistency && { consistency }))?.();
    if (this.#client === undefined) return;
    this.#running?.abort();
    this.#running = new AbortController();
    void this.#follow(this.#client, this.#running.signal);
  }

  async #follow(client: Client, signal: AbortSignal): Promise<void> {
    const { world } = this.#context.cluster;
    const [{ partition, consistency }, from, calledMs] = [this.#plan, this.#from, world.scheduler.nowMs];
    // Without a cursor, this is a new reader.
    if (from === 'start' || from === 'now') this.#deliveries = undefined;
    const promises = { isOrdered: consistency === undefined, reportsGaps: partition !== undefined };
    const deliveries = this.#deliveries ?? new Deliveries(this.#name, this.#context, promises);
    const onBegin = (): void => {
      if (signal.aborted || this.#deliveries === deliveries) return;
      this.#deliveries = deliveries;
      deliveries.onBegin();
      if (from === 'now') this.#beginAtEnd(deliveries, calledMs);
    };
    try {
      const options = { from, signal, onBegin, onGap: deliveries.onGap, onLost: deliveries.onLost };
      const tail =
        partition === undefined
          ? client.tail(patternsOf(this.#partitions), { ...options, codec: textCodec })
          : client.partition(partition, { codec: textCodec }).tail(options);
      if (from === 'now') await world.scheduler.sleep(this.#random.of([0, 500, 1000, 1000]));
      for await (const record of tail) {
        if (signal.aborted) return;
        deliveries.add(record.partition, record.version);
        this.#from = record.cursor;
        world.count('tailed');
      }
    } catch (thrown) {
      if (signal.aborted) return;
      const { code, message } = toMendlogError(thrown);
      if (code !== 'UNREACHABLE')
        world.violated('I14', `a ${this.#name} ends with ${code}: ${message}`, partition);
      this.#running = undefined;
    }
  }

  #beginAtEnd(deliveries: Deliveries, calledMs: number): void {
    const { cluster, monitors } = this.#context;
    const { wrongClocks, clockSkewMs } = cluster.scenario;
    const { nowMs } = cluster.world.scheduler;
    const { partition } = this.#plan;
    const apartMs = wrongClocks.length > 0 ? Infinity : 2 * clockSkewMs + nowMs * DRIFT_RATE_MAX;
    // A repeat with an idempotency key is acknowledged at the version that an earlier call has stored.
    this.#isAfterCall = ({ requestedMs, storedMs }) => Math.min(requestedMs, storedMs) > calledMs + apartMs;
    // A pattern tail finds its start in each partition later, by time.
    if (partition === undefined) deliveries.isWanted = this.#isAfterCall;
    else {
      const head = Math.max(0, ...monitors.ledger.all(partition).map(({ version }) => version.counter));
      deliveries.isWanted = ({ requestedMs, storedMs, version }) =>
        Math.min(requestedMs, storedMs) > nowMs || version.counter > head;
    }
  }
}
