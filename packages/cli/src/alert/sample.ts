/**
 * Shows a matching record in one line of a notification. Loggers put the message and the error anywhere, often after a
 * request's headers, so a record that does not fit is shown as its level, message, error and as many fields as fit.
 */
import type { QueryRow } from '@mendlog/query';
import { escaped, literal } from './slack-text.ts';

/** The names of errors and their parts, such as `err.message`, `errorMessage`, `exc_info` and Serilog's `@x`. */
const ERROR = /(^|[._])(err|exception|exc(?![a-z])|thrown|throwable|cause|reason|stack|traceback|@x$)/i;
/** The parts of an error that say most in few words, best first. */
const ERROR_PARTS = [/(message|msg|value)$|^(err|error|exception)$/i, /(type|name|class|code|kind)$/i];
const VALUE_LENGTH_MAX = 140;
/** The least room that is worth filling with a part of a value. */
const VALUE_LENGTH_MIN = 40;

/** Returns text that is escaped for Slack. */
export function sampleOf(row: QueryRow, lengthMax: number): string {
  const [raw, message] = [String(row._raw ?? ''), String(row._message ?? '')];
  if (raw.length <= lengthMax && escaped(raw).length <= lengthMax) return escaped(raw);
  const fields = Object.entries(row)
    .map(([name, value]) => ({ name, text: typeof value === 'string' ? value : JSON.stringify(value) }))
    .filter(({ name, text }) => !name.startsWith('_') && text !== '' && text !== message)
    .toSorted((a, b) => rankOf(a.name) - rankOf(b.name));
  const hasError = fields.some(({ name }) => ERROR.test(name));
  const text = [row._level, message].filter(Boolean).join(' ');
  let line = literal(text, hasError ? VALUE_LENGTH_MAX : lengthMax - VALUE_LENGTH_MAX / 2);
  for (const { name, text } of fields) {
    const room = Math.min(VALUE_LENGTH_MAX, lengthMax - line.length - 1);
    if (name.length + text.length < room || (ERROR.test(name) && room >= VALUE_LENGTH_MIN))
      line += ` ${literal(`${name}=${text}`, room)}`;
  }
  return line;
}

/** Errors come first, and then the fields that are nested least. */
function rankOf(name: string): number {
  const depth = name.split('.').length;
  if (!ERROR.test(name)) return 1000 + depth;
  const part = ERROR_PARTS.findIndex((pattern) => pattern.test(name));
  return ERROR_PARTS.length * 2 * depth + (part === -1 ? 100 : part);
}
