/** Finds the patterns of a search, and which of them the preceding period lacks. */
import { quote, quotedName } from '@mendlog/core';
import { counted, instant, number } from '../../words.ts';
import { hasDroppedGroups } from '../fields.ts';
import type { Search } from '../query.ts';
import type { Result, RunQuery } from '../use-query.ts';

const PATTERNS_MAX = 10_000;
const FILTER_PARTS_MAX = 200;

/** Rows have `new`, `count`, `_level`, `pattern` and `example`. New ones come first. */
export async function comparePatterns(
  { scope, selection }: Search,
  { field, nowMs }: { field: string; nowMs: number },
  run: RunQuery,
): Promise<Result & { readonly note: string }> {
  const { fromTime = 0, toTime = Math.max(fromTime, nowMs) } = scope;
  const from = `from ${quote(field)}`;
  const current = await run({ ...scope, q: `${selection} | patterns ${PATTERNS_MAX} by (_level) ${from}` });
  const rows = current.rows.filter(({ pattern }) => pattern !== undefined);
  const cut =
    current.rows.length < PATTERNS_MAX ? '' : `These are the ${number(PATTERNS_MAX)} most frequent. `;
  if (fromTime === 0)
    return {
      ...current,
      rows,
      note: `${cut}To see which patterns are new, choose a time range or drag across the histogram.`,
    };

  const period = { fromTime: Math.max(0, fromTime - (toTime + 1 - fromTime)), toTime: fromTime - 1 };
  const earlier = await run({
    ...scope,
    ...period,
    q: `${selection} | patterns ${PATTERNS_MAX} ${from} | fields pattern`,
  });
  const tookMs = current.tookMs + earlier.tookMs;
  // Only a complete list proves that a pattern was absent.
  if (earlier.rows.length === PATTERNS_MAX || hasDroppedGroups(earlier))
    return {
      ...current,
      rows,
      tookMs,
      note: `${cut}The preceding period has too many patterns to tell which are new. Narrow the query.`,
    };

  const known = new Set(earlier.rows.map(({ pattern }) => pattern));
  const added = rows.filter(({ pattern }) => !known.has(pattern)).map((row) => ({ ...row, new: 'new' }));
  const [start, end] = [period.fromTime, fromTime].map((ms) => instant(ms).slice(0, -4));
  return {
    ...current,
    tookMs,
    rows: [...added, ...rows.filter(({ pattern }) => known.has(pattern))],
    note: `${cut}${counted(added.length, 'new pattern')}, compared with ${start} to ${end}${known.size === 0 ? ', which has no matching records' : ''}.`,
  };
}

/** A pattern has one space for any white space. Of a long one, only the start is compared. */
export function patternFilter(field: string, pattern: string): string {
  const parts = pattern.match(/<\*>|./gsu) ?? [];
  const source = parts
    .slice(0, FILTER_PARTS_MAX)
    .map((part) =>
      part === '<*>' ? '\\S+' : part.replace(/[\\^$.*+?()[\]{}|/]/, '\\$&').replace(' ', '\\s+'),
    );
  return `${quotedName(field)}:/^\\s*${source.join('')}${parts.length > FILTER_PARTS_MAX ? '' : '\\s*$'}/`;
}
