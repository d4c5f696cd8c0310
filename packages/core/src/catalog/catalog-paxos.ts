/**
 * Changes one partition's entry in the catalog, so that it is in force once a majority has accepted it, and not before.
 *
 *   promises --> learning --> content --> acceptances of the others, then of this node --> telling --> nothing
 *      ^              \--one that others have begun--> acceptances ... --> telling --\
 *      \-----------------------------------------------------------------------------/
 *
 * Each entry is a register of its own under CASPaxos (Rystsov, 2018): a change is made of the entry that a majority told,
 * with a version above all that it had promised. Any two majorities share a node, so whoever changes the entry next meets
 * what a majority had accepted before, completes it if nobody was told, and goes on from there. What too few have accepted
 * to be chosen is left out, and overwritten: nothing that is told to have failed takes effect later.
 *
 * An entry that changes who the primaries are, or removes records, is accepted by majorities of the old and the new ones
 * too, and lists them for whoever completes it. None of those holds a record above the floor then, or takes one before it
 * knows what was chosen (catalog-state.ts); a write needs one of them, so none that was acknowledged is left behind.
 *
 * Where some have accepted the change and others had promised more by then, or are sealed, it goes on: it completes what it
 * finds of its own, and proposes it again where nobody has changed the entry since. Else its outcome is unknown.
 *
 * This node accepts last, when that makes the majority: what it fails to reach the others with lies nowhere.
 * Pure: the shell asks nodes for what a step needs, and hands in what they said. Nodes of an older build take what they are
 * told and promise nothing: they count as if they had accepted.
 */
import { majorityOf } from '../consistency.js';
import { compareVersions, VERSION_LOWEST, type Version } from '../version.js';
import { type CatalogEntry, haveSameContent, type ProposedEntry } from './catalog-entry.js';
import type { CatalogAcceptance, CatalogPromise } from './catalog-state.js';

export type EntryContent = Pick<CatalogEntry, 'exists' | 'options' | 'floor'>;

/** What is needed next. */
export type ChangeStep =
  /** Of all nodes that can be reached. */
  | { readonly need: 'promises'; readonly version: Version }
  /** These are in force, and to be known here. */
  | { readonly need: 'learning'; readonly entries: readonly CatalogEntry[] }
  /** What becomes of the partition. */
  | { readonly need: 'content' }
  /** Of these nodes, which are told first what is in force here: the entry builds on that. */
  | { readonly need: 'acceptances'; readonly entry: ProposedEntry; readonly nodes: readonly string[] }
  /** All nodes that can be reached are told that it is in force. */
  | { readonly need: 'telling'; readonly entry: CatalogEntry }
  | { readonly need: 'nothing'; readonly outcome: ChangeOutcome };

export type ChangeOutcome =
  | 'changed'
  /** No majority answered: nothing was changed. */
  | 'unreached'
  /** Others change it at the same time: nothing was changed. */
  | 'contested'
  /** Records lie where the partition is placed now: nothing was changed. */
  | 'in-use'
  /** Some nodes have accepted it, or may have: one of the next changes ends it. */
  | 'unknown';

export interface CatalogChangeOptions {
  readonly self: string;
  readonly partition: string;
  readonly nodes: readonly string[];
  /** A version above all that this node has seen. */
  readonly nextVersion: () => Version;
  /** Another node has seen this counter. */
  readonly raise: (counter: number) => void;
  /** Lists of nodes of which majorities must accept an entry, beside all nodes. */
  readonly listsFor: (entry: CatalogEntry) => readonly (readonly string[])[];
}

const ROUNDS_MAX = 5;

