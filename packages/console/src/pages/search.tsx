/** The Search page: a query over partitions and time, its histogram and its records. */
import { useMemo, useState } from 'preact/hooks';
import { Card, FailureNote } from '../parts/basics.tsx';
import { usePermissions } from '../permissions.ts';
import { useFeed } from '../records/feed.ts';
import { FeedView } from '../records/feed-view.tsx';
import { searchSource } from '../records/sources.ts';
import { type Address, addressIn, hashOf, rangeFailure, searchOf } from '../search/address.ts';
import { Download } from '../search/download.tsx';
import { SearchForm } from '../search/form.tsx';
import { Histogram, useBuckets } from '../search/histogram.tsx';
import { checkQuery, withTerm } from '../search/query.ts';
import { QueryFailure } from '../search/query-box.tsx';
import { counted } from '../words.ts';

const EXAMPLES = [
  ['timeout', 'a whole word, in any case'],
  ['"card declined"', 'a phrase'],
  ['conn*', 'words that start with conn'],
  ['req.method:GET', 'a word in a JSON field'],
  ['host:=api-1', 'a field with exactly this value'],
  ['level:>=50', 'a comparison'],
  ['(a OR b) NOT c', 'operators; AND is implied'],
  ['/5\\d\\d/', 'a regular expression'],
];

export function SearchPage({ parameters }: { parameters: string }) {
  const may = usePermissions();
  const address = useMemo(() => addressIn(parameters), [parameters]);
  const { partition, q, from, to } = address;
  const [epoch, setEpoch] = useState(0);
  const reload = () => setEpoch(epoch + 1);
  const { terms, hint, invalid, search, source } = useMemo(() => {
    const { terms, hint, failure } = checkQuery(q);
    const given = searchOf(address, Date.now());
    const invalid = failure ?? rangeFailure(given);
    const search = invalid ? undefined : given;
    return { terms, hint, invalid, search, source: search && searchSource(search, may) };
  }, [partition, q, from, to, epoch]);
  const isFollowing = address.follow !== '' && to === '';
  const feed = useFeed(source, isFollowing);
  const { buckets, failure: countFailure } = useBuckets(search, isFollowing);
  const failure = invalid ?? feed.failure;

  const go = (change: Partial<Address>) => {
    const hash = hashOf({ ...address, ...change });
    if (hash === hashOf(address)) reload();
    else location.hash = hash;
  };
  // Following is not a step in the history.
  const follow = (isOn: boolean) =>
    location.replace(hashOf({ ...address, follow: isOn ? '1' : '', ...(isOn && { to: '' }) }));
  const iso = (ms: number) => new Date(ms).toISOString();
  const searched = buckets?.partitions.length;
  const emptyText =
    searched === 0
      ? `No partition that you can read matches ${partition}.`
      : `No records match${hint ? `: ${hint}` : ''}.`;
  return (
    <>
      <section class="card">
        <SearchForm address={address} failure={failure} onSubmit={go} />
        <QueryFailure query={q} failure={failure} />
        <details class="syntax">
          <summary class="hint">Query syntax</summary>
          <dl>
            {EXAMPLES.map(([example, meaning]) => (
              <div key={example}>
                <dt>{meaning}</dt>
                <dd class="value">{example}</dd>
              </div>
            ))}
          </dl>
        </details>
      </section>
      {search && (failure === undefined || feed.list.records.length > 0 || isFollowing) && (
        <Card
          title={
            buckets
              ? `${counted(buckets.total, 'record')}, ${counted(searched ?? 0, 'partition')} searched`
              : 'Records'
          }
          aside={
            <span class="buttons">
              <Download search={search} />
              <button
                type="button"
                class="plain"
                aria-pressed={isFollowing}
                onClick={() => follow(!isFollowing)}
              >
                Follow
              </button>
            </span>
          }
        >
          <FailureNote failure={failure ? undefined : countFailure} />
          {buckets?.total !== 0 && !countFailure && (
            <Histogram
              buckets={buckets}
              onZoom={(fromMs, toMs) => go({ from: iso(fromMs), to: iso(toMs), follow: '' })}
            />
          )}
          <FeedView
            feed={feed}
            isFollowing={isFollowing}
            emptyText={emptyText}
            terms={terms}
            showsPartition={/[*,]/.test(partition)}
            onFilter={(term) => go({ q: withTerm(q, term) })}
            onPause={() => follow(false)}
            onReload={reload}
          />
        </Card>
      )}
    </>
  );
}
