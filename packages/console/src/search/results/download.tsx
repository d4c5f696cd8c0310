/** Saves the whole result of a search, however little of it is on screen. */

import { cursorPages } from '@mendlog/core';
import type { QueryRow } from '@mendlog/query';
import { useEffect, useState } from 'preact/hooks';
import { failureOf } from '../../failure.ts';
import { counted } from '../../format-numbers-and-times.ts';
import { Button } from '../../parts/basics.tsx';
import { storedBytes } from '../../records/value.ts';
import type { Scope } from '../address.ts';
import { columnsOf, csvOf, type Order, sorted, textOf } from '../cells.ts';
import type { Search } from '../query.ts';
import { queriesUntil } from '../use-query.ts';
import { PAGE_ROWS, type RowList } from './row-list.ts';
import { storedRecord } from './stored-record.ts';

/** Limits on a download, since the file is built in memory. The page of results that reaches a limit is the last. */
const RECORDS_MAX = 100_000;
const BYTES_MAX = 128 * 1024 * 1024;
const CELLS_MAX = 20_000_000;

interface Saving {
  readonly signal: AbortSignal;
  readonly report: (text: string) => void;
}

/** Saves a search's records as the lines that were sent, newest first. */
export function DownloadRecords({ search }: { search: Search }) {
  return (
    <Download label="Download records" subject={search} save={(saving) => saveRecords(search, saving)} />
  );
}

export interface Table {
  /** The columns' names and wildcard patterns. */
  readonly columns: readonly string[];
  readonly list: Pick<RowList, 'rows' | 'next' | 'hasNewer' | 'isTruncated'>;
  readonly search: Search;
}

export function DownloadCsv({ order, ...table }: Table & { order?: Order | undefined }) {
  return (
    <Download label="Download CSV" subject={table.search} save={(saving) => saveCsv(table, order, saving)} />
  );
}

interface DownloadProps {
  readonly label: string;
  /** A change of it cancels the download. */
  readonly subject: Search;
  readonly save: (saving: Saving) => Promise<void>;
}

function Download({ label, subject, save }: DownloadProps) {
  const [isRunning, setIsRunning] = useState(false);
  const [note, setNote] = useState('');
  useEffect(() => {
    setIsRunning(false);
    setNote('');
  }, [subject]);
  useEffect(() => {
    if (!isRunning) return undefined;
    const stop = new AbortController();
    const report = (text: string) => stop.signal.aborted || setNote(text);
    void save({ signal: stop.signal, report })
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
      <Button label={isRunning ? 'Cancel download' : label} onClick={toggle} />
    </>
  );
}

/** Passes each page of a query to `take`, which returns its size in bytes. Resolves to whether that was all. */
async function readAll(
  { scope, text: q, isPaged }: Pick<Search, 'scope' | 'text' | 'isPaged'>,
  { signal, report }: Saving,
  take: (rows: readonly QueryRow[]) => number | Promise<number>,
): Promise<{ count: number; isComplete: boolean }> {
  let [count, bytes] = [0, 0];
  const run = queriesUntil(signal);
  const pages = cursorPages((cursor) => run({ ...scope, q, ...(isPaged && { limit: PAGE_ROWS, cursor }) }));
  for await (const { rows, next } of pages) {
    bytes += await take(rows);
    count += rows.length;
    report(`${counted(count, 'record')}…`);
    if (count >= RECORDS_MAX || bytes >= BYTES_MAX) return { count, isComplete: next === undefined };
  }
  return { count, isComplete: true };
}

async function saveRecords({ selection, scope }: Search, saving: Saving): Promise<void> {
  const text = `${selection} | fields _raw, _partition, _version`;
  const pages: Blob[] = [];
  const { count, isComplete } = await readAll({ scope, text, isPaged: true }, saving, async (rows) => {
    const lines = await Promise.all(rows.map((row) => bytesOf(row, scope)));
    const page = new Blob(lines.flatMap((line) => [line, '\n']));
    pages.push(page);
    return page.size;
  });
  saveFile(
    isComplete ? 'mendlog.log' : `mendlog-newest-${count}.log`,
    new Blob(pages, { type: 'text/plain' }),
  );
  const saved = counted(count, 'record');
  saving.report(
    isComplete ? `Saved ${saved}.` : `Saved only the newest ${saved}. For all, use mendlog query --raw.`,
  );
}

async function saveCsv(
  { search, list, columns }: Table,
  order: Order | undefined,
  saving: Saving,
): Promise<void> {
  const isPartial = list.next !== undefined || list.hasNewer || list.isTruncated;
  const rows = isPartial ? [] : [...list.rows];
  const take = (page: readonly QueryRow[]) => {
    for (const row of page) rows.push(row);
    return JSON.stringify(page).length;
  };
  const isComplete = !isPartial || (await readAll(search, saving, take)).isComplete;
  const names = columnsOf(columns, rows);
  if (names.length * rows.length > CELLS_MAX)
    return saving.report('Nothing was saved: the table is too large. Choose columns with the fields pipe.');
  const file = new Blob([csvOf(names, order ? sorted(rows, order) : rows)], { type: 'text/csv' });
  saveFile(isComplete ? 'mendlog.csv' : `mendlog-first-${rows.length}.csv`, file);
  const saved = counted(rows.length, 'row');
  saving.report(
    isComplete ? `Saved ${saved}.` : `Saved only the first ${saved}. For all, use mendlog query --csv.`,
  );
}

/**
 * Returns a record's original bytes. If `_raw` has U+FFFD, which replaces invalid UTF-8, it fetches the stored record.
 */
async function bytesOf(row: QueryRow, scope: Scope): Promise<BlobPart> {
  const text = textOf(row._raw);
  return text.includes('\ufffd') ? storedBytes(await storedRecord(row, scope)) : text;
}

function saveFile(name: string, content: Blob): void {
  const href = URL.createObjectURL(content);
  Object.assign(document.createElement('a'), { href, download: name }).click();
  window.setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
