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
import {
  describeFilter,
  fieldUse,
  parsePipeline,
  type QueryResult,
  quote,
  subqueriesIn,
} from '@mendlog/query';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import type { Searches } from '../reads/search.ts';
import { callForErasure, ERASE_TIMEOUT_MS, Leftovers } from './erase-leftovers.ts';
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
   * The partitions that were not named, but have some of the same records after an import or restore. Only a dry run
   * resolves with any, as with `keys`.
   */
  readonly copies: readonly string[];
  /**
   * Whether all matches were erased. False if `keys` or `copies` is not empty, or if a replica did not respond and may
   * hold further matches or copies.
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
/** With this many partitions that have matches, the warnings of all partitions count. */
const MATCHING_PARTITIONS_MAX = 100;

/** Erases records and their dead letters. Rejects with CONFLICT if keys or other copies are left. */
export async function eraseWithCopies(
  pool: NodePool,
  partition: string,
  given: readonly string[],
  options: EraseOptions,
): Promise<Erasure> {
  checkNames('erase', options, ERASE_NAMES);
  if (!Array.isArray(given) || given.length > LIMITS.erasedVersionsMax)
    throw new MendlogError(
      'BAD_REQUEST',
      `erase takes an array of up to ${LIMITS.erasedVersionsMax} versions`,
    );
  const versions = [...given];
  if (options.dryRun || versions.length === 0) return await eraseVersions(pool, partition, versions, options);
  const [left, records] = [new Leftovers(pool, [partition], options), new Map([[partition, versions]])];
  await left.removeCopies(records);
  const result = await eraseVersions(pool, partition, versions, options);
  for (const key of result.keys) left.addKey(partition, key);
  // A consumer may have written a dead letter meanwhile.
  await left.removeCopies(records);
  left.expectNone(result.erased.length);
  return { ...result, isComplete: result.isComplete && left.isComplete };
}

/** Erases up to 1,000 records, and does not look for copies. */
export async function eraseVersions(
  pool: NodePool,
  partitionId: string,
  versions: string[],
  options: EraseOptions,
): Promise<Erasure> {
  const { signal, onReceipt } = options;
  const send = (dryRun: boolean | undefined): Promise<Erasure> =>
    untilAborted(signal, () =>
      pool.request(partitionId, ({ call }) =>
        call.erasure.erase.mutate({ partitionId, versions, dryRun }, { signal, timeoutMs: ERASE_TIMEOUT_MS }),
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

/** Throws BAD_REQUEST for a filter that has pipes or a subquery, or is empty and so would match every record. */
export function checkEraseFilter(text: string): void {
  const { filter, pipes } = parsePipeline(typeof text === 'string' ? text : '');
  if (pipes.length > 0) throw new MendlogError('BAD_REQUEST', 'erase takes a filter without pipes');
  if (subqueriesIn({ filter, pipes }).length > 0)
    throw new MendlogError(
      'BAD_REQUEST',
      'erase takes no subquery; list its values, as in user:in(ann, bob)',
    );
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
 * it removes a field. So a filter is excused if records were erased by the same fields, unless its text may be left.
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
  const [literal, simple] = [literalFilterOf(filter), substringFilterOf(filter)];
  const remedy = 'run mendlog wipe if the records are already erased';
  if (literal !== undefined && (await occurs(literal))) throw refusal([noMatchWarning(filter)], remedy);
  const warnings = all === undefined ? [] : await warningsOf(searches, patterns, filter, signal);
  if (warnings.length === 0) return;
  // After a mistake, any occurrence of the text counts. Otherwise, only the whole value of another field does.
  const left = simple && (mistakes === undefined ? `*${quote(JSON.stringify(simple.text))}*` : simple.wider);
  const fields = fieldsOf(filter);
  if (left === undefined ? mistakes === undefined : !(await occurs(left)))
    for (const partitionId of partitions)
      if (
        await callForErasure(pool, signal, (call) =>
          call.erasedFields.has.query({ partitionId, fields }, { signal }),
        )
      )
        return;
  throw refusal(warnings, remedy);
}

/** If a filter searches for a single text or field value, returns a wider filter that finds it anywhere in a record. */
export function substringFilterOf(
  text: string,
): { text: string; wider: string; isPlainText: boolean } | undefined {
  const { filter } = parsePipeline(text);
  if (filter.kind === 'text')
    return { text: filter.text, wider: `*${quote(filter.text)}*`, isPlainText: filter.field === undefined };
  if (filter.kind !== 'compare' || filter.operator !== '=') return undefined;
  return { text: filter.value, wider: `*${quote(filter.value)}*`, isPlainText: false };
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

function fieldsOf(filter: string): readonly string[] {
  return fieldUse(parsePipeline(filter)).read;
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
  const [left, noted, fields] = [new Leftovers(pool, partitions, how), new Set<string>(), fieldsOf(filter)];
  let erased = 0;
  const erasePages = async (first: typeof page): Promise<void> => {
    for (let page: typeof first | undefined = first; page !== undefined;) {
      // Search for the next page while this one is erased. If the erasure fails first, the search's error is irrelevant.
      const next: Promise<typeof first> | undefined = page.next === undefined ? undefined : pageAt(page.next);
      next?.catch(() => {});
      const byPartition = groupValues(page.rows, (row) => [row._partition, row._version]);
      if (byPartition.size > 0) await left.removeCopies(byPartition);
      for (const [partitionId, versions] of byPartition) {
        if (!how.dryRun && !noted.has(partitionId))
          await callForErasure(pool, how.signal, (call) =>
            call.erasedFields.add.mutate({ partitionId, fields }),
          );
        noted.add(partitionId);
        const result = await eraseVersions(pool, partitionId, versions, how);
        erased += result.erased.length;
        left.isComplete &&= result.isComplete || result.keys.length > 0;
        for (const key of result.keys) left.addKey(partitionId, key);
        onProgress?.(erased);
      }
      page = await next;
    }
  };
  await erasePages(page);
  // Keys of an earlier page may have been dead letters of the records of a later one.
  if (!how.dryRun && page.next !== undefined && left.keys.length > 0) {
    left.forgetKeys();
    await erasePages(await pageAt(undefined));
  }
  await left.removeCopies(new Map(), filter);
  if (!how.dryRun) left.expectNone(erased);
  const { keys, copies } = left;
  const isComplete = left.isComplete && consistency === 'ALL' && keys.length + copies.length === 0;
  return { erased, keys, copies, isComplete, partitions, warnings };
}
