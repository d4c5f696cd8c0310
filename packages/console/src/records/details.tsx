/** The parts of an opened record: its fields, and its stored text. */
import { Button } from '../parts/basics.tsx';
import { traceLink } from '../search/trace.ts';
import { termFor } from './filter.ts';
import { type Highlighter, type Piece, piecesOf, visible } from './highlight.ts';
import type { Entry } from './list.ts';
import { FIELDS_MAX, type Field } from './value.ts';

export function Text({ pieces }: { pieces: readonly Piece[] }) {
  return (
    <span class="value">
      {pieces.map(({ text, kind }) => {
        if (kind === 'match') return <mark>{visible(text)}</mark>;
        return kind === 'syntax' ? <span>{visible(text)}</span> : visible(text);
      })}
    </span>
  );
}

export function Stored({ record: { deleted, message, messageBase64 } }: { record: Entry }) {
  if (deleted) return null;
  return (
    <figure>
      <figcaption class="hint">As stored{message === undefined && ', in base64'}</figcaption>
      <pre>{message === undefined ? messageBase64 : visible(message)}</pre>
    </figure>
  );
}

interface FiltersProps {
  readonly term: string | undefined;
  readonly onFilter: ((term: string) => void) | undefined;
}

/** Buttons that include and exclude a value. */
export function Filters({ term, onFilter }: FiltersProps) {
  if (!onFilter || term === undefined) return null;
  return (
    <span class="filters">
      {[term, `NOT ${term}`].map((added) => (
        <Button
          label={added === term ? '+' : '−'}
          title={`Filter by ${added}`}
          aria-label={`Filter by ${added}`}
          onClick={() => onFilter(added)}
        />
      ))}
    </span>
  );
}

interface FieldsProps {
  readonly fields: readonly Field[];
  readonly highlighter: Highlighter;
  readonly onFilter: FiltersProps['onFilter'];
}

export function Fields({ fields, highlighter, onFilter }: FieldsProps) {
  if (fields.length === 0) return null;
  return (
    <table class="fields">
      {fields.length > FIELDS_MAX && <caption class="hint">The first {FIELDS_MAX} fields</caption>}
      <tbody>
        {fields.slice(0, FIELDS_MAX).map((field) => (
          <tr key={field.start}>
            <td>
              <Filters term={termFor(field)} onFilter={onFilter} />
            </td>
            <th scope="row">{visible(field.label)}</th>
            <td class="type">{field.type}</td>
            <td>
              <FieldText {...field} pieces={piecesOf(field.text, highlighter(field.name))} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A field's value, which is a link if it is a trace or request id. */
export function FieldText({ name, text, pieces }: { name: string; text: string; pieces: readonly Piece[] }) {
  const href = traceLink(name, text);
  if (href === undefined) return <Text pieces={pieces} />;
  return (
    <a href={href} title={`All lines with this ${name}`}>
      <Text pieces={pieces} />
    </a>
  );
}
