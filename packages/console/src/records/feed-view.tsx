/** A feed's rows, with notes on what the list leaves out. */
import { number } from '../format-numbers-and-times.ts';
import { Button } from '../parts/basics.tsx';
import type { Feed } from './feed.ts';
import { type RowOptions, Rows } from './rows.tsx';

interface FeedViewProps extends RowOptions {
  readonly feed: Feed;
  readonly isFollowing: boolean;
  readonly emptyText: string;
  readonly onPause: () => void;
  readonly onReload: () => void;
}

export function FeedView({ feed, isFollowing, emptyText, onPause, onReload, ...options }: FeedViewProps) {
  const { list, isLoading, isLive, gap, failure } = feed;
  const { records, hasOlder, hasNewer, late = [] } = list;
  const loadOlder = () => {
    if (isLoading) return;
    onPause();
    feed.loadOlder();
  };
  const status = [
    records.length === 0
      ? emptyText
      : hasOlder && !hasNewer && `Showing the newest ${number(records.length)}.`,
    isFollowing && (isLive ? 'New records appear as they arrive.' : 'Checking for new records regularly.'),
  ];
  return (
    <>
      <p class="hint" role="status">
        {isLoading ? 'Loading…' : failure === undefined && status.filter(Boolean).join(' ')}
      </p>
      {gap && (
        <p class="note" role="alert">
          Records {gap.from} to {gap.to} of {gap.partition} were trimmed before they could be shown.
        </p>
      )}
      {hasNewer && (
        <p class="note buttons">
          Newer records were unloaded to save memory.
          <Button label="Back to the newest" onClick={onReload} />
        </p>
      )}
      {late.length > 0 && (
        <section class="note" aria-label="Late records">
          These arrived last, but are dated before the end of the list:
          <Rows records={late} {...options} />
        </section>
      )}
      <Rows records={records} {...options} />
      {hasOlder && (
        // Not `disabled`, which would take the keyboard focus away.
        <Button label="Load older ones" kind="plain older" aria-disabled={isLoading} onClick={loadOlder} />
      )}
    </>
  );
}
