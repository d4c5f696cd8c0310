/** Explains JSON syntax errors to a person. JSON.parse reports no line, and in some versions no position. */
const TOKEN =
  /\s+|"(?:[^"\\\t\n\r]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"|-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?(?![\w.])|(?:true|false|null)\b|[{}[\],:]/y;

export const BACKSLASH = 'a backslash in a string must be doubled: \\\\';

/** Common mistakes, recognized by how the invalid text begins. */
const MISTAKES: readonly (readonly [begin: RegExp, why: string])[] = [
  [/^(?:\/\/|\/\*|#)/, 'JSON has no comments'],
  [/^['\u2018-\u201f\u00ab\u00bb]/, 'strings must use straight double quotes: "like this"'],
  [/^"(?:[^"\\\n]|\\["\\/bfnrt])*\\(?:[^"\\/bfnrtu]|u(?![0-9a-fA-F]{4}))/, BACKSLASH],
  [/^"/, 'unterminated string'],
  [/^[A-Za-z_$][\w$]*\s*:/, 'keys must use double quotes: "like this"'],
];

/** Longer input is machine-generated rather than typed, and not worth the time to diagnose. */
export const TYPED_CHARACTERS_MAX = 100_000;

/** Returns a message such as `line 3: JSON has no comments`, or undefined if it cannot diagnose the error. */
export function jsonSyntaxError(text: string): string | undefined {
  if (text.length > TYPED_CHARACTERS_MAX) return undefined;
  const located = (at: number, why: string) => `line ${text.slice(0, at).split('\n').length}: ${why}`;
  let before = '';
  for (let at = 0; at < text.length; at = TOKEN.lastIndex) {
    TOKEN.lastIndex = at;
    const [token] = TOKEN.exec(text) ?? [];
    if (token === undefined) {
      const rest = text.slice(at, at + 1000);
      const why = MISTAKES.find(([begin]) => begin.test(rest))?.[1];
      return located(at, why ?? `unexpected token at ${JSON.stringify(rest.slice(0, 10))}`);
    }
    if (token.trim() === '') continue;
    if (before === ',' && /^[}\]]/.test(token)) return located(at, `trailing comma before ${token}`);
    if (/["}\]\w]$/.test(before) && /^["{[\w-]/.test(token))
      return located(at, `a comma or a colon is missing before ${token.slice(0, 40)}`);
    before = token;
  }
  return undefined;
}
