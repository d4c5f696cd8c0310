/** Saves a search's records as they are stored, one per line, newest first. */
import { useEffect, useState } from 'preact/hooks';
import { failureOf, searchApi } from '../api.ts';
import type { Search } from '../records/sources.ts';
import { storedBytes } from '../records/value.ts';
import { counted } from '../words.ts';

const PAGE = 1000;
/** The file is built in memory. The page that reaches a limit is the last. */
const RECORDS_MAX = 100_000;
const BYTES_MAX = 128 * 1024 * 1024;

export function Download({ search }: { search: Search }) {
  const [isRunning, setIsRunning] = useState(false);
  const [note, setNote] = useState('');
  useEffect(() => {
    setIsRunning(false);
    setNote('');
  }, [search]);
  useEffect(() => {
    if (!isRunning) return undefined;
    const stop = new AbortController();
    const report = (text: string) => stop.signal.aborted || setNote(text);
    void save(search, stop.signal, report)
      .catch((thrown) => report(`Nothing was saved: ${failureOf(thrown).message}`))
      .then(() => stop.signal.aborted || setIsRunning(false));
    return () => stop.abort();
  }, [isRunning]);
  const toggle = () => {
    setIsRunning(!isRunning);
    setNote('');
  };
  return (
    <>
      <span class="hint" role="status">
        {note}
      </span>
      <button type="button" class="plain" onClick={toggle}>
        {isRunning ? 'Cancel download' : 'Download'}
      </button>
    </>
  );
}

async function save(search: Search, signal: AbortSignal, report: (text: string) => void): Promise<void> {
  let file = new Blob([], { type: 'text/plain' });
  let count = 0;
  let cursor: string | undefined;
  do {
    const { records, next } = await searchApi.records.query({ ...search, limit: PAGE, cursor }, { signal });
    file = new Blob([file, ...records.flatMap((record) => [storedBytes(record), '\n'])], { type: file.type });
    count += records.length;
    cursor = next;
    report(`${counted(count, 'record')}…`);
  } while (cursor !== undefined && count < RECORDS_MAX && file.size < BYTES_MAX);
  const href = URL.createObjectURL(file);
  const download = cursor === undefined ? 'mendlog.log' : `mendlog-newest-${count}.log`;
  Object.assign(document.createElement('a'), { href, download }).click();
  window.setTimeout(() => URL.revokeObjectURL(href), 60_000);
  const saved = counted(count, 'record');
  report(
    cursor === undefined
      ? `Saved ${saved}.`
      : `Saved only the newest ${saved}. For all, use mendlog search --raw.`,
  );
}
