/** The records of a partition: followed as they come, filtered, found by key or by time. */
import { useState } from 'preact/hooks';
import { api } from '../api.ts';
import { useLive } from '../live.ts';
import { Card, FailureNote, Time } from '../parts/basics.tsx';
import { type Entry, useFeed } from '../record-feed.ts';
import { counted } from '../words.ts';

const SHORT_CHARS = 160;

interface RecordsProps {
  readonly partition: string;
  /** Code of the error that the page already shows, so that it is not repeated. */
  readonly shownErrorCode: string | undefined;
}

export function Records({ partition, shownErrorCode }: RecordsProps) {
  const [isPaused, setIsPaused] = useState(false);
  const [wanted, setWanted] = useState('');
  const [until, setUntil] = useState<number>();
  const [key, setKey] = useState('');
  const feed = useFeed(partition, { until, isPaused });
  const found = feed.records.filter((record) => textOf(record).toLowerCase().includes(wanted.toLowerCase()));
  const isFollowing = until === undefined && !isPaused;
  return (
    <Card
      title="Records"
      aside={
        until === undefined && (
          <button type="button" class="plain" aria-pressed={isPaused} onClick={() => setIsPaused(!isPaused)}>
            {isPaused ? 'Resume' : 'Pause'}
          </button>
        )
      }
    >
      <div class="form">
        <label>
          Search
          <input
            type="search"
            aria-label="Search for records with this text"
            value={wanted}
            onInput={({ currentTarget }) => setWanted(currentTarget.value)}
          />
        </label>
        <label>
          Until
          <input
            type="datetime-local"
            step="1"
            onChange={({ currentTarget: { value } }) =>
              setUntil(value === '' ? undefined : new Date(value).getTime())
            }
          />
        </label>
        <label>
          Key
          <input type="search" value={key} onChange={({ currentTarget }) => setKey(currentTarget.value)} />
        </label>
      </div>
      {key !== '' && <KeyLookup partition={partition} name={key} />}
      <FailureNote failure={feed.failure?.code === shownErrorCode ? undefined : feed.failure} />
      <p class="hint" role="status">
        {isFollowing ? 'New records appear automatically. ' : ''}
        {wanted === '' ? '' : `Showing ${found.length} of ${counted(feed.records.length, 'loaded record')}.`}
      </p>
      {!feed.isLoading && feed.failure === undefined && feed.records.length === 0 && (
        <p>There are no records{until === undefined ? ' yet' : ' that old'}.</p>
      )}
      <ol class="records">
        {found.map((record) => (
          <Record key={record.version} record={record} />
        ))}
      </ol>
      {feed.hasMore && (
        <button type="button" class="plain" disabled={feed.isLoading} onClick={feed.more}>
          Load older
        </button>
      )}
    </Card>
  );
}

function KeyLookup({ partition, name }: { partition: string; name: string }) {
  const found = useLive(
    () => api().records.get.query({ partitionId: partition, key: name }),
    2000,
    `${partition} ${name}`,
  );
  if (found.failure?.code === 'NOT_FOUND') return <p class="note">No record has the key {name}.</p>;
  if (found.value === undefined) return <FailureNote failure={found.failure} />;
  return (
    <ol class="records">
      <Record record={found.value} />
    </ol>
  );
}

/** Shows one record. JSON and long text can be expanded. */
function Record({ record }: { record: Entry }) {
  const { id, version, timeMs, key } = record;
  const text = textOf(record);
  const json = asJson(record.message);
  const isLong = json !== undefined || text.length > SHORT_CHARS || text.includes('\n');
  const short = text.length > SHORT_CHARS ? `${text.slice(0, SHORT_CHARS)}…` : text;
  return (
    <li>
      <div class="about">
        <span title={version}>{id}</span> <Time at={timeMs} />{' '}
        {key !== undefined && <code class="key">{key}</code>}
      </div>
      {isLong ? (
        <details>
          <summary>{short}</summary>
          <pre>{json ?? text}</pre>
        </details>
      ) : (
        <span class="value">{short}</span>
      )}
    </li>
  );
}

function textOf({ message, messageBase64, deleted }: Entry): string {
  if (deleted) return 'deleted';
  if (message === undefined) return `base64: ${messageBase64 ?? ''}`;
  // Clients store text as JSON by default.
  return message.startsWith('"') ? (asText(message) ?? message) : message;
}

function asText(message: string): string | undefined {
  try {
    return String(JSON.parse(message));
  } catch {
    return undefined;
  }
}

/** Pretty-prints a JSON object or array. Returns undefined for anything else. */
function asJson(message: string | undefined): string | undefined {
  if (message === undefined || !/^\s*[[{]/.test(message)) return undefined;
  try {
    return JSON.stringify(JSON.parse(message), undefined, 2);
  } catch {
    return undefined;
  }
}
