/** JSON.parse keeps the last of two keys with one name and says nothing: what the first one said would be lost. */

interface OpenPart {
  /** Of the object; undefined in a list. */
  readonly keys: Set<string> | undefined;
  key: string;
}

/** A text, with the colon that makes it a key; or a bracket. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"(\s*:)?|[{}[\]]/g;

/** The first key that stands twice in one object, with the keys that lead there; `text` is JSON. */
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
