/**
 * The table of log records: time, level, partition, the chosen fields and the message. A row expands to show its fields
 * and stored text.
 */
import { BUILT_IN_FIELDS, type QueryRow } from '@mendlog/query';
import { useMemo, useState } from 'preact/hooks';
import { instant } from '../../format-numbers-and-times.ts';
import { Button, FailureNote } from '../../parts/basics.tsx';
import { VirtualTable } from '../../parts/virtual-table.tsx';
import { Fields, Stored } from '../../records/details.tsx';
import { excerpt, type Highlighter, highlighterOf } from '../../records/highlight.ts';
import type { Entry } from '../../records/list.ts';
import { Surroundings } from '../../records/rows.tsx';
import { fieldsOf } from '../../records/value.ts';
import { useZone } from '../../time-zone.ts';
import { type Scope, toggled } from '../address.ts';
import { cellOf, isErrorText, textOf } from '../cells.ts';
import type { Search } from '../query.ts';
import { traceLink } from '../trace.ts';
import { useQuery } from '../use-query.ts';
import { Cell } from './cell.tsx';
import { keyOf, storedRecord } from './stored-record.ts';

const IDS_MAX = 2;
/** Fields that repeat a column, or say little about a single line. */
const ROUTINE_FIELD = /^(?:@?time(?:stamp)?|ts|level|severity\w*|priority|pid|hostname|v)$/;
const PREVIEW_FIELDS = 8;

interface LogTableProps {
  readonly search: Search;
  readonly rows: readonly QueryRow[];
  readonly columns: readonly string[];
  readonly onFilter: (term: string) => void;
  readonly onColumn: (name: string) => void;
  readonly onOpen: () => void;
}

interface Line {
  readonly row: QueryRow;
  readonly isMatch?: boolean;
  readonly startsGroup?: boolean;
}

const keyOfLine = ({ row }: Line) => keyOf(row);
const ownFields = (row: QueryRow) => Object.entries(row).filter(([name]) => !BUILT_IN_FIELDS.includes(name));

/** Replaces the `_match` and `_group` fields that the `stream_context` pipe adds to a row with display flags. */
function withoutMarks({ _match, _group, ...row }: QueryRow, i: number, rows: readonly QueryRow[]): Line {
  return { row, isMatch: _match === true, startsGroup: i > 0 && rows[i - 1]?._group !== _group };
}

export function LogTable({ search, rows, columns, onFilter, onColumn, onOpen }: LogTableProps) {
  const { terms, scope, pipes, zone } = search;
  const hasContext = pipes.some(({ kind }) => kind === 'context');
  const lines = useMemo(
    () => rows.map<Line>(hasContext ? withoutMarks : (row) => ({ row })),
    [rows, hasContext],
  );
  const highlighter = useMemo(() => highlighterOf(terms), [terms]);
  const [opened, setOpened] = useState<readonly string[]>([]);
  const [surrounded, setSurrounded] = useState<Entry>();
  const toggle = (row: QueryRow, { target }: Event) => {
    const control = (target as Element).closest('a, button')?.tagName;
    if (control === 'A' || (control === undefined && String(getSelection()) !== '')) return;
    setOpened(toggled(opened, keyOf(row)));
    onOpen();
  };
  const head = [
    ...[`Time (${zone})`, 'Level', 'Partition'].map((title) => <th>{title}</th>),
    ...columns.map((name) => (
      <th>
        {excerpt(name)}{' '}
        <Button
          label="×"
          kind="bare"
          aria-label={`Remove the column ${name}`}
          onClick={() => onColumn(name)}
        />
      </th>
    )),
    <th class="message">Message</th>,
  ];
  const rowsOf = ({ row, isMatch, startsGroup }: Line) => {
    const isOpen = opened.includes(keyOf(row));
    return (
      <>
        <tr class={startsGroup ? 'line group-start' : 'line'} onClick={(event) => toggle(row, event)}>
          <td>
            <button type="button" class="bare" aria-expanded={isOpen}>
              <Cell name="_time" value={row._time} />
            </button>
            {row._time_fallback !== undefined && (
              <span class="hint" title="No time was detected in this line, so this is when it was written">
                {' (written)'}
              </span>
            )}
            {isMatch && <mark>match</mark>}
          </td>
          <td>
            <Cell name="_level" value={row._level} />
          </td>
          <td class="partition">{textOf(row._partition)}</td>
          {columns.map((name) => (
            <td class="column">
              <Cell name={name} value={cellOf(row, name)} highlighted={highlighter(name)} />
            </td>
          ))}
          <td class="message">
            <Message row={row} columns={columns} highlighter={highlighter} />
          </td>
        </tr>
        {isOpen && (
          <tr>
            <td colSpan={head.length}>
              <Opened {...{ row, scope, highlighter, onFilter }} onSurround={setSurrounded} />
            </td>
          </tr>
        )}
      </>
    );
  };
  return (
    <>
      <VirtualTable label="Matching records" kind="logs" head={head} items={lines} keyOf={keyOfLine}>
        {rowsOf}
      </VirtualTable>
      {surrounded && (
        <Surroundings
          consistency={scope.consistency}
          centre={surrounded}
          terms={terms}
          onClose={() => setSurrounded(undefined)}
        />
      )}
    </>
  );
}

