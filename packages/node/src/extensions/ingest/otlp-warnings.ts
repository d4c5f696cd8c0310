/**
 * Finds violations of the OTLP specification in a log record. The record is still stored, as far as it is understood.
 */

import { fieldOf, stringOf } from './json-text.ts';

const VALUE_KINDS = ['string', 'bool', 'int', 'double', 'array', 'kvlist', 'bytes'].map(
  (kind) => `${kind}Value`,
);
const RECORD_FIELDS = new Set([
  'timeUnixNano',
  'observedTimeUnixNano',
  'severityNumber',
  'severityText',
  'body',
  'attributes',
  'droppedAttributesCount',
  'flags',
  'traceId',
  'spanId',
  'eventName',
]);
/**
 * Matches unknown field names that look like a misspelled OTLP field, which get a warning. Other unknown fields may be
 * from a later version of OTLP, and are ignored silently.
 */
const LIKE_A_FIELD = /_|^(time|observed|severity|level|body|message|msg|att?r|flags|trace|span|event)/i;
const ID_BYTES = [
  ['traceId', 16],
  ['spanId', 8],
] as const;
/**
 * Matches 0 or a plausible Unix time in nanoseconds. A shorter number would be in 1970, so it is probably in another
 * unit.
 */
const NANOSECONDS = /^(?:0|[1-9]\d{16,19})$/;

/**
 * Returns a warning about the first violation in a log record, if any. Call it only after the record was converted,
 * which bounds its nesting depth.
 */
export function recordWarning(record: object): string | undefined {
  for (const name of ['timeUnixNano', 'observedTimeUnixNano'])
    if (!NANOSECONDS.test(String(fieldOf(record, name) ?? 0))) return `${name} is not a time in nanoseconds`;
  for (const name of ['severityNumber', 'flags'])
    if (!isInteger(fieldOf(record, name) ?? 0)) return `${name} is not an integer`;
  for (const [name, bytes] of ID_BYTES) {
    const id = fieldOf(record, name);
    const hex = Buffer.isBuffer(id) ? id.toString('hex') : stringOf(id);
    if (hex !== '' && (hex.length !== 2 * bytes || /[^\da-f]/i.test(hex)))
      return `${name} is not ${bytes} bytes, which JSON writes in hexadecimal`;
  }
  const misspelled = Object.keys(record).find((name) => !RECORD_FIELDS.has(name) && LIKE_A_FIELD.test(name));
  if (misspelled !== undefined)
    return `the field "${misspelled.slice(0, 100)}" was ignored: a log record has no field of this name`;
  return valueWarning(fieldOf(record, 'body')) ?? pairsWarning(fieldOf(record, 'attributes'));
}

export function pairsWarning(pairs: unknown): string | undefined {
  return firstWarning(pairs, (pair) => valueWarning(fieldOf(pair, 'value')));
}

function valueWarning(any: unknown): string | undefined {
  const kind = VALUE_KINDS.find((name) => fieldOf(any, name) !== undefined);
  if (kind === undefined)
    return Object.keys(any ?? {}).every((name) => VALUE_KINDS.includes(name))
      ? undefined
      : 'a value was ignored: it must be an object such as {"stringValue": "text"}';
  const value = fieldOf(any, kind);
  if (kind === 'intValue') return isInteger(value) ? undefined : 'an intValue is not a 64-bit integer';
  if (kind === 'arrayValue') return firstWarning(fieldOf(value, 'values'), valueWarning);
  return kind === 'kvlistValue' ? pairsWarning(fieldOf(value, 'values')) : undefined;
}

function firstWarning(list: unknown, warningOf: (item: unknown) => string | undefined): string | undefined {
  return Array.isArray(list) ? list.map(warningOf).find((warning) => warning !== undefined) : undefined;
}

function isInteger(value: unknown): boolean {
  const text = String(value);
  return /^-?\d{1,19}$/.test(text) && (text.length < 19 || BigInt.asIntN(64, BigInt(text)) === BigInt(text));
}
