/** Prints rows as a table on a terminal, tab-separated in a pipe, or as JSON Lines with `--json`. */

import { bytesInWords } from './format-numbers.js';
import { safeJson, safeText } from './terminal-text.js';

/** Maps each column heading to a function that returns the cell. */
export type Columns<Row> = Readonly<Record<string, (row: Row) => string | number | undefined>>;

export function printRows<Row extends object>(
  rows: readonly Row[],
  columns: Columns<Row>,
  { json = false }: { readonly json?: boolean | undefined },
): void {
  const lines = json ? rows.map((row) => safeJson(JSON.stringify(row))) : linesOf(rows, columns);
  if (lines.length > 0) process.stdout.write(`${lines.join('\n')}\n`);
}

/** A size with its unit on a terminal, and in bytes in a pipe. */
export function sizeCell(bytes: number | undefined): string | number | undefined {
  return bytes !== undefined && process.stdout.isTTY ? bytesInWords(bytes) : bytes;
}

function linesOf<Row>(rows: readonly Row[], columns: Columns<Row>): string[] {
  const cells = rows.map((row) => Object.values(columns).map((cellOf) => cellOf(row) ?? ''));
  const texts = cells.map((row) => row.map((cell) => safeText(String(cell))));
  if (!process.stdout.isTTY) return texts.map((row) => row.join('\t'));
  const table = [Object.keys(columns).map((heading) => heading.toUpperCase()), ...texts];
  const widths = Object.keys(columns).map((_, i) => Math.max(...table.map((row) => row[i]?.length ?? 0)));
  const isNumber = widths.map((_, i) => cells.every((row) => typeof row[i] === 'number'));
  return table.map((row) =>
    row
      .map((text, i) => (isNumber[i] ? text.padStart(widths[i] ?? 0) : text.padEnd(widths[i] ?? 0)))
      .join('  ')
      .trimEnd(),
  );
}
