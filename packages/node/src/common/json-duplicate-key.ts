/** Detects duplicate keys in JSON. JSON.parse silently keeps the last one and loses the first value. */

import { isObject } from './is-object.js';

interface OpenPart {
  /** The keys seen so far in an object; undefined for an array. */
  readonly keys: Set<string> | undefined;
  key: string;
}

/** Matches a string (with the colon that makes it a key) or a bracket. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"(\s*:)?|[{}[\]]/g;

/** Returns the dotted path of the first key that occurs twice in one object. `text` must be valid JSON. */
export function duplicateKeyOf(text: string): string | undefined {
  const open: OpenPart[] = [];
  // Not matchAll(), which copies the pattern for each text.
  TOKEN.lastIndex = 0;
  for (let match = TOKEN.exec(text); match !== null; match = TOKEN.exec(text)) {
    const [token, colon] = match;
    const part = open.at(-1);
    if (token === '{') open.push({ keys: new Set(), key: '' });
    else if (token === '[') open.push({ keys: undefined, key: '' });
    else if (token === '}' || token === ']') open.pop();
    else if (colon !== undefined && part?.keys !== undefined) {
      part.key = token.includes('\\')
        ? String(JSON.parse(token.slice(0, -colon.length)))
        : token.slice(1, -colon.length - 1);
      if (part.keys.has(part.key)) return open.flatMap(({ key }) => key || []).join('.');
      part.keys.add(part.key);
    }
  }
  return undefined;
}

/**
 * A quick check that rules out duplicate keys in a flat object. `parsed` is the value of `text`. The colon after a key
 * follows white space or a closing quote, so a text with no more such colons than `parsed` has keys repeats none.
 */
export function mayRepeatKey(text: string, parsed: unknown): boolean {
  let left = isObject(parsed) ? Object.keys(parsed).length : 0;
  for (let at = text.indexOf(':'); at >= 0 && left >= 0; at = text.indexOf(':', at + 1)) {
    const before = text.charAt(at - 1);
    const isEscaped = text.charAt(at - 2) === '\\' && text.charAt(at - 3) !== '\\';
    if (before <= ' ' || (before === '"' && !isEscaped)) left--;
  }
  return left < 0;
}
