/**
 * Where a text that should be JSON is not, and why, in words for whoever typed it: JSON.parse names no line, and in some
 * versions no place at all.
 */
const TOKEN =
  /\s+|"(?:[^"\\\t\n\r]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"|-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?(?![\w.])|(?:true|false|null)\b|[{}[\],:]/y;

export const BACKSLASH = 'a backslash in a text is written twice: \\\\';

/** What people write that JSON does not have, by how it begins. */
const WORDS: readonly (readonly [begin: RegExp, why: string])[] = [
  [/^(?:\/\/|\/\*|#)/, 'JSON has no comments'],
  [/^['\u2018-\u201f\u00ab\u00bb]/, 'texts stand in straight double quotes: "like this"'],
  [/^"(?:[^"\\\n]|\\["\\/bfnrt])*\\(?:[^"\\/bfnrtu]|u(?![0-9a-fA-F]{4}))/, BACKSLASH],
  [/^"/, 'a text does not end in its line'],
  [/^[A-Za-z_$][\w$]*\s*:/, 'keys stand in double quotes: "like this"'],
];

/** Whoever types a text types no more, and what a program has sent by the megabyte is not worth the time. */
export const TYPED_CHARACTERS_MAX = 100_000;

/** `line 3: JSON has no comments`; undefined for a fault that needs other words. */
export function jsonSyntaxError(text: string): string | undefined {
  if (text.length > TYPED_CHARACTERS_MAX) return undefined;
  const told = (at: number, why: string) => `line ${text.slice(0, at).split('\n').length}: ${why}`;
  let before = '';
  for (let at = 0; at < text.length; at = TOKEN.lastIndex) {
    TOKEN.lastIndex = at;
    const [token] = TOKEN.exec(text) ?? [];
    if (token === undefined) {
      const rest = text.slice(at, at + 1000);
      const why = WORDS.find(([begin]) => begin.test(rest))?.[1];
      return told(at, why ?? `nothing in JSON begins with ${JSON.stringify(rest.slice(0, 10))}`);
    }
    if (token.trim() === '') continue;
    if (before === ',' && /^[}\]]/.test(token))
      return told(at, `there is a comma before ${token}, and nothing behind it`);
    if (/["}\]\w]$/.test(before) && /^["{[\w-]/.test(token))
      return told(at, `a comma or a colon is missing before ${token.slice(0, 40)}`);
    before = token;
  }
  return undefined;
}
