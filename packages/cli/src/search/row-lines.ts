/** Prints the rows of a query: as a table on a terminal, tab-separated in a pipe, or as JSON, CSV or the records' text. */

import { deflateSync, inflateSync } from 'node:zlib';
import { MendlogError } from '@mendlog/core';
import { coversField, type QueryRow, SPREADSHEET_CSV } from '@mendlog/query';
import { stringify } from 'csv-stringify/sync';
import { OutputLines } from '../terminal/output-lines.ts';
import { warn } from '../terminal/standard-error.ts';
import { type Cell, Table, tabSeparated } from '../terminal/table.ts';
import { safeJson, safeText } from '../terminal/terminal-text.ts';

export interface RowFormat {
  readonly json?: boolean;
  readonly csv?: boolean;
  readonly raw?: boolean;
}

interface Layout extends RowFormat {
  /** The field names and patterns that the query selects, or undefined if it returns all fields. */
  readonly columns: readonly string[] | undefined;
  /** Fields that the query's pipes add. If `columns` is undefined, they are shown beside the default columns. */
  readonly extracted: readonly string[];
  readonly removed: readonly string[];
  /** The rows come from `stream_context`. */
  readonly hasContext: boolean;
}

const COLUMNS_MAX = 1000;
/** A cell is cut at this share of the terminal's width, but not below the minimum. */
const CELL_WIDTH_SHARE = 0.6;
const CELL_WIDTH_MIN = 40;

export class RowLines {
  readonly #layout: Layout;
  readonly #lines: OutputLines;
  readonly #table = new Table(
    Math.max(CELL_WIDTH_MIN, Math.floor((process.stdout.columns ?? 0) * CELL_WIDTH_SHARE)),
  );
  /** The output columns, which are chosen before the first line is printed and then stay fixed. */
  #columns: string[] | undefined;
  #hasHeader = false;
  #hasWarned = false;
  #group: unknown;

  constructor(layout: Layout, signal: AbortSignal) {
    this.#layout = layout;
    this.#lines = new OutputLines(signal);
  }

  async print(rows: readonly QueryRow[]): Promise<void> {
    const { hasContext, json, csv } = this.#layout;
    const lines = this.#linesOf(rows);
    for (const line of hasContext && !json && !csv ? this.#separated(lines, rows) : lines)
      await this.#lines.add(line);
  }

  /** Reads all rows before it prints any, so that every field has a column. Throws TOO_LARGE if they are too many. */
  async printWhole(batches: AsyncIterable<readonly QueryRow[]>): Promise<void> {
    const [names, held] = [new Set<string>(), [] as Buffer[]];
    for await (const rows of batches) {
      for (const name of rows.flatMap(Object.keys)) names.add(name);
      if (this.#wanted([...names]).length > COLUMNS_MAX)
        throw new MendlogError(
          'TOO_LARGE',
          `the rows have more than ${COLUMNS_MAX} fields; name some with | fields, or use --json`,
        );
      // A copy, because the result may be a small part of a large buffer.
      held.push(Buffer.from(deflateSync(JSON.stringify(rows), { level: 1 })));
    }
    this.#columns = this.#wanted([...names]);
    for (const rows of held) await this.print(JSON.parse(inflateSync(rows).toString()));
  }

  async end(): Promise<void> {
    await this.#lines.end();
  }

  /** Puts `--` between groups, as grep does. The lines may start with a header. */
  #separated(lines: readonly string[], rows: readonly QueryRow[]): string[] {
    return lines.flatMap((line, i) => {
      const previous = this.#group;
      this.#group = rows[i - (lines.length - rows.length)]?._group;
      return previous === undefined || previous === this.#group ? line : ['--', line];
    });
  }

  #linesOf(rows: readonly QueryRow[]): string[] {
    const { json, raw, csv } = this.#layout;
    const { isTTY } = process.stdout;
    const shown = (text: string): string => (isTTY ? text.split('\n').map(safeText).join('\n') : text);
    if (json) return rows.map((row) => safeJson(JSON.stringify(row)));
    if (raw) return rows.map((row) => shown(textOf(row._raw)));
    const columns = this.#columnsFor(rows);
    const cells = (isTTY && !csv ? rows.map(withTimeMarked) : rows).map((row) =>
      columns.map((name) => (Object.hasOwn(row, name) ? row[name] : undefined)),
    );
    const headed = this.#hasHeader ? cells : [columns, ...cells];
    this.#hasHeader = true;
    if (csv) return headed.map((row) => shown(stringify([row], { ...SPREADSHEET_CSV, eof: false })));
    return isTTY
      ? this.#table.lines(headed.map((row) => row.map(roundedCell)))
      : cells.map((row) => tabSeparated(row.map(textOf)));
  }

  /** The columns for rows with these fields. */
  #wanted(names: readonly string[]): string[] {
    const {
      csv,
      extracted,
      removed,
      hasContext,
      columns = ['_time', '_level', '_partition', ...extracted, '_message', ...(csv ? ['*'] : [])],
    } = this.#layout;
    const marks = hasContext ? [...(csv ? ['_group'] : []), '_match'] : [];
    const wanted = [...marks, ...columns].flatMap((pattern) => {
      const found = names.filter((name) => coversField(pattern, name));
      return found.length > 0 || pattern.endsWith('*') || removed.includes(pattern) ? found : pattern;
    });
    return [...new Set(wanted)];
  }

  #columnsFor(rows: readonly QueryRow[]): string[] {
    const names = [...new Set(rows.flatMap(Object.keys))];
    const wanted = this.#wanted(names);
    this.#columns ??= wanted.slice(0, COLUMNS_MAX);
    const fixed = new Set(this.#columns);
    const omitted = wanted.find((name) => !fixed.has(name) && names.includes(name));
    if (omitted !== undefined && !this.#hasWarned)
      warn(`some fields, such as ${omitted}, have no column; name them with | fields, or use --json`);
    this.#hasWarned ||= omitted !== undefined;
    return this.#columns;
  }
}

function withTimeMarked(row: QueryRow): QueryRow {
  return row._time_fallback && row._time ? { ...row, _time: `${row._time} (written)` } : row;
}

function textOf(value: unknown): string {
  return typeof value === 'object' && value !== null ? JSON.stringify(value) : String(value ?? '');
}

function roundedCell(value: unknown): Cell {
  if (typeof value !== 'number') return textOf(value);
  return Number(Math.abs(value) < 1 ? value.toPrecision(4) : value.toFixed(3));
}