export class CatalogChange {
  readonly #options: CatalogChangeOptions;
  #rounds = 0;
  #version: Version | undefined;
  /** Of the nodes that have promised, in this round. */
  #promises: ReadonlyMap<string, CatalogPromise> = new Map();
  /** Those of an older build. */
  #older: readonly string[] = [];
  #entry: CatalogEntry | undefined;
  #isCompletion = false;
  /** Versions of this change that some nodes have accepted, and the version in force that it was made of. */
  #left: { readonly versions: readonly Version[]; readonly madeOf: Version } | undefined;
  #committed: Version = VERSION_LOWEST;
  /** Of each of these a majority must accept it. */
  #lists: readonly (readonly string[])[] = [];
  #accepted = new Set<string>();
  /** Nodes whose stores were replaced during this round. */
  readonly #replaced = new Set<string>();
  /** Who was asked last to accept it. */
  #asked: readonly string[] = [];

  constructor(options: CatalogChangeOptions) {
    this.#options = options;
  }

  start(): ChangeStep {
    return this.#round();
  }

  /** Some nodes have accepted it, and it is not known to be in force: whatever ends it now leaves its outcome unknown. */
  get isInDoubt(): boolean {
    return this.#left !== undefined;
  }

  /** A node has a new store: what its predecessor said in this round no longer counts toward a majority. */
  storeReplaced(node: string): void {
    this.#replaced.add(node);
  }

