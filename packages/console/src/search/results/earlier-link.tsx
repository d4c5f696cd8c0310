/**
 * Shows the original result of a link from an earlier release, if its record count differs from the current result's.
 * Such links ran `search`, which unlike `query` detects no log formats.
 */
import { useMemo, useState } from 'preact/hooks';
import { searchApi } from '../../api.ts';
import { counted } from '../../format-numbers-and-times.ts';
import { Card, FailureNote } from '../../parts/basics.tsx';
import { useFeed } from '../../records/feed.ts';
import { FeedView } from '../../records/feed-view.tsx';
import { searchSource } from '../../records/sources.ts';
import type { Search } from '../query.ts';
import { type RunQuery, useQuery } from '../use-query.ts';

export function EarlierLink({ search, filter: q }: { search: Search; filter: string }) {
  const { scope, text, terms } = search;
  const differingTotal = async (run: RunQuery, signal: AbortSignal) => {
    const count = async () => (await searchApi.count.query({ ...scope, q }, { signal })).total;
    const before = await count();
    const detected = Number((await run({ ...scope, q: `${text} | stats count() as total` })).rows[0]?.total);
    // A total between two counts differs only because records were written or trimmed meanwhile.
    const after = detected === before ? before : await count();
    return detected < Math.min(before, after) || detected > Math.max(before, after) ? after : 0;
  };
  const { value: total } = useQuery(differingTotal, [search]);
  const [epoch, setEpoch] = useState(0);
  const source = useMemo(() => (total ? searchSource(scope, q) : undefined), [total, epoch]);
  const feed = useFeed(source, false);
  if (!total) return null;
  return (
    <Card title={`This link's original result: ${counted(total, 'record')}`}>
      <p class="hint">
        The link was made for a search that reads times and fields only from JSON. The result further down
        detects them in other formats too, and therefore differs.
      </p>
      <FailureNote failure={feed.failure} />
      <div class="around">
        <FeedView
          feed={feed}
          terms={terms}
          isFollowing={false}
          emptyText=""
          onPause={() => {}}
          onReload={() => setEpoch(epoch + 1)}
        />
      </div>
    </Card>
  );
}
