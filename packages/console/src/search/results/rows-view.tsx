/** The result of the query itself: records, a table or a chart, with notes on what it leaves out. */
import { number } from '../../format-numbers-and-times.ts';
import { Button } from '../../parts/basics.tsx';
import { StatsChart } from '../charts/stats-chart.tsx';
import type { Search } from '../query.ts';
import { DownloadCsv } from './download.tsx';
import { LogTable } from './log-table.tsx';
import { ResultTable } from './result-table.tsx';
import { Summary } from './summary.tsx';
import type { Rows } from './use-rows.ts';

interface RowsViewProps {
  readonly search: Search;
  readonly rows: Rows;
  readonly columns: readonly string[];
  /** The name of the value to chart, which may be empty. Undefined for a table. */
  readonly charted: string | undefined;
  readonly isFollowing: boolean;
  readonly onFilter: (term: string) => void;
  readonly onColumn: (name: string) => void;
  readonly onChart: (name: string) => void;
  readonly onPause: () => void;
  readonly onReload: () => void;
}

export function RowsView({
  rows: loaded,
  charted,
  isFollowing,
  onChart,
  onPause,
  onReload,
  ...table
}: RowsViewProps) {
  const { search } = table;
  const { value: list, isLoading, loadOlder } = loaded;
  const { rows = [], partitions = [], next, hasNewer, isTruncated, isByArrival, isLive } = list ?? {};
  const { columns, pipes, isOldestFirst } = search;
  const notes = [
    rows.length === 0 &&
      (partitions.length === 0
        ? `No partition that you can read matches ${search.scope.partition}.`
        : 'No records match.'),
    next && !hasNewer && `Showing the ${isOldestFirst ? 'oldest' : 'newest'} ${number(rows.length)}.`,
    isTruncated && `Showing only the first ${number(rows.length)}. Narrow the search to see the others.`,
    isFollowing && (isLive ? 'The latest arrival is at the top.' : 'Repeating the search regularly.'),
    !isFollowing && isByArrival && 'Paused, in order of arrival.',
  ];
  const body = () => {
    if (columns === undefined) return <LogTable {...table} rows={rows} onOpen={onPause} />;
    const result = { search, columns, list: list ?? { rows } };
    if (charted === undefined) return <ResultTable {...result} />;
    return (
      <>
        <StatsChart pipes={pipes} rows={rows} span={list?.span} chosen={charted} onChoose={onChart} />
        <p class="buttons">
          <DownloadCsv {...result} />
        </p>
      </>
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
          {isOldestFirst ? 'Older' : 'Newer'} records were unloaded to save memory.
          <Button label={`Back to the ${isOldestFirst ? 'oldest' : 'newest'}`} onClick={onReload} />
        </p>
      )}
      {rows.length > 0 && body()}
      {next && (
        // Not `disabled`, which would take the keyboard focus away.
        <Button
          label={`Load ${isOldestFirst ? 'newer' : 'older'} ones`}
          kind="plain older"
          aria-disabled={isLoading}
          onClick={pauseAndLoad}
        />
      )}
    </>
  );
}
