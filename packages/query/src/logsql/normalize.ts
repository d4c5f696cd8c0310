/** Rewrites the tokens that LogsQL spells in another way, so that the parser can read a query of VictoriaLogs. */
import { QUERY_LIMITS, queryError } from '../filters/query.ts';
import { quote, REGEX_BODY } from '../filters/query-reader.ts';

const TOKEN = new RegExp(
  [
    String.raw`(?<string>"(?:[^"\\]|\\.)*"|(?<![\p{L}\p{N}])(?:'(?:[^'\\]|\\.)*'|\x60[^\x60]*\x60))`,
    String.raw`(?<=^|[\s(:!-])/${REGEX_BODY}/i?(?=[\s)|]|$)`,
    String.raw`(?<operator>(?<=^|[\s()"}!])(?:and|or|not)(?=[\s(!]))`,
    String.raw`(?<negation>(?<=^|[\s(])!\s+|(?<=:)(?:not\s+|-(?=[\p{L}"(~=])(?!inf\b)))`,
    String.raw`(?<call>(?<![\w.])(?:in|i|re|exact|range|seq|[a-z]+_[a-z_]+))\s+(?=\()`,
    String.raw`(?<filter>(?<!\|)\|(?=\s*[*"'\x60{(!~-]))`,
    String.raw`(?<ignored>(?<=^|\s)#[^\n]*|;\s*$)`,
  ].join('|'),
  'gisu',
);
/** The escapes of Go that the parser does not know. Any other escape is matched, so that it is skipped whole. */
const ESCAPE = /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|U(00(?:0[\da-fA-F]|10)[\da-fA-F]{4})|.)|"/gs;

/** Throws BAD_REQUEST if the text is too long. */
export function normalizeLogsql(text: string): string {
  const { lengthMax } = QUERY_LIMITS;
  if (text.length > lengthMax) throw queryError(lengthMax, `a query is limited to ${lengthMax} characters`);
  return text.replace(TOKEN, (token: string, ...rest: unknown[]) => {
    const { string, operator, negation, call, filter, ignored } = rest.at(-1) as Record<
      string,
      string | undefined
    >;
    if (string !== undefined) return doubleQuoted(string);
    if (operator !== undefined) return operator.toUpperCase();
    if (negation !== undefined) return '!';
    if (filter !== undefined) return '| filter ';
    return call ?? (ignored === undefined ? token : ' ');
  });
}

function doubleQuoted(string: string): string {
  const content = string.slice(1, -1);
  if (string.startsWith('`')) return quote(content);
  const decoded = content.replace(ESCAPE, (part: string, byte?: string, unit?: string, point?: string) => {
    const digits = byte ?? unit ?? point;
    if (/^\\(?:x[89a-fA-F]|[0-7])/.test(part))
      throw queryError(0, `the escape ${part} is not supported; write the character`);
    if (digits === undefined) return part === '"' ? '\\"' : part;
    return quote(String.fromCodePoint(Number.parseInt(digits, 16))).slice(1, -1);
  });
  return `"${decoded}"`;
}
