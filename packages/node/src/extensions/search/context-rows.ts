/**
 * Implements the `stream_context` pipe, which adds to each match the records that were written to its partition just
 * before and after it.
 *
 * Consecutive records form a group, in write order. The group with the newest match comes first. A record appears only
 * once, even across pages: a page detects nearby matches that earlier pages returned, and omits the lines around them.
 */

import {
  chunksOf,
  compareVersions,
  formatVersion,
  frameVersion,
  LIMITS,
  MendlogError,
  packItems,
  type Version,
} from '@mendlog/core';
import { type CompiledPlan, type ContextPipe, compareHits, type Hit, type QueryRow } from '@mendlog/query';
import { LineSources } from './line-sources.ts';
import type { QueryScope } from './query-scope.ts';

interface ContextPage {
  readonly compiled: CompiledPlan;
  readonly context: ContextPipe;
  readonly hits: readonly Hit[];
  /** The last match that earlier pages returned. `returned` is the number of matches in those pages. */
  readonly after: Omit<Hit, 'frame'> | undefined;
  readonly returned: number;
}

type SourcedPage = ContextPage & { readonly sources: LineSources };

interface Line {
  readonly partition: string;
  readonly frame: Uint8Array;
  readonly version: Version;
  /** The version of the record before this line. */
  readonly previous: Version | undefined;
  readonly isMatch: boolean;
}

/**
 * A line of the result. `rank` is the position, from 1, of the match that added it. `rows` is empty if a filter after
 * `stream_context` has removed the line.
 */
type ShownLine = Omit<Line, 'frame'> & { readonly rank: number; readonly rows: readonly QueryRow[] };

const CONCURRENT_MATCHES = 16;
/** The size limit of the rows around one match, which cannot be split across pages. */
const MATCH_BYTES_MAX = 6 * 1024 * 1024;

/** Resolves to the rows for as many of the first hits as fit in a page. Throws TOO_LARGE. */
export async function contextRows(
  scope: QueryScope,
  page: ContextPage,
): Promise<{ rows: QueryRow[]; used: number; warnings: string[] }> {
  const sources = new LineSources(scope, page.context.by);
  const shown = new Map<string, ShownLine>();
  let [used, bytes] = [0, 0];
  for await (const around of linesOfHits(scope, { ...page, sources })) {
    const added: ShownLine[] = [];
    for (const { frame, ...line } of around.filter((one) => !shown.has(keyOf(one)))) {
      await scope.pace();
      const own = page.compiled.rows(
        packItems(scope.shownName(line.partition), [frame]),
        scope.readingOf(line.partition),
      );
      bytes += own.bytes;
      added.push({ ...line, rows: own.rows, rank: page.returned + used + 1 });
    }
    if (
      used > 0 &&
      (bytes > LIMITS.searchPageBytesMax || shown.size + added.length > LIMITS.searchPageRecordsMax)
    )
      break;
    if (bytes > MATCH_BYTES_MAX) throw tooLarge();
    for (const line of added) shown.set(keyOf(line), line);
    used++;
  }
  return { rows: inGroups([...shown.values()]), used, warnings: [...sources.warnings] };
}

function keyOf({ partition, version }: Pick<Line, 'partition' | 'version'>): string {
  return `${partition} ${formatVersion(version)}`;
}

async function* linesOfHits(scope: QueryScope, page: SourcedPage): AsyncGenerator<Line[]> {
  for (const hits of chunksOf(page.hits, CONCURRENT_MATCHES))
    yield* await Promise.all(hits.map((hit) => linesAround(scope, page, hit)));
}

async function linesAround(scope: QueryScope, { sources, ...page }: SourcedPage, hit: Hit): Promise<Line[]> {
  const select = sources.selectorFor(hit);
  const { before, after } = page.context;
  const { partition } = hit;
  const side = async (needed: number, descending: boolean): Promise<Uint8Array[]> => {
    // Read one extra preceding record, to detect whether this group is adjacent to another.
    const count = (page.after === undefined ? needed : before + after) + Number(descending);
    const { frames, isCut } = await scope.neighbours({
      partition,
      version: hit.version,
      count,
      descending,
      select,
    });
    if (!isCut || frames.length >= needed) return frames;
    if (select === undefined) throw tooLarge();
    sources.warnings.add(
      'some lines around a match are left out, because they are more than 2 MiB away from it',
    );
    return frames;
  };
  const [earlier, later] = await Promise.all([side(before, true), side(after, false)]);
  const frames = [...earlier.reverse(), hit.frame, ...later];
  const { positions, timesMs, nanos } = page.compiled
    .on(scope.shownName(partition), scope.readingOf(partition))
    .match(packItems(partition, frames), { window: scope.window });
  const [versions, matches] = [frames.map(frameVersion), new Set(positions)];
  const lines = frames.map((frame, at): Line => {
    const [version, previous] = [frameVersion(frame), versions[at - 1]];
    return { partition, frame, version, previous, isMatch: matches.has(at) };
  });
  const isWanted = frames.map(() => false);
  const markAround = (at: number, value: boolean) =>
    isWanted.fill(value, Math.max(0, at - before), at + after + 1);
  markAround(earlier.length, true);
  for (const [i, at] of positions.entries()) {
    const position = { ...(lines[at] ?? hit), eventTimeMs: timesMs[i] ?? 0, nanos: nanos[i] };
    if (page.after !== undefined && compareHits(position, page.after) <= 0) markAround(at, false);
  }
  const wanted = lines.filter((_, at) => isWanted[at]);
  sources.check(partition, wanted);
  return wanted;
}

function inGroups(lines: ShownLine[]): QueryRow[] {
  const groupOf = new Map<string, { rank: number; readonly lines: ShownLine[] }>();
  for (const line of lines.sort((a, b) => compareVersions(a.version, b.version))) {
    const { partition, previous, rank } = line;
    const group = (previous && groupOf.get(keyOf({ partition, version: previous }))) ?? { rank, lines: [] };
    group.rank = Math.min(group.rank, rank);
    group.lines.push(line);
    groupOf.set(keyOf(line), group);
  }
  return [...new Set(groupOf.values())]
    .sort((a, b) => a.rank - b.rank)
    .flatMap(({ rank, lines }) =>
      lines.flatMap(({ rows, isMatch }) => rows.map((row) => ({ ...row, _match: isMatch, _group: rank }))),
    );
}

function tooLarge(): MendlogError {
  return new MendlogError('TOO_LARGE', 'the lines around a match are too large; ask for fewer of them');
}
