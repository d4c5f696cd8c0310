/**
 * Makes queries read times without a zone as this machine's. Records keep their bytes, so the zone is that of their
 * partition: the shipper gives its own to a partition that has none, and writes no such time to one that has another.
 * A zone also moves the stored records, so the node refuses one that their write times contradict.
 */
import type { NodePool } from '@mendlog/client/internal';
import {
  encodeFrame,
  lruCache,
  MendlogError,
  packItems,
  toMendlogError,
  VERSION_LOWEST,
} from '@mendlog/core';
import { compareZones, type readingOf, type ZoneComparison } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { warnRarely } from './messages.ts';

type Options = Parameters<typeof readingOf>[0];

/** How long a partition's options, or a refusal to change them, are remembered. */
const KNOWN_MS = 60_000;
const UTC = 'UTC';
const SAMPLE_RECORDS = 64;
const PARTITIONS_MAX = 10_000;
const VERSION = { ...VERSION_LOWEST, counter: 1 };

/** The zone of this process. A container without a zone reports UTC. */
export function localZone(): string {
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
  return timeZone === undefined || timeZone === 'Etc/Unknown' ? UTC : timeZone;
}

export class PartitionZones {
  /** The partitions that need the zone but could not be given it yet, each with the values that showed the need. */
  readonly unsettled = new Map<string, readonly Uint8Array[]>();
  readonly #pool: NodePool;
  readonly #timeZone: string;
  readonly #mayRefuse: boolean;
  readonly #known = lruCache<string, { options: Options | undefined; untilMs: number }>(PARTITIONS_MAX);

  /** Without `mayRefuse`, the lines are from other machines, and so a partition's own zone is taken to be right. */
  constructor(pool: NodePool, timeZone: string, mayRefuse: boolean) {
    this.#pool = pool;
    this.#timeZone = timeZone;
    this.#mayRefuse = mayRefuse;
  }

  /**
   * Prepares a partition for these values. Rejects with BAD_CONFIG if it would misread their times. Other failures do
   * not hold the values back, because a zone also applies to the records before it.
   */
  async settle(partition: string, given: readonly Uint8Array[]): Promise<void> {
    const timeZone = this.#timeZone;
    const values = [...(this.unsettled.get(partition) ?? []), ...sampleOf(given)];
    if (values.length === 0) return;
    let options: Options | undefined;
    let zones: ZoneComparison | undefined;
    try {
      options = await this.#optionsOf(partition);
      zones = compare(values, options, timeZone);
      if (options?.timeZone === undefined && zones !== undefined && !zones.other.isAhead) {
        options = await this.#adopt(partition, options);
        zones = compare(values, options, timeZone);
      }
      this.unsettled.delete(partition);
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      const local = values.find((value) => compare([value], options, timeZone));
      if (local === undefined) return;
      warnRarely(`cannot give ${partition} the time zone ${timeZone} yet: ${message}`, `zone ${partition}`);
      // Until its nodes are upgraded, a cluster can give a zone only to a new partition, and only for an administrator.
      if (code === 'FORBIDDEN' || code === 'PARTITION_EXISTS') this.#remember(partition, { timeZone });
      else this.unsettled.set(partition, [local]);
      return;
    }
    if (!this.#mayRefuse || zones === undefined) return;
    // A container in UTC often ships the logs of a host that is not.
    if (timeZone === UTC && (!zones.own.isAhead || zones.other.isAhead)) return;
    this.#known.delete(partition);
    const own = options?.timeZone ?? UTC;
    const remedy = zones.other.isAhead
      ? `, where these lines would be in the future; set TZ to their zone, such as TZ=${own}`
      : timeZone === UTC
        ? `; in ${own}, these lines would be in the future, so ship them to another partition`
        : `; ship to another partition, set TZ=${own} if the lines are in that zone, or change the zone of all its records with mendlog partitions update --time-zone`;
    throw new MendlogError(
      'BAD_CONFIG',
      `${partition} reads times without a zone as ${own}, but this machine is in ${timeZone}${remedy}`,
    );
  }

  /** Resolves to undefined if the partition does not exist. */
  async #optionsOf(partitionId: string): Promise<Options | undefined> {
    const known = this.#known.get(partitionId);
    if (known !== undefined && performance.now() < known.untilMs) return known.options;
    const options = await this.#pool
      .request(partitionId, ({ call }) => call.partitions.get.query({ partitionId }))
      .catch(unlessNotFound);
    return this.#remember(partitionId, options);
  }

  async #adopt(partitionId: string, before: Options | undefined): Promise<Options | undefined> {
    const input = { partitionId, timeZone: this.#timeZone };
    this.#known.delete(partitionId);
    const options = await this.#pool
      .request(partitionId, ({ call }) => call.partitions.adoptTimeZone.mutate(input))
      .catch((thrown: unknown) => {
        if (toMendlogError(thrown).code !== 'CONFLICT') throw thrown;
        return { ...before, timeZone: UTC };
      });
    return this.#remember(partitionId, options);
  }

  #remember(partition: string, options: Options | undefined): Options | undefined {
    this.#known.set(partition, { options, untilMs: performance.now() + KNOWN_MS });
    return options;
  }
}

/**
 * Reading every time would halve the shipper's speed. So this takes values at even distances, and the first with each
 * first byte, which finds a line of text among JSON.
 */
function sampleOf(values: readonly Uint8Array[]): Uint8Array[] {
  const step = Math.ceil(values.length / SAMPLE_RECORDS);
  const seen = new Set<number | undefined>();
  return values.filter((value, i) => i % step === 0 || (!seen.has(value[0]) && seen.add(value[0])));
}

function unlessNotFound(thrown: unknown): undefined {
  if (toMendlogError(thrown).code !== 'NOT_FOUND') throw thrown;
}

/** Compares a partition's zone with another, for values that are written now. Undefined if both give the same times. */
function compare(
  values: readonly Uint8Array[],
  options: Options = {},
  timeZone: string,
): ZoneComparison | undefined {
  if ((options.timeZone ?? UTC) === timeZone) return undefined;
  const timeMs = Date.now();
  const frames = values.map((value) => encodeFrame({ version: VERSION, timeMs, value }));
  return compareZones(loadMatcher(), packItems('', frames), options, timeZone);
}
