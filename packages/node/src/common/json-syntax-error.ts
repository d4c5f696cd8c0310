/** Explains JSON syntax errors to a person. JSON.parse reports no line, and in some versions no position. */
// Node.js loads the package's UMD build, because its ES modules omit file extensions. Bundlers cannot follow the UMD
// build's require() calls, so they must leave the package external, like the native dependencies.
import { printParseErrorCode, visit } from 'jsonc-parser';

export const BACKSLASH = 'a backslash in a string must be doubled: \\\\';

/** Common mistakes, recognized by how the invalid text begins. */
const MISTAKES: readonly (readonly [begin: RegExp, why: string])[] = [
  [/^(?:\/\/|\/\*|#)/, 'JSON has no comments'],
  [/^['\u2018-\u201f\u00ab\u00bb]/, 'strings must use straight double quotes: "like this"'],
  [/^"(?:[^"\\\n]|\\["\\/bfnrt])*\\(?:[^"\\/bfnrtu]|u(?![0-9a-fA-F]{4}))/, BACKSLASH],
  [/^"/, 'unterminated string'],
  [/^[A-Za-z_$][\w$]*\s*:/, 'keys must use double quotes: "like this"'],
];

/** The longest input that is diagnosed. Anything longer is machine-generated, and not worth the time. */
export const TYPED_CHARACTERS_MAX = 100_000;

/** Returns a message such as `line 3: JSON has no comments`, or undefined if it cannot diagnose the error. */
export function jsonSyntaxError(text: string): string | undefined {
  if (text.length > TYPED_CHARACTERS_MAX) return undefined;
  const error = firstError(text);
  if (error === undefined || error.offset === text.length) return undefined;
  const at = startOfWord(text, error.offset);
  const before = text.slice(0, at);
  return `line ${before.split('\n').length}: ${explain(error, before, text.slice(at, at + 1000))}`;
}

interface ParseError {
  readonly code: ReturnType<typeof printParseErrorCode>;
  readonly offset: number;
  readonly length: number;
}

function firstError(text: string): ParseError | undefined {
  let first: ParseError | undefined;
  const stop = new Error('stop at the first error');
  try {
    visit(
      text,
      {
        onError(code, offset, length) {
          first = { code: printParseErrorCode(code), offset, length };
          throw stop;
        },
      },
      { disallowComments: true },
    );
  } catch (thrown) {
    // The parser is recursive: deeply nested input overflows the stack, and gets no diagnosis.
    if (thrown !== stop && !(thrown instanceof RangeError)) throw thrown;
  }
  return first;
}

/**
 * Returns the start of the word or number at `offset`. The parser splits a malformed number such as 08080 into two
 * tokens, and reports the second.
 */
function startOfWord(text: string, offset: number): number {
  let at = offset;
  while (/[\w.]/.test(text.charAt(offset)) && /[\w.+-]/.test(text.charAt(at - 1))) at -= 1;
  return at;
}

function explain({ code, offset, length }: ParseError, before: string, rest: string): string {
  if (/^[}\]]/.test(rest) && before.trimEnd().endsWith(',')) return `trailing comma before ${rest.charAt(0)}`;
  const lacksSeparator = code === 'CommaExpected' || code === 'ColonExpected' || code === 'EndOfFileExpected';
  if (lacksSeparator && offset === before.length && /^["{[\w-]/.test(rest))
    return `a comma or a colon is missing before ${rest.slice(0, Math.min(length, 40))}`;
  const mistake = MISTAKES.find(([begin]) => begin.test(rest));
  return mistake?.[1] ?? `unexpected token at ${JSON.stringify(rest.slice(0, 10))}`;
}
