/** The results of the comparison as Markdown, for the terminal and for docs/comparison.md. */
import { sum } from '../harness/statistics.ts';
import {
  type Cell,
  fixed,
  formatCell,
  formatTable,
  NOTHING_MEASURED,
  rounded,
  type Row as TableRow,
} from '../harness/table.ts';
import { type Figure, leadsOfOthers, spreadOfRounds } from './compare.ts';
import type { Load, Round, Row } from './results.ts';

const HEADINGS: Record<Figure, string> = { perSecond: 'writes a second', p50Ms: 'p50 ms', p99Ms: 'p99 ms' };

/** One table per load, with rows grouped by access path. */
export function loadTables(rows: readonly Row[]): string {
  const sorted = rows.toSorted((a, b) => a.accessPath.localeCompare(b.accessPath));
  return [...new Set(rows.map(({ load }) => nameOf(load)))]
    .map(
      (name) =>
        `### ${name}\n\n${formatTable(sorted.filter(({ load }) => nameOf(load) === name).map(tableRowOf))}`,
    )
    .join('\n\n');
}

/** One row per client: its rate at each concurrency, and its latency at each fixed rate. */
export function summaryTable(rows: readonly Row[]): string {
  const byClient = new Map<string, TableRow>();
  for (const row of rows.toSorted((a, b) => a.accessPath.localeCompare(b.accessPath))) {
    const { system, client, load } = row;
    const key = `${system} ${client}`;
    const before = byClient.get(key);
    const calls = formatCell(load.calls);
    const cell = (figure: keyof Round): Cell =>
      samplesOf(row) > 0 ? spreadOfRounds(row, figure) : NOTHING_MEASURED;
    const figures =
      load.kind === 'rate'
        ? { [`p50 ms at ${calls}/s`]: cell('p50Ms'), [`p99 ms at ${calls}/s`]: cell('p99Ms') }
        : { [`${calls} in flight`]: cell('perSecond') };
    byClient.set(key, {
      labels: { system, client },
      samples: (before?.samples ?? 0) + samplesOf(row),
      figures: { ...before?.figures, ...figures },
      notes: { errors: Number(before?.notes?.errors ?? 0) + sum(row.rounds.map(({ errors }) => errors)) },
    });
  }
  return formatTable([...byClient.values()]);
}

export function aheadTable(rows: readonly Row[]): string {
  const leads = leadsOfOthers(rows);
  if (leads.length === 0) return 'No other system was ahead in this run.';
  return formatTable(
    leads.map(({ other: { load, system, client, rounds }, figure, theirs, ours, isClear }) => ({
      labels: { load: nameOf(load), system, client, 'ahead in': HEADINGS[figure] },
      samples: rounds.length,
      figures: { 'that system': theirs, Mendlog: ours, ranges: isClear ? 'apart' : 'overlap' },
    })),
  );
}

export function progressLine(
  { system, client, load, rounds }: Row,
  { perSecond, p50Ms, p99Ms }: Round,
): string {
  const figures =
    perSecond > 0
      ? `${rounded(perSecond)} a second, ${rounded(p50Ms)} / ${rounded(p99Ms)} ms`
      : NOTHING_MEASURED;
  return `round ${rounds.length}, ${nameOf(load)}, ${system} (${client}): ${figures}`;
}

function nameOf({ kind, calls }: Load): string {
  return `${formatCell(calls)} ${kind === 'rate' ? 'offered a second' : 'outstanding'}`;
}

/** How many rounds had an acknowledged call. */
function samplesOf({ rounds }: Row): number {
  return rounds.filter(({ perSecond }) => perSecond > 0).length;
}

function tableRowOf(row: Row): TableRow {
  const { system, client, rounds } = row;
  return {
    labels: { system, client },
    samples: samplesOf(row),
    figures: {
      [HEADINGS.perSecond]: spreadOfRounds(row, 'perSecond'),
      [HEADINGS.p50Ms]: spreadOfRounds(row, 'p50Ms'),
      [HEADINGS.p99Ms]: spreadOfRounds(row, 'p99Ms'),
    },
    notes: {
      CPU: fixed(spreadOfRounds(row, 'cpu').median, 2),
      others: fixed(spreadOfRounds(row, 'othersCpu').highest, 2),
      errors: sum(rounds.map(({ errors }) => errors)),
    },
  };
}
