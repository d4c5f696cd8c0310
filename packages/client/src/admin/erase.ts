/** Erases records by version, and by filter: a query finds the versions page by page. */
import {
  checkNames,
  type ErasedRecord,
  groupValues,
  isSerialPartition,
  LIMITS,
  MendlogError,
  namesOf,
  toMendlogError,
} from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import type { Erasure } from '@mendlog/node';
import { describeFilter, parsePipeline, type QueryResult, quote } from '@mendlog/query';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodePool } from '../connections/node-pool.ts';
import type { Searches } from '../reads/search.ts';
import type { ChangeOptions } from './partition-options.ts';

/**
 * A list of erased records of one partition, with which a restore from a backup can leave them out. It contains no part
 * of their values.
 */
export interface EraseReceipt {
  /** The partition's name. */
  readonly partition: string;
  /** Up to 1,000 erased records of the partition. */
  readonly records: readonly ErasedRecord[];
}

/** The options of `partition.erase()`. */
export interface EraseOptions extends ChangeOptions {
  /** Only reports what would be erased. */
  readonly dryRun?: boolean | undefined;
  /**
   * Called with each receipt, and awaited before the records on it are erased. Records that are only discovered during
   * the erasure get a further receipt afterwards. Pass each receipt to `saveReceipt()` from `mendlog/transfer`.
   */
  readonly onReceipt?: ((receipt: EraseReceipt) => unknown) | undefined;
}

/** The options of `client.erase()`. */
export interface EraseMatchesOptions extends EraseOptions {
  /** Called with the number of records erased so far. */
  readonly onProgress?: ((erased: number) => void) | undefined;
}

/** The result of `client.erase()`. */
export interface ErasedMatches {
  /** The number of erased records. */
  readonly erased: number;
  /**
   * The first 1,000 keys whose values match. Keys are not erased, because that could remove a newer value. Remove them
   * with `delete()`. Only a dry run resolves with keys: otherwise they are in the `details` of a CONFLICT error.
   */
  readonly keys: readonly { readonly partition: string; readonly key: string }[];
  /**
   * Whether all matches were erased. False if `keys` is not empty, or if a replica did not respond and may hold further
   * matches.
   */
  readonly isComplete: boolean;
  /** The partitions that were searched. */
  readonly partitions: readonly string[];
  /**
   * Why the filter may miss records, or may not mean what was intended. Outside a dry run, only those remain that do not
   * stop an erasure, such as that a repeated one finds nothing.
   */
  readonly warnings: readonly string[];
}

type Parts = { readonly pool: NodePool; readonly searches: Searches };
type Match = Readonly<Record<'_partition' | '_version', string>>;

const OPTIONS = { signal: true, dryRun: true, onReceipt: true } as const;
const ERASE_NAMES = namesOf<EraseOptions>(OPTIONS);
const MATCHES_NAMES = namesOf<EraseMatchesOptions>({ ...OPTIONS, onProgress: true });
/** The timeout of an erase request. It is long because the nodes may have to decode a block for each record. */
const TIMEOUT_MS = 120_000;
const KEYS_MAX = 1000;
/** With this many partitions that have matches, the warnings of all partitions count. */
const MATCHING_PARTITIONS_MAX = 100;

export async function eraseVersions(
  pool: NodePool,
  partitionId: string,
  given: readonly string[],
  options: EraseOptions,
): Promise<Erasure> {
  checkNames('erase', options, ERASE_NAMES);
  if (!Array.isArray(given) || given.length > LIMITS.erasedVersionsMax)
    throw new MendlogError(
      'BAD_REQUEST',
      `erase takes an array of up to ${LIMITS.erasedVersionsMax} versions`,
    );
  const [{ signal, onReceipt }, versions] = [options, [...given]];
  const send = (dryRun: boolean | undefined): Promise<Erasure> =>
    untilAborted(signal, () =>
      pool.request(partitionId, ({ call }) =>
        call.erasure.erase.mutate({ partitionId, versions, dryRun }, { signal, timeoutMs: TIMEOUT_MS }),
      ),
    );
  if (onReceipt === undefined || options.dryRun) return await send(options.dryRun);
  const report = (records: readonly ErasedRecord[]): unknown =>
    records.length > 0 && onReceipt({ partition: partitionId, records });
  const { erased: planned } = await send(true);
  await report(planned);
  const result = await send(false);
  // A replica that came back up after the dry run may have held records that the first receipt lacks.
  const reported = new Set(planned.map(({ version }) => version));
  await report(result.erased.filter(({ version }) => !reported.has(version)));
  return result;
}

