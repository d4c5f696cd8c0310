/**
 * Writes a shipper's batches, one at a time for each partition, and retries for as long as an outage lasts.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '@mendlog/client';
import { appendBatch, poolOf } from '@mendlog/client/internal';
import { type Backoff, backoffMs, LIMITS, type MendlogError, toMendlogError } from '@mendlog/core';
import { type AppendBudget, isOutcomeUnknown, type WriteLevel } from '@mendlog/core/quorum';
import { unlessAborted } from '../common/signals.ts';
import { type ClusterOptions, connectCluster, type RunningCluster } from '../connection/connect-cluster.ts';
import { type AddedFields, partsWithFields } from '../records/field-envelope.ts';
import { localZone } from '../records/local-zone.ts';
import { PartitionZones } from '../records/partition-zones.ts';
import { warn } from '../terminal/standard-error.ts';
import { warnRarely } from './messages.ts';

export interface WriterOptions extends ClusterOptions {
  readonly partition: string;
  readonly consistency?: WriteLevel;
  readonly syslog?: readonly string[];
  readonly field?: AddedFields;
}

interface Group {
  readonly partition: string;
  readonly values: readonly Uint8Array[];
  /** The lines, without added fields, whose time zone is checked before the values are written. */
  readonly lines: readonly Uint8Array[];
}

/**
 * The limits of a batch, which is complete when it reaches any of them. The margin to the protocol's limit leaves room
 * for the parts of a line that is split into several records.
 */
export const BATCH = { records: 4000, bytes: 1024 * 1024, partitions: 64 } as const;

const TIMEOUT_MS = 20_000;
/** How long writes continue after a stop. Docker kills a process after 10 s. */
const DRAIN_MS = 7000;
const REPORT_MS = 60_000;
const PAUSE: Backoff = { firstMs: 50, maxMs: 2000 };
/** The client retries a batch that may be stored. One that was refused comes back, because it may be given up. */
const BUDGET: AppendBudget = {
  sendsMax: Number.POSITIVE_INFINITY,
  waitsOut: () => false,
  maySkipLookup: true,
};

export class BatchWriter implements AsyncDisposable {
  /** Records that the cluster has acknowledged. */
  written = 0;
  /** Records that were sent, and may or may not be stored. */
  inDoubt = 0;
  readonly #options: WriterOptions;
  readonly #ended = new AbortController();
  #cluster: RunningCluster | undefined;
  #client: Client | undefined;
  #zones: PartitionZones | undefined;
  /** When the current outage was last reported. */
  #reportedMs: number | undefined;

  constructor(options: WriterOptions, stop: AbortSignal) {
    this.#options = options;
    stop.addEventListener('abort', () => setTimeout(() => this.#ended.abort(), DRAIN_MS).unref());
  }

  /**
   * Writes a batch, and resolves to true once it is acknowledged; an empty batch only connects. Resolves to false
   * DRAIN_MS after a stop, or earlier if `mayGiveUp` returns true and nothing was stored. Rejects on an error that
   * retrying cannot fix. The first write, which connects, must end before others begin.
   */
  async write(
    values: readonly Uint8Array[],
    mayGiveUp: () => boolean,
    partition = this.#options.partition,
  ): Promise<boolean> {
    const { field } = this.#options;
    const groups = field === undefined ? [values] : groupsOf(values, field);
    // Giving up on a later group would make the next start repeat the earlier ones.
    for (const [i, part] of groups.entries()) {
      const group = { partition, values: part, lines: i === 0 ? values : [] };
      if (!(await this.#writeGroup(group, () => i === 0 && mayGiveUp()))) return false;
    }
    return true;
  }

  async #writeGroup({ partition, values, lines }: Group, mayGiveUp: () => boolean): Promise<boolean> {
    const { signal } = this.#ended;
    let failures = 0;
    let latest: MendlogError | undefined;
    const budgetAfter = (error: MendlogError): AppendBudget => {
      latest = error;
      if (++failures > 1) this.#report(error);
      return { ...BUDGET, isExpired: signal.aborted };
    };
    const batch = {
      partition,
      values,
      level: this.#options.consistency,
      retries: { backoff: PAUSE, budgetAfter },
    };
    while (!mayGiveUp()) {
      let sent = 0;
      try {
        signal.throwIfAborted();
        this.#client ??= await unlessAborted(signal, this.#connect());
        if (this.#zones !== undefined) await unlessAborted(signal, this.#zones.settle(partition, lines));
        sent = values.length;
        this.inDoubt += sent;
        if (sent > 0) await unlessAborted(signal, appendBatch(this.#client, batch));
        this.inDoubt -= sent;
        this.written += sent;
        if (this.#reportedMs !== undefined) warn('the cluster is available again');
        this.#reportedMs = undefined;
        return true;
      } catch (thrown) {
        if (signal.aborted) break;
        const error = toMendlogError(thrown);
        // Throw the latest error, which says what to correct. The unknown outcome is reported through `inDoubt`.
        if (sent > 0 && isOutcomeUnknown(error)) throw latest ?? error;
        this.inDoubt -= sent;
        if (!error.retryable && !isOutcomeUnknown(error)) throw error;
        if (error !== latest) budgetAfter(error);
        await delay(backoffMs(PAUSE, failures, Math.random()));
      }
    }
    return false;
  }

  #report({ message }: MendlogError): void {
    if (performance.now() - (this.#reportedMs ?? -REPORT_MS) < REPORT_MS) return;
    this.#reportedMs = performance.now();
    warn(`waiting for the cluster: ${message}`);
  }

  /** Whether there are partitions, and the connected cluster says of each that it does not exist. */
  async lacksAll(partitions: readonly string[]): Promise<boolean> {
    const answers = await Promise.allSettled(
      partitions.map((name) => this.#cluster?.client.partition(name).details({ signal: this.#ended.signal })),
    );
    return answers.length > 0 && answers.every((one) => one.status === 'fulfilled' && !one.value);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort();
    await this.#cluster?.client.close();
  }

  async #connect(): Promise<Client> {
    this.#cluster = await connectCluster(this.#options, this.#ended.signal, { timeoutMs: TIMEOUT_MS });
    const { client } = this.#cluster;
    try {
      await poolOf(client).ready();
      const [zone, mayRefuse] = [localZone(), !this.#options.syslog?.length];
      if (mayRefuse || zone !== 'UTC') this.#zones = new PartitionZones(poolOf(client), zone, mayRefuse);
      return client;
    } catch (thrown) {
      // Discard the client, so that the next attempt tries all addresses again. Without --cluster, a client that is not
      // ready yet knows only the address that responded first.
      await client.close();
      throw thrown;
    }
  }
}

/** Adds the fields to a batch's lines. That can multiply its size, so the result is divided into writes that fit. */
function groupsOf(lines: readonly Uint8Array[], fields: AddedFields): Uint8Array[][] {
  let [group, bytes]: [Uint8Array[], number] = [[], 0];
  const groups = [group];
  for (const line of lines) {
    const parts = partsWithFields(line, fields);
    if (parts.length > 1)
      warnRarely('a line is over 1 MiB with its fields, and is stored as several records');
    for (const part of parts) {
      if (bytes >= LIMITS.messageBytesMax / 2 || group.length === LIMITS.batchRecordsMax) {
        [group, bytes] = [[], 0];
        groups.push(group);
      }
      group.push(part);
      bytes += part.length;
    }
  }
  return groups;
}
