/** Finds what JSON.parse does not report: the line of a syntax error, and a key whose first value it drops. */
// Node.js loads the package's UMD build, because its ES modules omit file extensions. Bundlers cannot follow the UMD
// build's require() calls, so they must leave the package external, like the native dependencies.
import { type JSONVisitor, printParseErrorCode, visit } from 'jsonc-parser';
import { isObject } from './is-object.ts';

/** The longest input that is diagnosed. Anything longer is machine-generated, and not worth the time. */
export const TYPED_CHARACTERS_MAX = 100_000;

/** Returns a message such as `line 3, column 1: comma expected`, or undefined if it cannot diagnose the error. */
export function jsonSyntaxError(text: string): string | undefined {
  if (text.length > TYPED_CHARACTERS_MAX) return undefined;
  let first: string | undefined;
  walk(text, {
    onError(...[code, offset, length, line, column]) {
      if (first !== undefined) return;
      const what = printParseErrorCode(code)
        .replace(/\B[A-Z]/g, ' $&')
        .toLowerCase();
      const where = length === 0 ? 'the end' : text.slice(offset, offset + Math.min(length, 40));
      first = `line ${line + 1}, column ${column + 1}: ${what} at ${where}`;
    },
  });
  return first;
}

/** Returns the dotted path of the first key that occurs twice in one object. `text` must be valid JSON. */
export function duplicateKeyOf(text: string): string | undefined {
  const open: Set<string>[] = [];
  let first: string | undefined;
  walk(text, {
    onObjectBegin: () => void open.push(new Set()),
    onObjectEnd: () => open.pop(),
    onObjectProperty(key, ...[, , , , path]) {
      if (open.at(-1)?.has(key)) first ??= [...path(), key].join('.');
      open.at(-1)?.add(key);
    },
  });
  return first;
}

function walk(text: string, visitor: JSONVisitor): void {
  try {
    visit(text, visitor, { disallowComments: true });
  } catch (thrown) {
    // The parser is recursive. Input that overflows the stack is nested deeper than any schema allows.
    if (!(thrown instanceof RangeError)) throw thrown;
  }
}

/**
 * Rules out duplicate keys in a flat object, such as the body of a write, in a twentieth of the parser's time. `parsed`
 * is the value of `text`. The colon after a key follows white space or a closing quote, so a text with no more such
 * colons than `parsed` has keys repeats none.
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
