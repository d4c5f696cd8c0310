/** Keeps JSON from changing a value without an error. */

/**
 * Like `JSON.stringify`, but throws a TypeError for a value that would not read back the same. As in JSON, `toJSON`
 * is honoured, a property that is undefined is left out, and an instance of a class becomes a plain object.
 */
export function exactJson(value: unknown): string {
  const text = JSON.stringify(value);
  const loss = lossIn(value);
  if (loss !== undefined) throw new TypeError(`JSON cannot hold ${loss.what}${loss.at && ` at ${loss.at}`}`);
  if (text === undefined) throw new TypeError('its toJSON() returned no value');
  return text;
}

interface Loss {
  readonly what: string;
  /** The path to the part that is lost. */
  readonly at: string;
}

function lossIn(value: unknown): Loss | undefined {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return undefined;
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : lost(String(value));
  if (typeof value === 'object') return lossInObject(value);
  // JSON.stringify has thrown already, unless the application has defined BigInt.prototype.toJSON.
  if (typeof value === 'bigint') return undefined;
  return lost(value === undefined ? 'undefined' : `a ${typeof value}`);
}

function lossInObject(value: object): Loss | undefined {
  const { toJSON, getTime } = value as Record<string, unknown>;
  if (typeof toJSON !== 'function') return lossInParts(value);
  if (typeof getTime === 'function')
    return Number.isNaN(getTime.call(value)) ? lost('an invalid Date') : undefined;
  const replacement: unknown = toJSON.call(value);
  if (typeof replacement === 'object' && replacement !== null) return lossInParts(replacement);
  return replacement === undefined ? undefined : lossIn(replacement);
}

function lossInParts(value: object): Loss | undefined {
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) {
      const loss = lossIn(value[i]);
      if (loss !== undefined) return { ...loss, at: `[${i}]${loss.at}` };
    }
    return undefined;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype && hidesContents(value))
    return lost(`the contents of ${value.constructor?.name ?? 'an object'}`);
  for (const name in value) {
    const part: unknown = (value as Record<string, unknown>)[name];
    const loss = typeof part === 'string' || part === undefined ? undefined : lossIn(part);
    if (loss !== undefined && Object.hasOwn(value, name)) return { ...loss, at: `.${name}${loss.at}` };
  }
  return undefined;
}

/** Whether an object is a built-in such as a Map, an Error or a typed array, or has methods but no public fields. */
function hidesContents(value: object): boolean {
  const tag = Object.prototype.toString.call(value);
  if (tag === '[object Error]' || Symbol.iterator in value) return true;
  if (Object.keys(value).length > 0) return false;
  const prototype: object | null = Object.getPrototypeOf(value);
  if (tag !== '[object Object]') return true;
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false;
  return Object.getOwnPropertyNames(prototype).some((name) => name !== 'constructor');
}

function lost(what: string): Loss {
  return { what, at: '' };
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|(-?\d[\d.]*(?:[eE][+-]?\d+)?)/g;
/** The significant digits with which any double can be written. */
const DOUBLE_DIGITS = 17;

/** Like `JSON.parse`, but throws a TypeError if a number would change when it is written again, as a 64-bit ID does. */
export function parseExactJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  for (const [, number] of text.matchAll(STRING_OR_NUMBER))
    if (number !== undefined && !isExact(number))
      throw new TypeError(`JavaScript would round its number ${number.slice(0, 40)}`);
  return value;
}

function isExact(number: string): boolean {
  const [digits, kept] = [number, String(Number(number))].map(significantDigits) as [string, string];
  if (digits === kept) return true;
  // Other languages write a double with more digits than it needs, as in 0.10000000000000001.
  const isFraction = /\.\d*[1-9]/.test(number) && kept !== '' && digits.length <= DOUBLE_DIGITS;
  return isFraction && significantDigits(Number(number).toPrecision(digits.length)) === digits;
}

function significantDigits(number: string): string {
  return /[1-9](\d*[1-9])?/.exec(number.replace(/[eE].*|\./g, ''))?.[0] ?? '';
}