/** Throws CONFLICT if an erasure has left keys. In its details, `partitions` has the partition of each of `keys`. */
export function expectNoKeys(erased: number, left: ErasedMatches['keys']): void {
  if (left.length === 0) return;
  const why = 'the appended records are erased, but those in details.keys are not: remove them with delete()';
  const details = {
    erased,
    keys: left.map(({ key }) => key),
    partitions: left.map(({ partition }) => partition),
  };
  throw new MendlogError('CONFLICT', why, { details });
}

/** Throws BAD_REQUEST for a filter that has pipes, or is empty and so would match every record. */
export function checkEraseFilter(text: string): void {
  const { filter, pipes } = parsePipeline(typeof text === 'string' ? text : '');
  if (pipes.length > 0) throw new MendlogError('BAD_REQUEST', 'erase takes a filter without pipes');
  if (matchesAll(filter))
    throw new MendlogError(
      'BAD_REQUEST',
      'the filter is empty, and would erase every record: to do that, drop the partition and wipe',
    );
}

/**
 * Returns the warnings of a filter in the partitions in which it matches, or in all if it matches nothing. Warnings about
 * times count only if the filter tests the time.
 */
async function warningsOf(
  searches: Searches,
  patterns: string | readonly string[],
  filter: string,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const counting = `${filter}\n| stats by (_partition) count() | limit ${MATCHING_PARTITIONS_MAX}`;
  const { rows } = await searches.query<Match>(patterns, counting, { signal });
  const matching =
    rows.length > 0 && rows.length < MATCHING_PARTITIONS_MAX ? rows.map((row) => row._partition) : patterns;
  const warnings: string[] = [];
  const options = { limit: 1, signal };
  if (filter.includes('_time'))
    warnings.push(...((await searches.query(matching, filter, options)).warnings ?? []));
  else
    for await (const _ of searches.search(matching, filter, {
      ...options,
      onWarning: (one) => warnings.push(one),
    }));
  return warnings;
}

function refusal(warnings: readonly string[], remedy: string): MendlogError {
  const why = `nothing was erased, because the filter may not mean what you intend: ${warnings.join('; ')}`;
  return new MendlogError('BAD_REQUEST', `${why}. Correct it, name fewer partitions, or ${remedy}`, {
    details: { warnings },
  });
}

/**
 * Throws BAD_REQUEST if a filter that matches nothing was probably misread. An erasure can itself cause warnings, as when
 * it removes a field. So a partition that had one is excused, unless the filter has a mistake and its text may be left.
 */
async function expectNothingMissed(
  { pool, searches }: Parts,
  patterns: string | readonly string[],
  filter: string,
  {
    partitions,
    warnings: all,
    mistakes,
    signal,
  }: Pick<QueryResult, 'partitions' | 'warnings' | 'mistakes'> & ChangeOptions,
): Promise<void> {
  const occurs = async (other: string): Promise<boolean> =>
    (await searches.query(patterns, other, { limit: 1, signal })).rows.length > 0;
  const [literal, wider] = [literalFilterOf(filter), substringFilterOf(filter)?.wider];
  const remedy = 'run mendlog wipe if the records are already erased';
  if (literal !== undefined && (await occurs(literal))) throw refusal([noMatchWarning(filter)], remedy);
  const warnings = all === undefined ? [] : await warningsOf(searches, patterns, filter, signal);
  if (warnings.length === 0) return;
  if (mistakes === undefined || (wider !== undefined && !(await occurs(wider))))
    for (const partition of partitions)
      if ((await eraseVersions(pool, partition, [], { dryRun: true, signal })).hasReceipts !== false) return;
  throw refusal(warnings, remedy);
}

/** If a filter searches for a single text or field value, returns a wider filter that finds it anywhere in a record. */
export function substringFilterOf(text: string): { wider: string; isPlainText: boolean } | undefined {
  const { filter } = parsePipeline(text);
  if (filter.kind === 'text')
    return { wider: `*${quote(filter.text)}*`, isPlainText: filter.field === undefined };
  if (filter.kind !== 'compare' || filter.operator !== '=') return undefined;
  return { wider: `*${quote(filter.value)}*`, isPlainText: false };
}

