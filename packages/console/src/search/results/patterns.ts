/** Finds the patterns of a search, and which of them the preceding period lacks. */
import { type QueryRow, quote, quotedName } from '@mendlog/query';
import { counted, instant } from '../../format-numbers-and-times.ts';
import type { Scope } from '../address.ts';
import { hasDroppedGroups } from '../fields.ts';
import type { Search } from '../query.ts';
import type { Result, RunQuery } from '../use-query.ts';

const PATTERNS_MAX = 10_000;
const FILTER_PARTS_MAX = 200;

type Listed = Result & { readonly isComplete: boolean };

/**
 * Lists the log patterns of a search, and marks those that the preceding period of equal length lacks as new. Rows have
 * `new`, `count`, `_level`, `field`, `pattern` and `example`. New ones come first.
 */
export async function comparePatterns(
  { scope, selection, zone }: Search,
  { fields, nowMs }: { fields: readonly string[]; nowMs: number },
  run: RunQuery,
): Promise<Result & { readonly note: string }> {
  const list = async (period: Partial<Scope>): Promise<Listed> => {
    let all: Listed = { rows: [], partitions: [], tookMs: 0, isComplete: true };
    for (const field of fields) {
      const q = `${selection} | patterns ${PATTERNS_MAX} by (_level) from ${quote(field)}`;
      const result = await run({ ...scope, ...period, q });
      all = {
        ...result,
        rows: [...all.rows, ...result.rows.flatMap((row) => (row.pattern ? { ...row, field } : []))],
        warnings: [...new Set([all, result].flatMap(({ warnings = [] }) => warnings))],
        tookMs: all.tookMs + result.tookMs,
        isComplete: all.isComplete && result.rows.length < PATTERNS_MAX && !hasDroppedGroups(result),
      };
    }
    return all;
  };
  const { fromTime = 0, toTime = Math.max(fromTime, nowMs) } = scope;
  const current = await list({});
  const withNote = (note: string) => ({
    ...current,
    note: current.isComplete ? note : `Only the most frequent patterns are listed. ${note}`,
  });
  if (fromTime === 0)
    return withNote('To see which patterns are new, choose a time range or drag across the histogram.');

  const period = { fromTime: Math.max(0, fromTime - (toTime + 1 - fromTime)), toTime: fromTime - 1 };
  const earlier = await list(period);
  // Only a complete list proves that a pattern was absent.
  if (!earlier.isComplete)
    return withNote('The preceding period has too many patterns to tell which are new. Narrow the query.');

  const keyOf = ({ field, pattern }: QueryRow) => JSON.stringify([field, pattern]);
  const known = new Set(earlier.rows.map(keyOf));
  const added = current.rows.filter((row) => !known.has(keyOf(row))).map((row) => ({ ...row, new: 'new' }));
  const [start, end] = [period.fromTime, fromTime].map((ms) => instant(ms, zone).slice(0, -4));
  const emptiness = known.size === 0 ? ', which has no matching records' : '';
  return {
    ...withNote(`${counted(added.length, 'new pattern')}, compared with ${start} to ${end}${emptiness}.`),
    tookMs: current.tookMs + earlier.tookMs,
    rows: [...added, ...current.rows.filter((row) => known.has(keyOf(row)))],
  };
}

/**
 * Returns a filter for the records whose `field` matches a log pattern. A space in the pattern matches any white space.
 * Only the start of a long pattern is compared.
 */
export function patternFilter(field: string, pattern: string): string {
  const parts = pattern.match(/<\*>|./gsu) ?? [];
  const source = parts
    .slice(0, FILTER_PARTS_MAX)
    .map((part) =>
      part === '<*>' ? '\\S+' : part.replace(/[\\^$.*+?()[\]{}|/]/, '\\$&').replace(' ', '\\s+'),
    );
  return `${quotedName(field)}:/^\\s*${source.join('')}${parts.length > FILTER_PARTS_MAX ? '' : '\\s*$'}/`;
}
