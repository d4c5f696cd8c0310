/** Reads stored values for display. Numbers are never converted, and a repeated key has its last value, as in a query. */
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

type Path = readonly (string | number)[];
/** An object by key, or an array by position, in the order of the text. */
type Container = Map<string | number, Node>;
type Node = Container | { readonly token: string; readonly start: number };

export const FIELDS_MAX = 200;
const DEPTH_MAX = 100;
/** The longest name of an object that a query flattens. */
const NAME_LENGTH_MAX = 200;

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
  const add = (node: Node, path: Path): void => {
    if (node instanceof Map) {
      for (const [step, child] of node) if (fields.length <= FIELDS_MAX) add(child, [...path, step]);
    } else if (path.length > 0) {
      const { token, start } = node;
      fields.push({ ...jsonValue(token), ...namesOf(path), start, end: start + token.length });
    }
  };
  const tree = treeOf(text);
  removeCollisions(tree, '', new Map());
  add(tree, []);
  return fields;
}

/** Parses valid JSON, up to the first value that is nested too deeply. */
function treeOf(json: string): Node {
  const root: Container = new Map();
  const open = [{ container: root, isObject: false }];
  let key: string | undefined;
  for (const { 0: token, index: start } of json.matchAll(TOKEN)) {
    const parent = open.at(-1);
    if (parent === undefined || open.length > DEPTH_MAX + 1) break;
    if (token === ',') continue;
    if (token === '}' || token === ']') open.pop();
    else if (parent.isObject && key === undefined) key = JSON.parse(token);
    else {
      const node: Node = token === '{' || token === '[' ? new Map() : { token, start };
      const step = key ?? parent.container.size;
      // A repeated key moves to its last place.
      parent.container.delete(step);
      parent.container.set(step, node);
      if (node instanceof Map) open.push({ container: node, isObject: token === '{' });
      key = undefined;
    }
  }
  return root.get(0) ?? root;
}

/** Removes the values outside arrays whose dotted name a later value has. `removers` can remove each name so far. */
function removeCollisions(node: Node, prefix: string, removers: Map<string, () => void>): void {
  if (!(node instanceof Map) || node.has(0)) return;
  for (const [key, child] of node) {
    const name = prefix + key;
    const isObject = child instanceof Map ? !child.has(0) : child.token.startsWith('{');
    if (isObject && name.length <= NAME_LENGTH_MAX) removeCollisions(child, `${name}.`, removers);
    else {
      removers.get(name)?.();
      removers.set(name, () => node.delete(key));
    }
  }
}

function namesOf(path: Path): Pick<Field, 'name' | 'label'> {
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
  return message ?? Uint8Array.fromBase64(messageBase64);
}