  /** Of those that answered; 'older' is a node that knows nothing of promises. */
  promised(answers: ReadonlyMap<string, CatalogPromise | 'older'>): ChangeStep {
    const given = new Map<string, CatalogPromise>();
    const older: string[] = [];
    for (const [node, answer] of answers) {
      if (answer === 'older') older.push(node);
      else {
        this.#options.raise(answer.clock);
        if (answer.isGiven) given.set(node, answer);
      }
    }
    this.#promises = given;
    this.#older = older;
    const needed = majorityOf(this.#options.nodes.length);
    if (answers.size < needed) return this.#end('unreached');
    if (given.size + older.length < needed) return this.#round();
    return { need: 'learning', entries: [...given.values()].flatMap(({ entry }) => entry ?? []) };
  }

  learned(): ChangeStep {
    this.#committed = [...this.#promises.values()]
      .flatMap(({ entry }) => entry?.version ?? [])
      .reduce(laterOf, VERSION_LOWEST);
    // Whoever has changed the entry since may have completed this change before, which must not be made twice.
    if (this.#left !== undefined && compareVersions(this.#committed, this.#left.madeOf) > 0)
      return this.#end('unknown');
    const begun = this.#begunEntry();
    if (begun === undefined) return { need: 'content' };
    this.#isCompletion = !this.#isOwn(begun);
    return this.#propose(begun, this.#listsOf(begun));
  }

  content(content: EntryContent): ChangeStep {
    this.#isCompletion = false;
    return this.#propose(content);
  }

  /** Of those that answered. */
  accepted(answers: ReadonlyMap<string, CatalogAcceptance>): ChangeStep {
    const { self } = this.#options;
    const entry = this.#entry;
    if (entry === undefined) throw new TypeError('nothing was proposed yet');
    for (const [node, answer] of answers) if (answer === 'accepted') this.#accepted.add(node);
    const accepted = [...this.#accepted, ...this.#older];
    if (this.#isMajority(accepted)) return { need: 'telling', entry: { ...entry, chosen: true } };
    if (!this.#asked.includes(self) && this.#promises.has(self) && this.#isMajority([...accepted, self]))
      return this.#ask(entry, [self]);
    if (this.#isCompletion) return this.#end('contested');
    const isInUse = [...answers.values()].includes('in-use');
    const haveAllAnswered = this.#asked.every((node) => answers.has(node));
    if (haveAllAnswered && this.#accepted.size === 0) return isInUse ? this.#end('in-use') : this.#round();
    if (!haveAllAnswered || isInUse) return end('unknown');
    const { versions = [], madeOf = this.#committed } = this.#left ?? {};
    this.#left = { versions: [...versions, entry.version], madeOf };
    return this.#round();
  }

  /** Of those that have it in force. */
  told(nodes: ReadonlySet<string>): ChangeStep {
    if (this.#isCompletion) return this.#round();
    return end(this.#isMajority([...nodes]) ? 'changed' : 'unknown');
  }

  #round(): ChangeStep {
    if (this.#rounds >= ROUNDS_MAX) return this.#end('contested');
    this.#rounds += 1;
    this.#replaced.clear();
    this.#version = this.#options.nextVersion();
    return { need: 'promises', version: this.#version };
  }

  #propose({ exists, options, floor }: EntryContent, came?: ProposedEntry['lists']): ChangeStep {
    const { self, partition, nodes, listsFor } = this.#options;
    if (this.#version === undefined) throw new TypeError('no version was promised yet');
    const entry = { partition, version: this.#version, exists, options, floor };
    const lists = came ?? listsFor(entry);
    this.#entry = entry;
    this.#lists = [nodes, ...lists];
    this.#accepted = new Set();
    const promised = [...this.#promises.keys()];
    if (!this.#isMajority([...promised, ...this.#older])) return this.#end('unreached');
    return this.#ask(
      entry,
      promised.filter((node) => node !== self),
    );
  }

  #ask(entry: CatalogEntry, nodes: readonly string[]): ChangeStep {
    this.#asked = nodes;
    const [, ...lists] = this.#lists;
    return { need: 'acceptances', entry: { ...entry, lists }, nodes };
  }

  /**
   * The latest entry that may have been chosen, and that nobody has told to be in force. Once one is chosen, each later one
   * completes it, or builds on it and was accepted by nodes that know it to be in force: so none that says anything else than
   * the latest was ever chosen.
   */
  #begunEntry(): ProposedEntry | undefined {
    const promises = [...this.#promises.values()];
    const [latest, ...earlier] = promises
      .flatMap(({ accepted }) => accepted ?? [])
      .filter(({ version }) => compareVersions(version, this.#committed) > 0)
      .sort((a, b) => compareVersions(b.version, a.version));
    if (latest === undefined) return undefined;
    return [latest, ...earlier.filter((entry) => haveSameContent(entry, latest))].find((entry) =>
      this.#mayBeChosen(entry),
    );
  }

  /** Whoever has accepted it again since may have accepted it before, and so may whoever is silent. */
  #mayBeChosen(entry: ProposedEntry): boolean {
    const mayHaveAccepted = (node: string) => {
      const promise = this.#promises.get(node);
      if (promise === undefined) return true;
      const { accepted } = promise;
      return (
        accepted !== undefined &&
        compareVersions(accepted.version, entry.version) >= 0 &&
        haveSameContent(accepted, entry)
      );
    };
    const { nodes } = this.#options;
    return haveMajorities([nodes, ...this.#listsOf(entry)], nodes.filter(mayHaveAccepted));
  }

  #isOwn({ version }: ProposedEntry): boolean {
    return this.#left?.versions.some((own) => compareVersions(own, version) === 0) ?? false;
  }

  #listsOf(entry: ProposedEntry): readonly (readonly string[])[] {
    return entry.lists ?? this.#options.listsFor(entry);
  }

  /** Of a change that came into force nowhere, as far as it is known here. */
  #end(outcome: 'unreached' | 'contested' | 'in-use' | 'unknown'): ChangeStep {
    return end(this.#left === undefined ? outcome : 'unknown');
  }

  #isMajority(nodes: readonly string[]): boolean {
    return haveMajorities(
      this.#lists,
      nodes.filter((node) => !this.#replaced.has(node)),
    );
  }
}

function laterOf(a: Version, b: Version): Version {
  return compareVersions(a, b) > 0 ? a : b;
}

function haveMajorities(lists: readonly (readonly string[])[], nodes: readonly string[]): boolean {
  return lists.every((list) => list.filter((node) => nodes.includes(node)).length >= majorityOf(list.length));
}

function end(outcome: ChangeOutcome): ChangeStep {
  return { need: 'nothing', outcome };
}
