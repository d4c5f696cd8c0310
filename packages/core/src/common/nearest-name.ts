/** "Did you mean" suggestions: finds the known name with the smallest Levenshtein distance. */
import { closest, distance } from 'fastest-levenshtein';

/** Returns the known name nearest to `name`, ignoring case. The first name wins a tie. Throws if `known` is empty. */
export function nearestName(name: string, known: readonly string[]): string {
  const names = known.map(comparable);
  const nearest = known[names.indexOf(closest(comparable(name), names))];
  if (nearest === undefined) throw new TypeError('known is empty: pass at least one name');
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
  const edits = distance(comparable(a), comparable(b));
  // Two swapped letters are two edits.
  if (edits === 2 && [...a].sort().join() === [...b].sort().join()) return true;
  return edits < long.length && edits <= Math.min(3, Math.ceil(long.length / 5));
}

/** Input may be arbitrarily long, so only this many characters are compared. */
const CHARACTERS_MAX = 100;

function comparable(name: string): string {
  return name.slice(0, CHARACTERS_MAX).toLowerCase();
}
