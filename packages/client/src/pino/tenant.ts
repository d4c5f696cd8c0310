/**
 * Recognizes the spool files that belong to a cluster and a prefix. A program may never have reached its cluster, so
 * that is known only by its addresses: two lists that share one are taken for the same cluster.
 */
import { hash } from 'node:crypto';

const MARK_LENGTH = 12;
/** The most addresses that a file name has room for. */
const MARKS_MAX = 8;
/** The most lists that are tried for a file of an earlier release. That is all parts of a list of 12 addresses. */
const LISTS_MAX = 4096;

export class Tenant {
  /** The tenant's part of a file name: an underscore, and a short hash of each address with the prefix. */
  readonly label: string;
  readonly #nodes: readonly string[];
  readonly #suffix: string;
  readonly #marks: readonly string[];
  #listHashes: ReadonlySet<string> | undefined;

  constructor(nodes: readonly string[], prefix?: string) {
    this.#nodes = nodes.toSorted();
    this.#suffix = prefix === undefined ? '' : ` ${prefix}`;
    const markOf = (node: string) => hashOf(node.replace(/\/+$/, '') + this.#suffix).slice(0, MARK_LENGTH);
    this.#marks = nodes.map(markOf).sort();
    this.label = `_${this.#marks.slice(0, MARKS_MAX).join('')}`;
  }

  owns(label: string): boolean {
    if (label.startsWith('_')) return this.#marks.some((mark) => label.includes(mark));
    // Earlier releases hashed the whole list, which is found again if it is a part of this one.
    this.#listHashes ??= new Set(partsOf(this.#nodes).map((list) => hashOf(list + this.#suffix)));
    return this.#listHashes.has(label);
  }
}

export function hashOf(text: string): string {
  return hash('sha256', text, 'hex').slice(0, 24);
}

/** The lists that remain when addresses are removed, longest first, each joined by commas. */
function partsOf(nodes: readonly string[]): string[] {
  const lists = new Map([[nodes.join(), nodes]]);
  for (const list of lists.values())
    for (let i = 0; i < list.length && lists.size < LISTS_MAX; i++)
      lists.set(list.toSpliced(i, 1).join(), list.toSpliced(i, 1));
  return [...lists.keys()];
}
