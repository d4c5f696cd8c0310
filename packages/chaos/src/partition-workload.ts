/**
 * A client that creates, fills, configures, trims and drops its own partitions, one call at a time. Results
 * go into the history: an acknowledged append must exist at the end, unless a trim or drop may have removed
 * it.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, type PartitionDetails, textCodec } from '@mendlog/client';
import { toMendlogError, type Version } from '@mendlog/core';
import type { Seeded } from '@mendlog/engine/conformance';
import { type Outcome, outcomeOf } from '@mendlog/sim';
import { type Tally, versionOf } from './chaos-client.ts';
import type { Recorder } from './recorder.ts';

type Step = 'append' | 'create' | 'configure' | 'trim' | 'drop';

const WEIGHTS: readonly (readonly [step: Step, weight: number])[] = [
  ['append', 70],
  ['create', 8],
  ['configure', 8],
  ['trim', 9],
  ['drop', 5],
];
const PARTITIONS_EACH = 3;
const PAUSE_MS_MAX = 20;
/** A retention period longer than any run, so a record that retention removes counts as lost. */
const RETENTION = { maxAgeMs: 2 * 86_400_000 };

export interface PartitionWorkloadOptions {
  /** The client's number in the history. */
  readonly number: number;
  readonly client: Client;
  readonly seeded: Seeded;
  readonly recorder: Recorder;
  readonly tally: Tally;
}

/** The partitions owned by the client with this number. */
export function keptBy(number: number): string[] {
  return Array.from({ length: PARTITIONS_EACH }, (_, i) => `kept-${number}-${i}`);
}

export class PartitionWorkload {
  readonly #options: PartitionWorkloadOptions;
  /** By partition, the counter of the last append that was acknowledged. */
  readonly #heads = new Map<string, number>();
  #writes = 0;

  constructor(options: PartitionWorkloadOptions) {
    this.#options = options;
  }

  /** Runs until aborted or the history is full. Rejects only if the history cannot be written. */
  async run(signal: AbortSignal): Promise<void> {
    const { number, seeded, recorder } = this.#options;
    while (!signal.aborted && !recorder.isFull) {
      const name = seeded.of(keptBy(number));
      await this.#perform(seeded.weighted(WEIGHTS), name);
      await delay(seeded.below(PAUSE_MS_MAX + 1));
    }
  }

  async #perform(step: Step, name: string): Promise<void> {
    const { client, seeded } = this.#options;
    const partition = client.partition(name);
    const retention = seeded.percent(50) ? RETENTION : undefined;
    switch (step) {
      case 'append':
        await this.#appendSeveral(name);
        break;
      case 'create':
        await this.#change(step, () => client.createPartition(name, { retention }));
        break;
      case 'configure':
        await this.#change(step, () => partition.update({ retention: retention ?? null }));
        break;
      case 'trim': {
        const to = (this.#heads.get(name) ?? 0) - seeded.below(10);
        if (to > 0) await this.#remove(step, name, { to, call: () => partition.trim(to) });
        break;
      }
      case 'drop':
        await this.#remove(step, name, { to: null, call: () => partition.drop() });
        break;
    }
  }

  /** Starts appends without waiting for them, so that several requests are in flight, and checks their order (I10). */
  async #appendSeveral(partition: string): Promise<void> {
    const { seeded, tally } = this.#options;
    const appends = [this.#append(partition)];
    while (seeded.percent(75)) {
      await delay(seeded.below(30));
      appends.push(this.#append(partition));
    }
    const counters = (await Promise.all(appends)).flatMap((version) => version?.counter ?? []);
    if (counters.some((counter, i) => counter <= (counters[i - 1] ?? 0)))
      tally.unexpected.push(`appends to ${partition} got the counters ${counters}, against their call order`);
  }

  async #append(partition: string): Promise<Version | null> {
    const { number, client, recorder, tally } = this.#options;
    const value = `k${number}-${this.#writes++}`;
    const about = { client: number, op: 'append', partition, key: null, value } as const;
    const start = recorder.now();
    let version: Version | null = null;
    let outcome: Outcome = 'ok';
    try {
      const written = await client.partition(partition, { codec: textCodec }).append(value);
      version = versionOf(written.version);
      this.#heads.set(partition, version.counter);
    } catch (thrown) {
      const error = toMendlogError(thrown);
      tally.failed('append', error);
      outcome = outcomeOf('append', error.code);
    }
    await recorder.add({ ...about, version, start, end: recorder.now(), outcome });
    return version;
  }

  /** Performs a trim or a drop. A drop's response shows how far it removed records. */
  async #remove(
    step: 'trim' | 'drop',
    partition: string,
    { to, call }: { readonly to: number | null; readonly call: () => Promise<PartitionDetails> },
  ): Promise<void> {
    const { recorder } = this.#options;
    const start = recorder.now();
    const { outcome, state } = await this.#change(step, call);
    const removedTo = to ?? droppedTo(state);
    await recorder.add({
      op: 'trim',
      partition,
      to: removedTo,
      start,
      end: recorder.now(),
      outcome: outcome === 'ok' && removedTo === null ? 'unknown' : outcome,
    });
  }

  async #change(
    step: Step,
    call: () => Promise<PartitionDetails>,
  ): Promise<{ readonly outcome: Outcome; readonly state?: PartitionDetails }> {
    const { tally } = this.#options;
    try {
      const state = await call();
      tally.changes.set(step, (tally.changes.get(step) ?? 0) + 1);
      return { outcome: 'ok', state };
    } catch (thrown) {
      const error = toMendlogError(thrown);
      tally.failed('change', error);
      return { outcome: outcomeOf('change', error.code) };
    }
  }
}

/**
 * Returns the counter up to which a drop removed records. Returns null if there was no response, or if the responding
 * node still has records and so has yet to learn how far the drop reaches.
 */
function droppedTo(state: PartitionDetails | undefined): number | null {
  return state === undefined || state.records > 0 ? null : state.trimmedTo;
}