interface MessageProps {
  readonly row: QueryRow;
  readonly columns: readonly string[];
  readonly highlighter: Highlighter;
}

/**
 * Renders a record's message, followed by as many of its other fields as fit, and by links for its trace or request
 * IDs.
 */
function Message({ row, columns, highlighter }: MessageProps) {
  const message = textOf(row._message);
  const fields = ownFields(row)
    .filter(([name]) => !columns.includes(name) && !ROUTINE_FIELD.test(name))
    .sort(([a], [b]) => Number(isErrorText(b)) - Number(isErrorText(a)))
    .map(([name, value]) => ({ name, text: textOf(value), link: traceLink(name, textOf(value)) }));
  const ids = fields.filter(({ link }) => link).slice(0, IDS_MAX);
  const others = fields.slice(0, PREVIEW_FIELDS).filter(({ link, text }) => !link && !message.includes(text));
  return (
    <div>
      <Cell name="_message" value={message} highlighted={highlighter('_message')} />
      <span class="preview">{others.map(({ name, text }) => excerpt(`${name}=${text}`)).join(' ')}</span>
      {ids.map(({ name, text, link = '' }) => (
        <a class="id" href={link} title={`All lines with this ${name}`}>
          {excerpt(text)}
        </a>
      ))}
    </div>
  );
}

interface OpenedProps {
  readonly row: QueryRow;
  readonly scope: Scope;
  readonly highlighter: Highlighter;
  readonly onFilter: (term: string) => void;
  readonly onSurround: (record: Entry) => void;
}

function Opened({ row, scope, highlighter, onFilter, onSurround }: OpenedProps) {
  const zone = useZone();
  const { value: record, failure } = useQuery(() => storedRecord(row, scope), []);
  const fields = useMemo(
    () => fieldsOf({ type: 'object', text: JSON.stringify(Object.fromEntries(ownFields(row))) }),
    [row],
  );
  return (
    <div class="opened">
      <Fields fields={fields} highlighter={highlighter} onFilter={onFilter} />
      <FailureNote failure={failure} />
      {record && (
        <>
          <Stored record={record} />
          <p class="buttons hint">
            <Button label="Surrounding lines" onClick={() => onSurround(record)} />
            <span>
              Version {record.version}
              {record.key !== undefined && `, key ${excerpt(record.key)}`}, arrived{' '}
              {instant(record.timeMs, zone)}
            </span>
          </p>
        </>
      )}
    </div>
  );
}
