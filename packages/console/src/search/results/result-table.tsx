/** Rows with named columns, which can be sorted and saved as CSV. */
import type { QueryRow } from '@mendlog/query';
import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { counted } from '../../format-numbers-and-times.ts';
import { Button } from '../../parts/basics.tsx';
import { VirtualTable } from '../../parts/virtual-table.tsx';
import { excerpt } from '../../records/highlight.ts';
import { cellOf, columnsOf, type Order, sorted } from '../cells.ts';
import { Cell } from './cell.tsx';
import { DownloadCsv, type Table } from './download.tsx';

const COLUMNS_MAX = 100;

interface ResultTableProps extends Table {
  /** Replaces a cell, unless it returns undefined. */
  readonly renderCell?: (row: QueryRow, column: string) => ComponentChildren;
}

export function ResultTable({ renderCell, ...table }: ResultTableProps) {
  const given = table.list.rows;
  const all = useMemo(() => columnsOf(table.columns, given), [table.columns, given]);
  const columns = all.slice(0, COLUMNS_MAX);
  const [order, setOrder] = useState<Order>();
  const rows = useMemo(() => (order ? sorted(given, order) : given), [given, order]);
  const numeric = useMemo(
    () => columns.filter((name) => given.some((row) => typeof cellOf(row, name) === 'number')),
    [given],
  );
  const classOf = (column: string) => (numeric.includes(column) ? 'number' : undefined);
  const head = columns.map((column) => {
    const isSorted = order?.column === column;
    const isDescending = isSorted ? !order.isDescending : numeric.includes(column);
    return (
      <th
        class={classOf(column)}
        aria-sort={isSorted ? (order.isDescending ? 'descending' : 'ascending') : undefined}
      >
        <Button label={excerpt(column)} kind="sort" onClick={() => setOrder({ column, isDescending })} />
      </th>
    );
  });
  return (
    <>
      <p class="buttons hint">
        {counted(rows.length, 'row')}
        {all.length > COLUMNS_MAX && `, with the first ${COLUMNS_MAX} of ${counted(all.length, 'column')}`}
        <DownloadCsv {...table} order={order} />
      </p>
      <VirtualTable label="Result" kind="result" head={head} items={rows}>
        {(row) => (
          <tr>
            {columns.map((name) => (
              <td class={classOf(name)}>
                {renderCell?.(row, name) ?? <Cell name={name} value={cellOf(row, name)} />}
              </td>
            ))}
          </tr>
        )}
      </VirtualTable>
    </>
  );
}
