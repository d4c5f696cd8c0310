/** Aligns rows that arrive in batches. Columns only widen, and the last one is never cut. */

import { safeText } from '../terminal/terminal-text.js';

const WIDTH_MIN = 40;

export function textOf(cell: unknown): string {
  return typeof cell === 'object' && cell !== null ? JSON.stringify(cell) : String(cell ?? '');
}

export class RowTable {
  readonly #widthMax: number;
  readonly #widths: number[] = [];
  readonly #isNumber: boolean[] = [];

  constructor(terminalWidth = 0) {
    this.#widthMax = Math.max(WIDTH_MIN, Math.floor(terminalWidth * 0.6));
  }

  lines(rows: readonly (readonly unknown[])[]): string[] {
    const texts = rows.map((row) => row.map((cell, i) => this.#measured(cell, i, i === row.length - 1)));
    const padded = (text: string, i: number): string =>
      text[this.#isNumber[i] ? 'padStart' : 'padEnd'](this.#widths[i] ?? 0);
    return texts.map((row) => row.map(padded).join('  ').trimEnd());
  }

  #measured(cell: unknown, column: number, isLast: boolean): string {
    const isNumber = typeof cell === 'number';
    const text = isNumber
      ? String(Math.abs(cell) < 1 ? Number(cell.toPrecision(4)) : Number(cell.toFixed(3)))
      : safeText(textOf(cell));
    this.#isNumber[column] ||= isNumber;
    this.#widths[column] = Math.min(this.#widthMax, Math.max(this.#widths[column] ?? 0, text.length));
    return isLast || text.length <= this.#widthMax ? text : `${text.slice(0, this.#widthMax - 1)}…`;
  }
}
