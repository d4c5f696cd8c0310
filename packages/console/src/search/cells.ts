/** Reads, orders and exports the values of a query's rows. */
import { coversField, type QueryRow, SPREADSHEET_CSV } from '@mendlog/query';
import { stringify } from 'csv-stringify/browser/esm/sync';

export const LEVELS: readonly string[] = ['fatal', 'error', 'warn', 'info', 'debug', 'trace'];

/**
 * Whether a field's name suggests an error message, such as `err` or `error.message`. Structured logs often have a
 * fixed message, and the cause in such a field.
 */
export function isErrorText(field: string): boolean {
  return /(?:^|\.)(?:err|error|exception)(?:[._]?(?:message|msg))?$/i.test(field);
}

/** Returns a row's value for a field. It ignores inherited properties, because a field may be named `constructor`. */
export function cellOf(row: QueryRow, name: string): unknown {
  return Object.hasOwn(row, name) ? row[name] : undefined;
}

export function textOf(cell: unknown): string {
  if (cell === undefined || cell === null) return '';
  return typeof cell === 'string' ? cell : JSON.stringify(cell);
}

/** Expands the patterns of a `fields` pipe to the names that the rows have. */
export function columnsOf(patterns: readonly string[], rows: readonly QueryRow[]): string[] {
  const names = [...new Set(rows.flatMap(Object.keys))];
  const columns = patterns.flatMap((pattern) => {
    const found = names.filter((name) => coversField(pattern, name));
    return found.length > 0 || pattern.endsWith('*') ? found : pattern;
  });
  return [...new Set(columns)];
}

export interface Order {
  readonly column: string;
  readonly isDescending: boolean;
}

/**
 * Sorts rows by one column. In ascending order missing values come first, then numbers, times and text, as in the
 * `sort` pipe.
 */
export function sorted(rows: readonly QueryRow[], { column, isDescending }: Order): QueryRow[] {
  const sign = isDescending ? -1 : 1;
  return rows
    .map((row) => ({ row, ...sortKey(cellOf(row, column)) }))
    .sort((a, b) => sign * (a.rank - b.rank || Number(a.value > b.value) - Number(a.value < b.value)))
    .map(({ row }) => row);
}

function sortKey(cell: unknown): { rank: number; value: number | bigint | string } {
  if (typeof cell === 'number') return { rank: 1, value: cell };
  const text = textOf(cell);
  if (/^-?\d{1,99}$/.test(text)) return { rank: 1, value: BigInt(text) };
  if (/^-?\d+\.\d+$/.test(text)) return { rank: 1, value: Number(text) };
  // Without the Z, a longer fraction of a second sorts after its prefix.
  if (/^\d{4}-[\d:.T-]+Z$/.test(text)) return { rank: 2, value: text.slice(0, -1) };
  return { rank: text === '' ? 0 : 3, value: text };
}

/** Formats rows as CSV. The leading byte order mark makes Excel read it as UTF-8. */
export function csvOf(columns: readonly string[], rows: readonly QueryRow[]): string {
  const cells = rows.map((row) => columns.map((name) => cellOf(row, name)));
  return `\ufeff${stringify([columns, ...cells], SPREADSHEET_CSV)}`;
}
