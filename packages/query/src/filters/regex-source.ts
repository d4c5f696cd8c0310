/** Examines and rewrites the text of a regular expression. It never runs one, since that could take exponential time. */

/** Matches an escape or a class, in which no other character has a special meaning. */
const ATOM = String.raw`\\.|\[(?:\\.|[^\]\\])*\]`;
const GROUP = /\((?:\?:)?([^()]*)\)/g;

export function escapeRegex(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');
}

/** Lets a dot match a line feed too, as it does in LogsQL. */
export function withDotAll(source: string): string {
  return source.replace(new RegExp(`${ATOM}|\\.`, 'gs'), (part) => (part === '.' ? '[\\s\\S]' : part));
}

/**
 * Returns words of which one begins every text that a regular expression matches, or undefined if that is not plain to
 * see. A word has only characters that a partition's name may have.
 */
export function namePrefixesOf(source: string): string[] | undefined {
  const branches =
    /^\^\(\?:([^()]*)\)\$$/.exec(source)?.[1]?.split('|') ?? /^\^([^|]*)$/.exec(source)?.slice(1);
  const words = branches?.map((branch) =>
    /^\w(?:[\w-]|\\[.-]){0,63}(?![?*{])/.exec(branch)?.[0].replaceAll('\\', ''),
  );
  return words?.every((word) => word !== undefined) ? [...new Set(words)] : undefined;
}

/** Whether a valid regular expression matches the empty text. */
export function matchesEmpty(source: string): boolean {
  const hasEmptyBranch = (flat: string): boolean =>
    flat
      .replace(/[\^$](?:[*+?]|\{[\d,]+\})?\??/g, '')
      .replace(/.(?:[*?]|\{0(?:,\d*)?\})\??/gs, '')
      .split('|')
      .includes('');
  // From the inside out, each part becomes ^ if it matches the empty text, and otherwise x.
  let rest = source.replace(new RegExp(ATOM, 'gs'), (atom) => (atom === '\\B' ? '^' : 'x'));
  for (let before = ''; before !== rest;)
    [before, rest] = [rest, rest.replace(GROUP, (_, inner: string) => (hasEmptyBranch(inner) ? '^' : 'x'))];
  return hasEmptyBranch(rest);
}
