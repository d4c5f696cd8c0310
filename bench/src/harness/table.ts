/**
 * The table printer of all suites: Markdown, aligned so that it also reads well in a terminal.
 *
 * A row states how many samples stand behind it. Without any, the table says so instead of printing zeros.
 */
import type { Spread } from './statistics.ts';

export const NOTHING_MEASURED = 'nothing measured';

/** Undefined means "does not apply". A number that is not finite was not measured. */
export type Cell = Spread | number | string | undefined;

/** Each record maps column headings to cells. */
export interface Row {
  readonly labels: Readonly<Record<string, Cell>>;
  /** The completed calls, rounds or records that the figures come from. */
  readonly samples: number;
  readonly figures: Readonly<Record<string, Cell>>;
  /** Cells that hold even if nothing was measured, such as a count of errors. */
  readonly notes?: Readonly<Record<string, Cell>>;
}

export function printTable(title: string, rows: readonly Row[]): void {
  console.log(`\n${title}\n\n${formatTable(rows)}`);
}

export function formatTable(rows: readonly Row[]): string {
  if (rows.length === 0) return NOTHING_MEASURED;
  const headings = (part: 'labels' | 'figures' | 'notes'): string[] => [
    ...new Set(rows.flatMap((row) => Object.keys(row[part] ?? {}))),
  ];
  const [labels, figures, notes] = [headings('labels'), headings('figures'), headings('notes')];
  const head = [...labels, ...figures, ...notes];
  const body = rows.map((row) => [
    ...labels.map((heading) => formatCell(row.labels[heading])),
    ...figures.map((heading, i) => {
      if (row.samples > 0) return formatCell(row.figures[heading]);
      return i === 0 ? NOTHING_MEASURED : '-';
    }),
    ...notes.map((heading) => formatCell(row.notes?.[heading])),
  ]);
  const widths = head.map((_, i) => Math.max(3, ...[head, ...body].map((cells) => cells[i]?.length ?? 0)));
  return [head, widths.map((width) => '-'.repeat(width)), ...body]
    .map((cells) => `| ${cells.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(' | ')} |`)
    .join('\n');
}

/** Whole numbers are exact. Others have three significant digits. */
export function formatCell(cell: Cell): string {
  if (cell === undefined) return '-';
  if (typeof cell === 'string') return cell;
  if (typeof cell === 'number') {
    if (!Number.isFinite(cell)) return NOTHING_MEASURED;
    return Number.isInteger(cell) ? cell.toLocaleString('en-US') : rounded(cell);
  }
  const { median, lowest, highest } = cell;
  if (!Number.isFinite(median)) return NOTHING_MEASURED;
  return lowest === highest ? rounded(median) : `${rounded(median)} (${rounded(lowest)}–${rounded(highest)})`;
}

export function rounded(value: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 3 });
}

/** A cell with a fixed number of decimals. */
export function fixed(value: number, decimals: number): Cell {
  return Number.isFinite(value) ? value.toFixed(decimals) : value;
}
