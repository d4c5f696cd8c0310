/** Shows records. A row opens to its fields, its stored text and the records around it. */
import type { TextTerm } from '@mendlog/query';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { api } from '../api.ts';
import { instant } from '../format-numbers-and-times.ts';
import { useLive } from '../live.ts';
import { Button, Dialog, FailureNote } from '../parts/basics.tsx';
import { useZone } from '../time-zone.ts';
import { Fields, Stored, Text } from './details.tsx';
import { type Highlighter, highlighterOf, lineOf, visible } from './highlight.ts';
import { type Entry, keyOf } from './list.ts';
import { fieldsOf, valueIn } from './value.ts';

export interface RowOptions {
  readonly terms?: readonly TextTerm[] | undefined;
  /** Adds a term to the query. */
  readonly onFilter?: (term: string) => void;
}

interface RowsProps extends RowOptions {
  readonly records: readonly Entry[];
  /** In the "Surrounding lines" dialog, the record whose neighbours are listed. Its row is highlighted. */
  readonly centre?: Entry;
}

const AROUND = 20;
const AROUND_MAX = 500;
const AROUND_REFRESH_MS = 30_000;

export function Rows({ records, terms, centre, ...options }: RowsProps) {
  const highlighter = useMemo(() => highlighterOf(terms ?? []), [terms]);
  // Kept here, so that the dialog stays open when its row leaves a followed list.
  const [surrounded, setSurrounded] = useState<Entry>();
  return (
    <>
      <ol class="records">
        {records.map((record) => (
          <Row
            key={keyOf(record)}
            record={record}
            highlighter={highlighter}
            isCentre={record.version === centre?.version}
            onSurround={centre ? undefined : setSurrounded}
            {...options}
          />
        ))}
      </ol>
      {surrounded && (
        <Surroundings centre={surrounded} terms={terms} onClose={() => setSurrounded(undefined)} />
      )}
    </>
  );
}

interface RowProps extends RowOptions {
  readonly record: Entry;
  readonly highlighter: Highlighter;
  readonly isCentre: boolean;
  readonly onSurround: ((record: Entry) => void) | undefined;
}

function Row({ record, highlighter, isCentre, onFilter, onSurround }: RowProps) {
  const zone = useZone();
  const [isOpen, setIsOpen] = useState(false);
  const { partitionId, id, version, timeMs, eventTimeMs = timeMs, key } = record;
  const summary = useMemo(() => {
    const value = valueIn(record);
    return (
      <summary>
        <span class="about">
          <span>{id}</span>{' '}
          <time dateTime={new Date(eventTimeMs).toISOString()}>{instant(eventTimeMs, zone)}</time>{' '}
          {key !== undefined && <code>{visible(key)}</code>}
        </span>
        <span class="type">{value.type}</span>
        <Text pieces={lineOf(value.text, fieldsOf(value), highlighter)} />
      </summary>
    );
  }, [record, highlighter, zone]);
  return (
    <li aria-current={isCentre || undefined}>
      <details onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
        {summary}
        {isOpen && (
          <div class="opened">
            <Fields fields={fieldsOf(valueIn(record))} highlighter={highlighter} onFilter={onFilter} />
            <Stored record={record} />
            <p class="buttons hint">
              {onSurround && <Button label="Surrounding lines" onClick={() => onSurround(record)} />}
              <span>
                Version {version} of <a href={`#/partitions/${partitionId}`}>{partitionId}</a>, arrived{' '}
                {instant(timeMs, zone)}
              </span>
            </p>
          </div>
        )}
      </details>
    </li>
  );
}

interface SurroundingsProps extends Pick<RowOptions, 'terms'> {
  readonly centre: Entry;
  readonly consistency?: 'ONE' | undefined;
  readonly onClose: () => void;
}

export function Surroundings({ centre, terms, consistency, onClose }: SurroundingsProps) {
  const { partitionId, id, version } = centre;
  const [count, setCount] = useState(AROUND);
  const { value, failure } = useLive(
    async () => {
      const { scan } = api.records;
      const limit = count + 1;
      const [newer, older] = await Promise.all([
        scan.query({ partitionId, consistency, limit, from: version }),
        scan.query({ partitionId, consistency, limit, to: version, reverse: true }),
      ]);
      const records = [...newer.records.reverse().filter((one) => one.version !== version), ...older.records];
      return { records: records.map((one) => ({ ...one, partitionId })), hasMore: newer.next ?? older.next };
    },
    AROUND_REFRESH_MS,
    `${count}`,
  );
  const place = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const row = place.current?.querySelector<HTMLElement>('[aria-current] summary');
    row?.focus();
    row?.scrollIntoView({ block: 'center' });
  }, [value === undefined]);
  return (
    <Dialog title={`Around record ${id} of ${partitionId}`} onClose={onClose}>
      <p class="hint">All records in the order they were written, newest first, with their arrival time.</p>
      <FailureNote failure={failure} />
      <div ref={place} class="around">
        <Rows records={value?.records ?? []} terms={terms} centre={centre} />
      </div>
      {value?.hasMore && count < AROUND_MAX && (
        <Button label="Show more" onClick={() => setCount(count * 5)} />
      )}
    </Dialog>
  );
}
