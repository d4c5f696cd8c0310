/** The Search page: a query over partitions and time, with its histogram, fields, rows and patterns. */
import { toMendlogError } from '@mendlog/core';
import { timeZoneNamed } from '@mendlog/query';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { type Failure, isUnconfirmed } from '../failure.ts';
import { counted } from '../format-numbers-and-times.ts';
import { Button, Card } from '../parts/basics.tsx';
import { FirstLog } from '../parts/first-log.tsx';
import { type Address, addressIn, hashOf, rangeFailure, scopeOf, toggled } from '../search/address.ts';
import { countBuckets } from '../search/charts/buckets.ts';
import { Histogram } from '../search/charts/histogram.tsx';
import { withDatesIn } from '../search/dates.ts';
import { fieldNames } from '../search/fields.ts';
import { Help } from '../search/form/help.tsx';
import { rememberQuery } from '../search/form/recent-queries.ts';
import { SearchForm } from '../search/form/search-form.tsx';
import { narrowed, parse, type Search } from '../search/query.ts';
import { QueryFailure } from '../search/query-failure.tsx';
import { DownloadRecords } from '../search/results/download.tsx';
import { PatternsView } from '../search/results/patterns-view.tsx';
import { RowsView } from '../search/results/rows-view.tsx';
import { useRows } from '../search/results/use-rows.ts';
import { otherPartitionsOf, SearchFailure } from '../search/search-failure.tsx';
import { Sidebar } from '../search/sidebar.tsx';
import { useQuery } from '../search/use-query.ts';
import { OWN_ZONE, ZoneProvider } from '../time-zone.ts';

/**
 * While following new records, the histogram is refreshed this often, and the fields and patterns every SUMMARIZE_MS.
 */
const RECOUNT_MS = 3000;
const SUMMARIZE_MS = 15_000;
const NO_QUORUM = ['UNAVAILABLE', 'READ_TIMEOUT'];

