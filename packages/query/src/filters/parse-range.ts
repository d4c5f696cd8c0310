/** Parses the values that stand for a range: `5xx`, `10.0.0.0/8`, `ipv4_range(…)` and `_time:5m`. */

import { amountOf, DURATION } from './amounts.ts';
import { joined, type Query, queryError, type RangeTerm } from './query.ts';
import { type QueryReader, TERM_END, unquote } from './query-reader.ts';

const AGE = new RegExp(String.raw`([<>]=?)?\s*("?)(${DURATION})\2${TERM_END}`, 'y');
const OFFSET = new RegExp(String.raw`offset\s+("?)(-?${DURATION})\1${TERM_END}`, 'iy');
const WORD = new RegExp(String.raw`[\w.:/]+${TERM_END}`, 'y');
const ARGUMENT = /"((?:[^"\\]|\\.)*)"|'([^']*)'|([\w.:/]+)/sy;
const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;

/** Parses a value that stands for a range. Returns undefined and consumes nothing if the value is of another kind. */
export function parseRange(reader: QueryReader, field: string | undefined): Query | undefined {
  const call = reader.take(reader.isLogsql ? /ipv([46])_range\s*\(/iy : /ipv([46])_range\(/iy);
  if (call !== null) {
    if (field === undefined) throw queryError(call.index, `name a field, as in client:${call[0]}…)`);
    return addressRange(reader, field, Number(call[1]));
  }
  if (field === undefined) return undefined;
  if (field === '_time') return ageRange(reader);
  const text = reader.peek(WORD)?.[0] ?? '';
  const range = rangeOfWord(field, text);
  if (range === undefined) return undefined;
  reader.take(WORD);
  // Also match the literal text, because some logs have values such as `5xx`.
  return joined('or', [range, { kind: 'text', field, text, isOpenStart: false, isOpenEnd: false }]);
}

export function rangeOfWord(field: string, word: string): RangeTerm | undefined {
  const filled = (digit: string): number => Number(word.replace(/x/gi, digit));
  if (/^[1-5]xx$/i.test(word))
    return { kind: 'range', field, of: 'status', low: filled('0'), high: filled('9') };
  const isBlock = word.includes('/') && addressFamily(word) !== undefined;
  return isBlock ? { kind: 'range', field, of: 'address', low: word, high: word } : undefined;
}

/** The IP version of an address or CIDR block; undefined for any other text. */
function addressFamily(text: string): 4 | 6 | undefined {
  const [, address = '', bits = 0] = /^([\da-f.:]+)(?:\/(\d{1,3}))?$/i.exec(text) ?? [];
  if (IPV4.test(address)) return Number(bits) <= 32 ? 4 : undefined;
  return address.includes(':') && Number(bits) <= 128 && URL.canParse(`http://[${address}]`) ? 6 : undefined;
}

function addressRange(reader: QueryReader, field: string, family: number): RangeTerm {
  const address = (): string => {
    const start = reader.next();
    const text = unquote(reader.take(ARGUMENT)?.slice(1).join('') ?? '');
    if (addressFamily(text) !== family)
      throw queryError(start, `expected an IPv${family} address or CIDR block`);
    return text;
  };
  const low = address();
  const high = reader.take(/,/y) ? address() : low;
  reader.expect(/\)/y, 'a closing parenthesis');
  return { kind: 'range', field, of: 'address', low, high };
}

function ageRange(reader: QueryReader): RangeTerm | undefined {
  const start = reader.next();
  const [, operator = '<=', , duration] = reader.take(AGE) ?? [];
  const offset = reader.take(OFFSET)?.[2];
  if (duration === undefined && offset === undefined) return undefined;
  const offsetMs = Math.round(amountOf(offset ?? ''));
  const edgeMs = offsetMs + Math.round(amountOf(duration ?? ''));
  if (!(Math.abs(edgeMs) + Math.abs(offsetMs) < 1e14))
    throw queryError(start, 'this duration is out of range');
  const excluded = operator.endsWith('=') ? 0 : 1;
  const isOlder = duration === undefined || operator.startsWith('>');
  const [low, high] = isOlder ? [edgeMs + excluded, Infinity] : [offsetMs, edgeMs - excluded];
  return { kind: 'range', field: '_time', of: 'age', low, high };
}
