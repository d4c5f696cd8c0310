/** "Did you mean" suggestions: finds the known name with the smallest Levenshtein distance. */

/** Returns the known name nearest to `name`, ignoring case. The first name wins a tie. Throws if `known` is empty. */
export function nearestName(name: string, known: readonly string[]): string {
  const [first, ...others] = known;
  if (first === undefined) throw new TypeError('known is empty: pass at least one name');
  let nearest = first;
  let least = distance(name, first);
  for (const other of others) {
    const edits = distance(name, other);
    if (edits >= least) continue;
    least = edits;
    nearest = other;
  }
  return nearest;
}

/**
 * Returns the nearest known name of which `name` is a likely typo, or a longer or shorter form; undefined if none is.
 */
export function similarName(name: string, known: readonly string[]): string | undefined {
  const similar = known.filter((other) => areSimilar(name.toLowerCase(), other.toLowerCase()));
  return similar.length === 0 ? undefined : nearestName(name, similar);
}

/** Returns the advice for an unknown name: a similar known name after `prefix`, or else all of them. */
export function adviceForName(name: string, known: readonly string[], prefix = ''): string {
  const similar = similarName(name, known);
  return similar === undefined ? `expected one of ${known.join(', ')}` : `did you mean ${prefix}${similar}?`;
}

function areSimilar(a: string, b: string): boolean {
  const [short, long] = a.length < b.length ? [a, b] : [b, a];
  if (short.length >= 4 && long.includes(short)) return true;
  const edits = distance(a, b);
  // Two swapped letters are two edits.
  if (edits === 2 && [...a].sort().join() === [...b].sort().join()) return true;
  return edits < long.length && edits <= Math.min(3, Math.ceil(long.length / 5));
}

/** Input may be arbitrarily long, so only this many characters are compared. */
const CHARACTERS_MAX = 100;

function distance(one: string, other: string): number {
  const a = one.slice(0, CHARACTERS_MAX).toLowerCase();
  const b = other.slice(0, CHARACTERS_MAX).toLowerCase();
  let before = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = (before[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      row.push(Math.min(replaced, (before[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1));
    }
    before = row;
  }
  return before[b.length] ?? 0;
}
