/**
 * The rule of `append` and `ship` for times without a zone: queries read them as this machine's, or they are not stored.
 * Records keep their bytes, so the zone is that of their partition. A partition that has none is given this machine's.
 * That also moves its stored records, so the node agrees only if their write times confirm the zone.
 */
import type { NodePool } from '@mendlog/client/internal';
import { lruCache, MendlogError, toMendlogError } from '@mendlog/core';
import { compareZones, type readingOf, type ZoneComparison } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { warn } from '../terminal/standard-error.ts';
import { matcherInput } from './matcher-input.ts';

type Options = Parameters<typeof readingOf>[0];

/** How long a partition's options, or a refusal to change them, are remembered. */
const KNOWN_MS = 60_000;
const UTC = 'UTC';
/** No partition is in this zone, so a time that it reads differently states no zone. */
const NOWHERE = '+00:01';
const SAMPLE_RECORDS = 64;
const PARTITIONS_MAX = 10_000;

interface Known {
  /** Undefined if the partition does not exist. */
  readonly options: Options | undefined;
  readonly untilMs: number;
}

export class PartitionZones {
  readonly #pool: NodePool;
  readonly #timeZone: string | undefined;
  readonly #mayRefuse: boolean;
  readonly #known = lruCache<string, Known>(PARTITIONS_MAX);
  /** For each partition, the zone of its own in which this machine's lines were seen to be current. */
  readonly #confirmed = lruCache<string, string>(PARTITIONS_MAX);

  /**
   * `timeZone` is undefined if the machine's zone has no name. Without `mayRefuse`, the lines are from other machines,
   * and so a partition's own zone is taken to be right.
   */
  constructor(pool: NodePool, timeZone: string | undefined, mayRefuse = true) {
    this.#pool = pool;
    this.#timeZone = timeZone;
    this.#mayRefuse = mayRefuse;
  }

  /**
   * Prepares a partition for these values. Rejects with BAD_CONFIG if it would misread their times, and with the
   * cluster's error if they have times without a zone, and the partition's zone cannot be read or set.
   */
  async settle(partition: string, given: readonly Uint8Array[]): Promise<void> {
    if (given.length === 0) return;
    const [timeZone, values] = [this.#timeZone, sampleOf(given)];
    let options = await this.#optionsOf(partition).catch((thrown: unknown) => {
      const known = this.#known.get(partition);
      if (known === undefined && compare(values, {}, NOWHERE) !== undefined) throw thrown;
      return known?.options;
    });
    let zones = compare(values, options, timeZone ?? NOWHERE);
    if (options?.timeZone === undefined && timeZone !== undefined && zones?.other.isAhead === false) {
      options = await this.#adopt(partition, options, timeZone);
      zones = compare(values, options, timeZone);
    }
    if (!this.#mayRefuse || zones === undefined) return;
    const own = options?.timeZone ?? UTC;
    // A container in UTC often ships the logs of a host that is not.
    if (timeZone === UTC && zones.own.isClose) this.#confirmed.set(partition, own);
    if (this.#confirmed.get(partition) === own && !zones.own.isAhead) return;
    this.#known.delete(partition);
    throw new MendlogError(
      'BAD_CONFIG',
      `${partition} reads times without a zone as ${own}, but ${objectionOf(timeZone, own, zones)}`,
    );
  }

  async #optionsOf(partitionId: string): Promise<Options | undefined> {
    const known = this.#known.get(partitionId);
    if (known !== undefined && performance.now() < known.untilMs) return known.options;
    const options = await this.#pool
      .request(partitionId, ({ call }) => call.partitions.get.query({ partitionId }))
      .catch(unlessNotFound);
    return this.#remember(partitionId, options);
  }

  async #adopt(
    partitionId: string,
    before: Options | undefined,
    timeZone: string,
  ): Promise<Options | undefined> {
    this.#known.delete(partitionId);
    try {
      const options = await this.#pool.request(partitionId, ({ call }) =>
        call.partitions.adoptTimeZone.mutate({ partitionId, timeZone }),
      );
      if (options.timeZone === timeZone) warn(`${partitionId} now reads times without a zone as ${timeZone}`);
      return this.#remember(partitionId, options);
    } catch (thrown) {
      const { code } = toMendlogError(thrown);
      if (code === 'PARTITION_EXISTS') return await this.#optionsOf(partitionId);
      if (code !== 'CONFLICT') throw thrown;
      return this.#remember(partitionId, { ...before, timeZone: UTC });
    }
  }

  #remember(partition: string, options: Options | undefined): Options | undefined {
    this.#known.set(partition, { options, untilMs: performance.now() + KNOWN_MS });
    return options;
  }
}

/** Says why a partition's zone, `own`, does not suit this machine's lines, and what to do. */
function objectionOf(timeZone: string | undefined, own: string, zones: ZoneComparison): string {
  if (timeZone === undefined)
    return "this machine's zone has no known name; set TZ to the name of the lines' zone, such as TZ=Europe/Berlin";
  const remedy = zones.other.isAhead
    ? `, where these lines would be in the future; set TZ to their zone, such as TZ=${tzOf(own)}`
    : `; use another partition, set TZ=${tzOf(own)} if the lines are in that zone, or change the zone of all its records with mendlog partitions update --time-zone`;
  return `this machine is in ${timeZone}${remedy}`;
}

/** The value of TZ for a zone. A POSIX rule has the opposite sign. */
function tzOf(zone: string): string {
  return zone.replace(/^[+-]/, (sign) => (sign === '+' ? 'UTC-' : 'UTC+'));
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
  const frames = matcherInput(values.map((value) => ({ value, timeMs })));
  return compareZones(loadMatcher(), frames, options, timeZone);
}
