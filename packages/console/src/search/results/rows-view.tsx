/** The result of the query itself: records, a table or a chart, with notes on what it leaves out. */
import { useMemo } from 'preact/hooks';
import { number } from '../../format-numbers-and-times.ts';
import { columnsOf } from '../cells.ts';
import { StatsChart } from '../charts/stats-chart.tsx';
import type { Search } from '../query.ts';
import { LogTable } from './log-table.tsx';
import { ResultTable } from './result-table.tsx';
import { Summary } from './summary.tsx';
import type { Rows } from './use-rows.ts';

interface RowsViewProps {
  readonly search: Search;
  readonly rows: Rows;
  readonly columns: readonly string[];
  readonly isChart: boolean;
  readonly isFollowing: boolean;
  readonly onFilter: (term: string) => void;
  readonly onColumn: (name: string) => void;
  readonly onPause: () => void;
  readonly onReload: () => void;
}

export function RowsView({ rows: loaded, isChart, isFollowing, onPause, onReload, ...table }: RowsViewProps) {
  const { search } = table;
  const { value: list, isLoading, loadOlder } = loaded;
  const { rows = [], partitions = [], next, hasNewer, isTruncated } = list ?? {};
  const columns = useMemo(() => search.columns && columnsOf(search.columns, rows), [search, rows]);
  const notes = [
    partitions.length === 0
      ? `No partition that you can read matches ${search.scope.partition}.`
      : rows.length === 0 && 'No records match.',
    next && !hasNewer && `Showing the newest ${number(rows.length)}.`,
    isTruncated && `Showing only the first ${number(rows.length)}. Narrow the search to see the others.`,
    isFollowing && 'Checking for new records regularly.',
  ];
  const body = () => {
    if (columns === undefined) return <LogTable {...table} rows={rows} onOpen={onPause} />;
    return isChart ? (
      <StatsChart pipes={search.pipes} rows={rows} />
    ) : (
      <ResultTable rows={rows} columns={columns} />
    );
  };
  const pauseAndLoad = () => {
    onPause();
    loadOlder();
  };
  return (
    <>
      <Summary result={list} note={notes.filter(Boolean).join(' ')} />
      {hasNewer && (
        <p class="note buttons">
          Newer records were unloaded to save memory.
          <button type="button" class="plain" onClick={onReload}>
            Back to the newest
          </button>
        </p>
      )}
      {rows.length > 0 && body()}
      {next && (
        // Not `disabled`, which would take the keyboard focus away.
        <button type="button" class="plain older" aria-disabled={isLoading} onClick={pauseAndLoad}>
          Load older ones
        </button>
      )}
    </>
  );
}
