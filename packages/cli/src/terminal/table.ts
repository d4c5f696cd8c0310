/** Prints rows as a table on a terminal, tab-separated in a pipe, or as JSON Lines with `--json`. */

import { bytesInWords } from './format-numbers.ts';
import { safeJson, safeText } from './terminal-text.ts';

export type Cell = string | number;

/** Maps each column heading to a function that returns the cell. */
export type Columns<Row> = Readonly<Record<string, (row: Row) => Cell | undefined>>;

export function printRows<Row extends object>(
  rows: readonly Row[],
  columns: Columns<Row>,
  { json = false }: { readonly json?: boolean | undefined },
): void {
  const lines = json ? rows.map((row) => safeJson(JSON.stringify(row))) : linesOf(rows, columns);
  if (lines.length > 0) process.stdout.write(`${lines.join('\n')}\n`);
}

/** A size with its unit on a terminal, and in bytes in a pipe. */
export function sizeCell(bytes: number | undefined): Cell | undefined {
  return bytes !== undefined && process.stdout.isTTY ? bytesInWords(bytes) : bytes;
}

function linesOf<Row>(rows: readonly Row[], columns: Columns<Row>): string[] {
  const cells = rows.map((row) => Object.values(columns).map((cellOf) => cellOf(row) ?? ''));
  if (!process.stdout.isTTY) return cells.map(tabSeparated);
  const headings = Object.keys(columns).map((heading) => heading.toUpperCase());
  // A column with text or a gap among its numbers aligns as text.
  const isNumber = headings.map((_, i) => cells.every((row) => typeof row[i] === 'number'));
  const body = cells.map((row) => row.map((cell, i) => (isNumber[i] ? cell : String(cell))));
  return new Table().lines([headings, ...body]);
}

export function tabSeparated(row: readonly Cell[]): string {
  return row.map((cell) => safeText(String(cell))).join('\t');
}

/** Aligns rows, which may arrive in batches. Columns only widen, and those with a number align to the right. */
export class Table {
  readonly #widthMax: number;
  readonly #widths: number[] = [];
  readonly #isNumber: boolean[] = [];

  /** Cells longer than `widthMax` are cut, except in the last column. */
  constructor(widthMax = Number.POSITIVE_INFINITY) {
    this.#widthMax = widthMax;
  }

  lines(rows: readonly (readonly Cell[])[]): string[] {
    const texts = rows.map((row) => row.map((cell, i) => this.#measured(cell, i, i === row.length - 1)));
    const padded = (text: string, i: number): string =>
      text[this.#isNumber[i] ? 'padStart' : 'padEnd'](this.#widths[i] ?? 0);
    return texts.map((row) => row.map(padded).join('  ').trimEnd());
  }

  #measured(cell: Cell, column: number, isLast: boolean): string {
    const text = safeText(String(cell));
    this.#isNumber[column] ||= typeof cell === 'number';
    this.#widths[column] = Math.min(this.#widthMax, Math.max(this.#widths[column] ?? 0, text.length));
    return isLast || text.length <= this.#widthMax ? text : `${text.slice(0, this.#widthMax - 1)}…`;
  }
}

/** Prints a command's result: as JSON with `--json`, and otherwise as `text`. */
export function printResult(
  result: object,
  text: Cell,
  { json }: { readonly json?: boolean | undefined },
): void {
  process.stdout.write(`${json ? JSON.stringify(result) : text}\n`);
}
