/** Saves a search's records as the lines that were sent, newest first. */

import type { QueryRow } from '@mendlog/query';
import { useEffect, useState } from 'preact/hooks';
import { failureOf } from '../../failure.ts';
import { counted } from '../../format-numbers-and-times.ts';
import { storedBytes } from '../../records/value.ts';
import type { Scope } from '../address.ts';
import { textOf } from '../cells.ts';
import type { Search } from '../query.ts';
import { queriesUntil } from '../use-query.ts';
import { storedRecord } from './stored-record.ts';

const PAGE = 1000;
/** Limits on a download, since the file is built in memory. The page of results that reaches a limit is the last. */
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
        {isRunning ? 'Cancel download' : 'Download records'}
      </button>
    </>
  );
}

async function save(search: Search, signal: AbortSignal, report: (text: string) => void): Promise<void> {
  const q = `${search.selection} | fields _raw, _partition, _version`;
  let file = new Blob([], { type: 'text/plain' });
  let count = 0;
  let cursor: string | undefined;
  do {
    const { rows, next } = await queriesUntil(signal)({ ...search.scope, q, limit: PAGE, cursor });
    const lines = await Promise.all(rows.map((row) => bytesOf(row, search.scope)));
    file = new Blob([file, ...lines.flatMap((line) => [line, '\n'])], { type: file.type });
    count += rows.length;
    cursor = next;
    report(`${counted(count, 'record')}…`);
  } while (cursor !== undefined && count < RECORDS_MAX && file.size < BYTES_MAX);
  saveFile(cursor === undefined ? 'mendlog.log' : `mendlog-newest-${count}.log`, file);
  const saved = counted(count, 'record');
  report(
    cursor === undefined
      ? `Saved ${saved}.`
      : `Saved only the newest ${saved}. For all, use mendlog query --raw.`,
  );
}

/**
 * Returns a record's original bytes. If `_raw` has U+FFFD, which replaces invalid UTF-8, it fetches the stored record.
 */
async function bytesOf(row: QueryRow, scope: Scope): Promise<BlobPart> {
  const text = textOf(row._raw);
  return text.includes('\ufffd') ? storedBytes(await storedRecord(row, scope)) : text;
}

export function saveFile(name: string, content: Blob): void {
  const href = URL.createObjectURL(content);
  Object.assign(document.createElement('a'), { href, download: name }).click();
  window.setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
