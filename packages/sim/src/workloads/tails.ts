/**
 * A consumer that follows a partition, and now and then restarts from its saved cursor. I14: across failovers, restores
 * and rollbacks, it gets every append that began after it did and was acknowledged. I42: it begins at the call, however
 * late it is first read, give or take the difference between the nodes' clocks.
 */

import { type Client, type TailCursor, textCodec } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import type { Random } from '../world/random.ts';
import type { Workload, WorkloadContext } from './workload.ts';

/** How fast two clocks of a run drift apart. */
const DRIFT_RATE_MAX = 1 / 400;

export class TailWorkload implements Workload {
  readonly #context: WorkloadContext;
  readonly #client: Client;
  readonly #partition: string;
  readonly #delivered = new Set<string>();
  #from: 'start' | 'now' | TailCursor;
  /** When the tail began. It must deliver every append that started after that. */
  #beganNs = 0;
  /** When `tail()` was called, plus the difference between the clocks. */
  #calledNs = 0;
  #running: AbortController | undefined;
  readonly #random: Random;

  constructor(context: WorkloadContext) {
    this.#random = context.cluster.world.randomOf('tails');
    this.#context = context;
    this.#partition = context.cluster.scenario.partitions[0] ?? '';
    this.#client = context.cluster.connect('consumer');
    this.#from =
      context.cluster.scenario.clockSkewMs === 0 ? 'now' : this.#random.of(['start', 'now'] as const);
  }

  async step(): Promise<void> {
    const { scheduler } = this.#context.cluster.world;
    const random = this.#random;
    this.#restart();
    await scheduler.sleep(random.below(4000));
  }

  /**
   * Returns the values of the acknowledged appends that the tail has yet to deliver. Restarts the tail if it has ended.
   */
  missing(since: 'begin' | 'call'): string[] {
    const sinceNs = since === 'call' ? this.#calledNs : this.#beganNs;
    if (this.#running === undefined) this.#restart();
    return this.#context.recorder.histories.strict
      .history()
      .operations.filter(
        ({ op, partition, outcome, start }) =>
          op === 'append' && partition === this.#partition && outcome === 'ok' && start > sinceNs,
      )
      .flatMap(({ value }) => (value === null || this.#delivered.has(value) ? [] : value));
  }

  close(): Promise<void> {
    this.#running?.abort();
    return this.#client.close();
  }

  #restart(): void {
    this.#running?.abort();
    this.#running = new AbortController();
    void this.#follow(this.#running.signal);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { recorder, cluster } = this.#context;
    const { world } = cluster;
    const { wrongClocks, clockSkewMs } = cluster.scenario;
    const calledNs = recorder.instantNs();
    if (this.#from === 'now') this.#beganNs = this.#calledNs = Number.POSITIVE_INFINITY;
    const onBegin = (): void => {
      if (signal.aborted) return;
      this.#beganNs = recorder.instantNs();
      const apartMs =
        wrongClocks.length > 0 ? Infinity : 2 * clockSkewMs + world.scheduler.nowMs * DRIFT_RATE_MAX;
      this.#calledNs = calledNs + apartMs * 1e6;
    };
    const onGap = (): void => world.count('tail gap');
    try {
      const partition = this.#client.partition(this.#partition, { codec: textCodec });
      const tail = partition.tail({
        from: this.#from,
        signal,
        onBegin,
        onGap,
        onLost: () => world.count('tail loss'),
      });
      if (this.#from === 'now') await world.scheduler.sleep(this.#random.of([0, 500, 1000, 1000]));
      for await (const { value, version, cursor } of tail) {
        if (signal.aborted) return;
        if (value !== undefined) this.#delivered.add(value);
        this.#from = cursor;
        world.count('tailed');
        world.trace.note('consumer', `gets ${this.#partition}/${version} ${value}`);
      }
    } catch (thrown) {
      if (signal.aborted) return;
      const { code, message } = toMendlogError(thrown);
      if (code !== 'UNREACHABLE')
        world.violated('I14', `a tail ends with ${code}: ${message}`, this.#partition);
      this.#running = undefined;
    }
  }
}