/** Returns a filter that finds the text of a filter as it is, unless that is how it was read or it has quotes. */
function literalFilterOf(text: string): string | undefined {
  if (substringFilterOf(text)?.isPlainText || text.includes('"')) return undefined;
  return `*${quote(text.trim().replace(/^\*|\*$/g, ''))}*`;
}

/** Says how a filter that matches nothing was read. If that was not as plain text, also says how to find its text. */
export function noMatchWarning(text: string): string {
  const { filter } = parsePipeline(text);
  const reading = `nothing matches the filter, which was read as: ${describeFilter(filter)}`;
  const literal = literalFilterOf(text);
  return literal === undefined ? reading : `${reading}; to find it as one piece of text, write ${literal}`;
}

function matchesAll(filter: ReturnType<typeof parsePipeline>['filter']): boolean {
  if (filter.kind === 'and') return filter.operands.every(matchesAll);
  if (filter.kind === 'or') return filter.operands.some(matchesAll);
  return filter.kind === 'text' && filter.field === undefined && filter.text.trim() === '';
}

export async function eraseMatches(
  { pool, searches }: Parts,
  patterns: string | readonly string[],
  filter: string,
  options: EraseMatchesOptions = {},
): Promise<ErasedMatches> {
  checkNames('erase', options, MATCHES_NAMES);
  checkEraseFilter(filter);
  const { onProgress, ...how } = options;
  let consistency: 'ALL' | 'QUORUM' = 'ALL';
  const pageAt = (cursor: string | undefined) => {
    const query = () =>
      searches.query<Match>(patterns, `${filter}\n| fields _partition, _version`, {
        consistency,
        cursor,
        limit: LIMITS.erasedVersionsMax,
        signal: how.signal,
      });
    return query().catch((thrown: unknown) => {
      if (consistency === 'QUORUM' || !['UNAVAILABLE', 'READ_TIMEOUT'].includes(toMendlogError(thrown).code))
        throw thrown;
      consistency = 'QUORUM';
      return query();
    });
  };
  let page = await pageAt(undefined);
  const { partitions } = page;
  for (const pattern of [patterns].flat())
    if (!partitions.some((name) => covers(pattern, name)))
      throw new MendlogError('NOT_FOUND', `there is no partition ${pattern}`);
  // After a timeout, a write to a serial partition may be decided, and invisible until its owner is asked.
  const serial = partitions.filter(isSerialPartition);
  for (const partition of serial)
    await pool.read(partition, ({ call }) => call.batches.head.query({ partition }), how.signal);
  if (serial.length > 0) page = await pageAt(undefined);
  const warnings = [...(page.warnings ?? [])];
  if (page.rows.length === 0 && page.next === undefined) {
    if (!how.dryRun)
      await expectNothingMissed({ pool, searches }, patterns, filter, { ...page, signal: how.signal });
    warnings.push(noMatchWarning(filter));
  } else if (!how.dryRun && warnings.length > 0) {
    const doubts = await warningsOf(searches, patterns, filter, how.signal);
    if (doubts.length > 0) throw refusal(doubts, 'erase by version');
  }
  const keys: ErasedMatches['keys'][number][] = [];
  for (let [erased, isComplete] = [0, true]; ;) {
    // Search for the next page while this one is erased. If the erasure fails first, the search's error is irrelevant.
    const next = page.next === undefined ? undefined : pageAt(page.next);
    next?.catch(() => {});
    const byPartition = groupValues(page.rows, (row) => [row._partition, row._version]);
    for (const [partition, versions] of byPartition) {
      const result = await eraseVersions(pool, partition, versions, how);
      erased += result.erased.length;
      isComplete &&= result.isComplete;
      keys.push(...result.keys.slice(0, KEYS_MAX - keys.length).map((key) => ({ partition, key })));
      onProgress?.(erased);
    }
    if (next === undefined) {
      if (!how.dryRun) expectNoKeys(erased, keys);
      return { erased, keys, isComplete: isComplete && consistency === 'ALL', partitions, warnings };
    }
    page = await next;
  }
}
