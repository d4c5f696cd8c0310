/** Reads stored values for display. Numbers are never converted, and repeated keys keep their order. */
import type { Entry } from './list.ts';

type JsonType = 'object' | 'array' | 'string' | 'number' | 'boolean' | 'null';

export interface Value {
  /** The kind of value. The type `text` means UTF-8 that is not JSON. */
  readonly type: JsonType | 'text' | 'bytes' | 'deleted';
  /** The content of a JSON string, and anything else as it is stored. */
  readonly text: string;
}

export interface Field extends Value {
  /** The path that a query uses: `items.id`. */
  readonly name: string;
  /** The path with positions in arrays: `items[2].id`. */
  readonly label: string;
  /** Where the field's JSON is in the text of the value. */
  readonly start: number;
  readonly end: number;
}

export const FIELDS_MAX = 200;
const DEPTH_MAX = 100;

const TYPES: Readonly<Record<string, JsonType>> = {
  '{': 'object',
  '[': 'array',
  '"': 'string',
  t: 'boolean',
  f: 'boolean',
  n: 'null',
};
/** Splits valid JSON. An empty object or array is one token. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],]|[^\s{}[\],:"]+/g;

export function valueIn({ message, messageBase64 = '', deleted }: Entry): Value {
  if (deleted) return { type: 'deleted', text: '' };
  if (message === undefined) return { type: 'bytes', text: atob(messageBase64).replace(/[^ -[\]-~]/g, hex) };
  return isJson(message) ? jsonValue(message) : { type: 'text', text: message };
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

const hex = (byte: string) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`;

function jsonValue(json: string): Value {
  const type = TYPES[json.trimStart().charAt(0)] ?? 'number';
  return { type, text: type === 'string' ? JSON.parse(json) : json };
}

/**
 * Returns the leaf fields of a JSON object or array, or of an object encoded in a JSON string. Stops at FIELDS_MAX + 1,
 * so that the caller can detect truncation.
 */
export function fieldsOf({ type, text }: Value): Field[] {
  const isNested = type === 'string' && /^\s*\{/.test(text) && isJson(text);
  if (type !== 'object' && type !== 'array' && !isNested) return [];
  const fields: Field[] = [];
  const path: (string | number)[] = [];
  let isKey = false;
  for (const { 0: token, index: start } of text.matchAll(TOKEN)) {
    const place = path.at(-1);
    if (token === '{' || token === '[') path.push(token === '{' ? '' : 0);
    else if (token === '}' || token === ']') path.pop();
    else if (token === ',') path[path.length - 1] = typeof place === 'number' ? place + 1 : '';
    else if (isKey) path[path.length - 1] = JSON.parse(token);
    else if (path.length > 0)
      fields.push({ ...jsonValue(token), ...namesOf(path), start, end: start + token.length });
    if (fields.length > FIELDS_MAX || path.length > DEPTH_MAX) break;
    isKey = token === '{' || (token === ',' && typeof place === 'string');
  }
  return fields;
}

function namesOf(path: readonly (string | number)[]): Pick<Field, 'name' | 'label'> {
  return {
    name: path.filter((step) => typeof step === 'string').join('.'),
    label: path
      .map((step, i) => (typeof step === 'number' ? `[${step}]` : i === 0 ? step : `.${step}`))
      .join(''),
  };
}

/** The exact bytes of a value. A string stands for its UTF-8. */
export function storedBytes({
  message,
  messageBase64 = '',
}: Pick<Entry, 'message' | 'messageBase64'>): string | Uint8Array<ArrayBuffer> {
  return message ?? Uint8Array.from(atob(messageBase64), (byte) => byte.charCodeAt(0));
}
