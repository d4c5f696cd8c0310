/**
 * A client that makes appends, puts, gets and scans at QUORUM, and times them. The calls do not wait for each other, so
 * a stall does not lower the load.
 */

import { type Partition, textCodec } from '@mendlog/client';
import { formatVersion, toMendlogError } from '@mendlog/core';
import type { TimedCall } from '../checkers/progress.ts';
import type { ScannedRecord } from '../checkers/scan-judge.ts';
import { versionOf } from './recorder.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

interface SteadyOptions {
  /** The share of the calls that each partition gets. */
  readonly weights: Readonly<Record<string, number>>;
  /** The only node that the client can reach. By default it reaches all. */
  readonly through: string | undefined;
}

export class SteadyWorkload extends ClientWorkload {
  readonly name: string;
  readonly calls: TimedCall[] = [];
  readonly #number: number;
  readonly #weights: SteadyOptions['weights'];

  constructor(number: number, context: WorkloadContext, { weights, through }: SteadyOptions) {
    const host = `client${number}`;
    if (through !== undefined) context.cluster.confine(host, [through]);
    super(context, host);
    this.name = `${host} (${through === undefined ? 'all nodes' : `only ${through}`})`;
    this.#number = number;
    this.#weights = weights;
  }

  async step(): Promise<void> {
    const { world, scenario } = this.cluster;
    void this.#call(this.random.weighted({ append: 45, put: 20, get: 20, scan: 15 }));
    await world.scheduler.sleep(this.random.unit() * scenario.thinkMsMax);
  }

  /**
   * Tries an append. Resolves with false while earlier calls are in flight, so that the history is complete afterwards.
   */
  async write(): Promise<boolean> {
    return this.calls.every(({ endMs }) => Number.isFinite(endMs)) && (await this.#call('append'));
  }

  async read(): Promise<boolean> {
    return (await this.#call('get')) && (await this.#call('scan'));
  }

  /** Makes one call and records its timing. Resolves with whether it succeeded. */
  async #call(op: TimedCall['op']): Promise<boolean> {
    const { cluster, recorder } = this;
    const { scheduler } = cluster.world;
    const random = this.random;
    const partition = this.client.partition(random.weighted(this.#weights), { codec: textCodec });
    const key = random.of(cluster.scenario.keys);
    const value = `${this.#number}.${this.calls.length}`;
    const isWrite = op === 'append' || op === 'put';
    const call: TimedCall = {
      client: this.name,
      op,
      partition: partition.name,
      key: op === 'put' ? key : undefined,
      value: isWrite ? value : undefined,
      startMs: scheduler.nowMs,
      endMs: Number.POSITIVE_INFINITY,
      outcome: 'unknown',
    };
    this.calls.push(call);
    if (op === 'scan') {
      call.outcome = (await recorder.attempt(op, () => this.#timed(call, this.#scan(partition)))).outcome;
      return call.outcome === 'ok';
    }
    const perform: () => Promise<{ version: string } | undefined> = {
      append: () => partition.append(value),
      put: () => partition.put(key, value),
      get: () => partition.get(key),
    }[op];
    const isRetried = op === 'append';
    const { outcome, version } = await recorder.record(
      {
        client: this.#number,
        op,
        partition: partition.name,
        key: isRetried ? null : key,
        value: call.value ?? null,
        isRetried,
      },
      () => this.#timed(call, perform()),
    );
    call.outcome = outcome;
    call.counter = version?.counter;
    if (isWrite && version !== null)
      call.coordinator = cluster.machines.find(
        ({ node }) => node?.replica.incarnation === version.origin,
      )?.id;
    return outcome === 'ok';
  }

  /**
   * Notes a call's end time and error as soon as it settles, so that the recorder's backoff after a failure is not
   * timed.
   */
  async #timed<Result>(call: TimedCall, result: Promise<Result>): Promise<Result> {
    try {
      return await result;
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      call.error = `${code}: ${message}`;
      throw thrown;
    } finally {
      call.endMs = this.world.scheduler.nowMs;
    }
  }

  /** Scans and checks only the latest records, so that scans cost the same throughout a run and fit a slow link. */
  async #scan(partition: Partition<string>): Promise<void> {
    const { recorder, monitors } = this;
    const { partialPages } = monitors;
    const from = recorder.scans.recent(partition.name, this.random.between(1, 8));
    const start = recorder.scans.begin(partition.name, from);
    const records: ScannedRecord[] = [];
    for await (const { version, key = null, value } of partition.scan({
      from: from && formatVersion(from.version),
    }))
      records.push({ version: versionOf(version), key, value });
    recorder.scans.judge(start, records, {
      isWhole: true,
      isOnePage: monitors.partialPages === partialPages,
    });
  }
}
