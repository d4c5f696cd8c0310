/** Results as Markdown, aligned so that a terminal shows them as well. */
import { type Figure, leadsOfPeers, spreadOf } from './compare.js';
import type { Load, Round, Row } from './results.js';

const HEADINGS: Record<Figure, string> = { perSecond: 'writes a second', p50Ms: 'p50 ms', p99Ms: 'p99 ms' };

export function rounded(value: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 3 });
}

export function table(head: readonly string[], body: readonly (readonly string[])[]): string {
  const widths = head.map((_, i) => Math.max(...[head, ...body].map((cells) => cells[i]?.length ?? 0)));
  return [head, widths.map((width) => '-'.repeat(width)), ...body]
    .map((cells) => `| ${cells.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(' | ')} |`)
    .join('\n');
}

/** One table per load, with rows grouped by access path. */
export function loadTables(rows: readonly Row[]): string {
  const head = ['system', 'client', ...Object.values(HEADINGS), 'CPU', 'others', 'errors'];
  const byDoor = rows.toSorted((a, b) => a.door.localeCompare(b.door));
  return [...new Set(rows.map(({ load }) => nameOf(load)))]
    .map(
      (name) =>
        `### ${name}\n\n${table(head, byDoor.filter(({ load }) => nameOf(load) === name).map(cellsOf))}`,
    )
    .join('\n\n');
}

export function aheadTable(rows: readonly Row[]): string {
  const leads = leadsOfPeers(rows);
  if (leads.length === 0) return 'No peer was ahead in this run.';
  return table(
    ['load', 'peer', 'client', 'ahead in', 'the peer', 'Mendlog', 'spreads'],
    leads.map(({ peer, figure, theirs, ours, isClear }) => [
      nameOf(peer.load),
      peer.system,
      peer.client,
      HEADINGS[figure],
      rounded(theirs),
      rounded(ours),
      isClear ? 'apart' : 'overlap',
    ]),
  );
}

export function progressLine(
  { system, client, load, rounds }: Row,
  { perSecond, p50Ms, p99Ms }: Round,
): string {
  const figures = `${rounded(perSecond)} a second, ${rounded(p50Ms)} / ${rounded(p99Ms)} ms`;
  return `round ${rounds.length}, ${nameOf(load)}, ${system} (${client}): ${figures}`;
}

function nameOf({ kind, calls }: Load): string {
  return `${calls.toLocaleString('en-US')} ${kind === 'rate' ? 'offered a second' : 'outstanding'}`;
}

function cellsOf(row: Row): string[] {
  const withSpread = (figure: Figure) => {
    const { median, lowest, highest } = spreadOf(row, figure);
    return `${rounded(median)} (${rounded(lowest)}–${rounded(highest)})`;
  };
  return [
    row.system,
    row.client,
    withSpread('perSecond'),
    withSpread('p50Ms'),
    withSpread('p99Ms'),
    spreadOf(row, 'cpu').median.toFixed(2),
    spreadOf(row, 'othersCpu').highest.toFixed(2),
    String(row.rounds.reduce((sum, { errors }) => sum + errors, 0)),
  ];
}