export function SearchPage({ parameters }: { parameters: string }) {
  const address = useMemo(() => addressIn(parameters), [parameters]);
  const { partition, query, from, to, zone, consistency, columns } = address;
  const [epoch, setEpoch] = useState(0);
  const reload = () => setEpoch(epoch + 1);
  const { search, invalid } = useMemo(
    () => searchAt(address),
    [partition, query, from, to, zone, consistency, epoch],
  );
  useEffect(() => search && rememberQuery(query), [search]);
  const isFollowing = address.follow !== '' && to === '';
  const everyMs = isFollowing ? SUMMARIZE_MS : undefined;

  const rows = useRows(search, isFollowing);
  const buckets = useQuery(
    search && ((run) => countBuckets(search, Date.now(), run)),
    [search],
    isFollowing ? RECOUNT_MS : undefined,
  );
  // Load the field names only after the rows and the histogram, so as not to slow those down.
  const isCounted = rows.value && (buckets.value ?? buckets.failure);
  const fields = useQuery(search && isCounted && ((run) => fieldNames(search, run)), [search], everyMs);
  const names = fields.value?.names ?? [];
  const failure = invalid ?? rows.failure;

  const go = (change: Partial<Address>) => {
    const hash = hashOf({ ...address, ...change });
    if (hash === hashOf(address)) reload();
    else location.hash = hash;
  };
  // A new query with pipes leaves the Patterns tab, which would hide its result.
  const submit = (draft: Address) =>
    go(
      draft.view === 'patterns' && draft.query !== query && searchAt(draft).search?.pipes.length
        ? { ...draft, view: '' }
        : draft,
    );
  // Replace the URL, so that toggling Follow adds no entry to the browser's history.
  const follow = (isOn: boolean) =>
    isOn !== isFollowing &&
    location.replace(hashOf({ ...address, follow: isOn ? '1' : '', ...(isOn && { to: '' }) }));
  const zoom = (fromMs: number, toMs: number) =>
    go({ from: new Date(fromMs).toISOString(), to: new Date(toMs).toISOString(), follow: '' });
  const onFilter = (term: string) => search && go({ query: narrowed(parse(query), term) });
  const onColumn = (name: string) => go({ columns: toggled(columns, name) });

  const views = viewsOf(search);
  const view = views.has(address.view) ? address.view : '';
  const title =
    buckets.value && rows.value
      ? `${counted(buckets.value.total, 'record')}, ${counted(rows.value.partitions.length, 'partition')} searched`
      : 'Records';
  return (
    <ZoneProvider value={search?.zone ?? OWN_ZONE}>
      <section class="card">
        <SearchForm address={address} shownFields={names} failure={failure} onSubmit={submit} />
        <QueryFailure query={query} failure={failure} />
        <ConsistencyNote address={address} failure={failure} />
        {zone !== OWN_ZONE && (
          <p class="note">
            {search && `Dates and times on this page are in ${zone}. `}
            <a href={hashOf({ ...address, zone: OWN_ZONE })}>Use {OWN_ZONE}</a>
          </p>
        )}
        <Help address={address} />
      </section>
      {rows.value?.partitions.length === 0 && <FirstLog onArrival={reload} />}
      {search && (failure === undefined || rows.value) && (
        <div class="results">
          <button
            type="button"
            class="skip"
            onClick={() => document.querySelector<HTMLElement>('.tabs [aria-current]')?.focus()}
          >
            Skip to the results
          </button>
          <Sidebar
            {...{ search, address, fields, everyMs, onFilter, onColumn }}
            total={buckets.value?.total ?? 0}
          />
          <Card
            title={title}
            aside={
              <span class="buttons">
                <DownloadRecords search={search} />
                <Button label="Follow" aria-pressed={isFollowing} onClick={() => follow(!isFollowing)} />
              </span>
            }
          >
            <SearchFailure failure={failure ? undefined : buckets.failure} />
            {view !== 'chart' && buckets.value?.total !== 0 && !buckets.failure && (
              <Histogram buckets={buckets.value} onZoom={zoom} onFilter={onFilter} />
            )}
            <nav class="tabs" aria-label="Views">
              {[...views].map(([id, label]) => (
                <a
                  key={id}
                  href={hashOf({ ...address, view: id, of: '' })}
                  aria-current={id === view || undefined}
                >
                  {label}
                </a>
              ))}
            </nav>
            {view === 'patterns' ? (
              <PatternsView
                {...{ search, address, everyMs }}
                fieldNames={(fields.value ?? fields.failure) && names}
                onField={(of) => go({ of })}
              />
            ) : (
              <RowsView
                {...{ search, rows, columns, isFollowing, onFilter, onColumn }}
                charted={view === 'chart' ? address.of : undefined}
                onChart={(of) => go({ of })}
                onPause={() => follow(false)}
                onReload={reload}
              />
            )}
          </Card>
        </div>
      )}
    </ZoneProvider>
  );
}

function searchAt(address: Address): { search?: Search; invalid?: Failure } {
  try {
    const zone = address.zone === OWN_ZONE ? OWN_ZONE : timeZoneNamed(address.zone).name;
    const search = { ...parse(withDatesIn(zone, address.query)), zone, scope: scopeOf(address, Date.now()) };
    const invalid = rangeFailure(search.scope);
    return invalid ? { invalid } : { search };
  } catch (thrown) {
    return { invalid: toMendlogError(thrown) };
  }
}

function viewsOf(search: Search | undefined): ReadonlyMap<string, string> {
  const views = new Map([['', search?.columns ? 'Table' : 'Logs']]);
  if (search?.pipes.some(({ kind }) => kind === 'stats')) views.set('chart', 'Chart');
  return views.set('patterns', 'Patterns');
}

function ConsistencyNote({ address, failure }: { address: Address; failure: Failure | undefined }) {
  const isOne = address.consistency === 'ONE';
  // A lower level helps neither with lost records, which no replica has, nor with a token that cannot be checked.
  const lacksQuorum =
    NO_QUORUM.includes(failure?.code ?? '') && !otherPartitionsOf(failure) && !isUnconfirmed(failure);
  if (!isOne && !lacksQuorum) return null;
  return (
    <p class="note">
      {isOne
        ? 'This search reads a single replica, which may lack records.'
        : 'A single replica can still answer, but may lack records.'}{' '}
      <a href={hashOf({ ...address, consistency: isOne ? '' : 'ONE' })}>
        {isOne ? 'Compare replicas again' : 'Read from one replica'}
      </a>
    </p>
  );
}
