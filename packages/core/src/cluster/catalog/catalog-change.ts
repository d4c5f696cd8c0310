/**
 * The proposer for a change to one catalog entry. The change takes effect once a majority has accepted it.
 *
 *   promises --> learning --> content --> acceptances of the peers, then of this node --> announce --> nothing
 *      ^              \--one that others have begun--> acceptances ... --> announce --\
 *      \-----------------------------------------------------------------------------/
 *
 * Each entry is a separate CASPaxos register (Rystsov, 2018). A change builds on the entry that a majority
 * reported, with a ballot above all their promises. Any two majorities intersect, so the next proposer finds
 * any accepted proposal, completes it if it was never announced, and continues from there. A proposal that
 * cannot have been chosen is overwritten, so a change reported as failed never takes effect later.
 *
 * An entry that changes the replica set or removes records must also be accepted by majorities of the old and
 * new replica sets, and carries those lists for any proposer that completes it. Those acceptors hold no
 * record above the floor, and accept none until they learn the outcome (catalog-state.ts). Every write needs
 * one of them, so no acknowledged write is left behind.
 *
 * If some nodes accept the change while others reject its ballot as too low (after a higher promise, or
 * CatalogState.seal()), the change continues: it completes its own proposal, or proposes again if the entry is
 * unchanged. Otherwise its outcome is unknown.
 *
 * This node accepts last, and only if that completes the majority, so a proposal that reaches no peer leaves
 * no trace. This is a pure state machine: the caller performs each step and passes in the responses.
 */

import type { CatalogEntry, ProposedEntry } from '../../ports/stored/catalog.ts';
import { majorityOf } from '../../quorum/consistency-levels.ts';
import {
  compareVersions,
  laterVersion,
  VERSION_LOWEST,
  type Version,
} from '../../record/versions-and-ids.ts';
import { haveSameContent } from './catalog-entry.ts';
import type { CatalogAcceptance, CatalogPromise } from './catalog-state.ts';

export type EntryContent = Pick<CatalogEntry, 'exists' | 'options' | 'floor'>;

/** The step that the caller must perform next for a catalog change. */
export type ChangeStep =
  /** Request promises from all reachable nodes. */
  | { readonly need: 'promises'; readonly version: Version }
  /** Learn these committed entries locally. */
  | { readonly need: 'learning'; readonly entries: readonly CatalogEntry[] }
  /** Compute the new content of the entry. */
  | { readonly need: 'content' }
  /** Ask these nodes to accept, after sending them the committed entry that the proposal builds on. */
  | { readonly need: 'acceptances'; readonly entry: ProposedEntry; readonly nodes: readonly string[] }
  /** Announce the committed entry to all reachable nodes. */
  | { readonly need: 'announce'; readonly entry: CatalogEntry }
  | { readonly need: 'nothing'; readonly outcome: ChangeOutcome };

export type ChangeOutcome =
  | 'changed'
  /** No majority responded. Nothing was changed. */
  | 'unreached'
  /** A concurrent change interfered. Nothing was changed. */
  | 'contested'
  /** The current replicas hold records of the partition. Nothing was changed. */
  | 'in-use'
  /** Some nodes may have accepted the change. A later change will resolve it. */
  | 'unknown';

export interface CatalogChangeOptions {
  readonly self: string;
  readonly partition: string;
  readonly nodes: readonly string[];
  /** Returns a new ballot: a version above all that this node has seen. */
  readonly nextVersion: () => Version;
  /** Raises this node's ballot counter to a counter that another node has seen. */
  readonly raise: (counter: number) => void;
  /** Extra node lists, besides the cluster, whose majorities must accept an entry. */
  readonly listsFor: (entry: CatalogEntry) => readonly (readonly string[])[];
}

const ROUNDS_MAX = 5;

export class CatalogChange {
  readonly #options: CatalogChangeOptions;
  #rounds = 0;
  #version: Version | undefined;
  /** The promises received in this round. */
  #promises: ReadonlyMap<string, CatalogPromise> = new Map();
  #entry: CatalogEntry | undefined;
  #isCompletion = false;
  /** This change's partly accepted ballots, and the committed version that it was based on. */
  #left: { readonly versions: readonly Version[]; readonly madeOf: Version } | undefined;
  #committed: Version = VERSION_LOWEST;
  /** A majority of each list must accept the proposal. */
  #lists: readonly (readonly string[])[] = [];
  #accepted = new Set<string>();
  /** Nodes whose stores were replaced during this round. */
  readonly #replaced = new Set<string>();
  /** The nodes most recently asked to accept. */
  #requested: readonly string[] = [];

  constructor(options: CatalogChangeOptions) {
    this.#options = options;
  }

  start(): ChangeStep {
    return this.#round();
  }

  /**
   * Whether some nodes have accepted the change although it is not known to be committed. If the caller stops now, the
   * outcome is unknown.
   */
  get isInDoubt(): boolean {
    return this.#left !== undefined;
  }

  /**
   * Records that a node's store was replaced. The old store's responses in this round then count toward no majority.
   */
  storeReplaced(node: string): void {
    this.#replaced.add(node);
  }

  promised(responses: ReadonlyMap<string, CatalogPromise>): ChangeStep {
    for (const { clock } of responses.values()) this.#options.raise(clock);
    const given = new Map([...responses].filter(([, { isGiven }]) => isGiven));
    this.#promises = given;
    const needed = majorityOf(this.#options.nodes.length);
    if (responses.size < needed) return this.#end('unreached');
    if (given.size < needed) return this.#round();
    return { need: 'learning', entries: [...given.values()].flatMap(({ entry }) => entry ?? []) };
  }

  learned(): ChangeStep {
    this.#committed = [...this.#promises.values()]
      .flatMap(({ entry }) => entry?.version ?? [])
      .reduce(laterVersion, VERSION_LOWEST);
    // A later proposer may already have completed this change, which must not be applied twice.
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

  /** Takes the responses to the accept requests. */
  accepted(responses: ReadonlyMap<string, CatalogAcceptance>): ChangeStep {
    const { self } = this.#options;
    const entry = this.#entry;
    if (entry === undefined) throw new TypeError('nothing was proposed yet');
    for (const [node, response] of responses) if (response === 'accepted') this.#accepted.add(node);
    const accepted = [...this.#accepted];
    // @mutation chosen-by-too-few
    if (this.#isMajority(accepted)) return { need: 'announce', entry: { ...entry, chosen: true } };
    if (!this.#requested.includes(self) && this.#promises.has(self) && this.#isMajority([...accepted, self]))
      return this.#requestAcceptance(entry, [self]);
    if (this.#isCompletion) return this.#end('contested');
    const isInUse = [...responses.values()].includes('in-use');
    const haveAllResponded = this.#requested.every((node) => responses.has(node));
    if (haveAllResponded && this.#accepted.size === 0) return isInUse ? this.#end('in-use') : this.#round();
    if (!haveAllResponded || isInUse) return end('unknown');
    const { versions = [], madeOf = this.#committed } = this.#left ?? {};
    this.#left = { versions: [...versions, entry.version], madeOf };
    return this.#round();
  }

  /** Takes the nodes that have learned the committed entry. */
  announced(nodes: ReadonlySet<string>): ChangeStep {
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
    if (!this.#isMajority(promised)) return this.#end('unreached');
    return this.#requestAcceptance(
      entry,
      promised.filter((node) => node !== self),
    );
  }

  #requestAcceptance(entry: CatalogEntry, nodes: readonly string[]): ChangeStep {
    this.#requested = nodes;
    const [, ...lists] = this.#lists;
    return { need: 'acceptances', entry: { ...entry, lists }, nodes };
  }

  /**
   * The latest proposal that may have been chosen but is not known to be committed. Once one is chosen, every
   * later one either completes it or builds on it and was accepted by nodes that know it is committed. So no
   * proposal whose content differs from the latest can have been chosen.
   */
  #begunEntry(): ProposedEntry | undefined {
    const promises = [...this.#promises.values()];
    const [latest, ...earlier] = promises
      .flatMap(({ accepted }) => accepted ?? [])
      .filter(({ version }) => compareVersions(version, this.#committed) > 0)
      .sort((a, b) => compareVersions(b.version, a.version));
    // @mutation begun-entry-overwritten
    if (latest === undefined) return undefined;
    return [latest, ...earlier.filter((entry) => haveSameContent(entry, latest))].find((entry) =>
      this.#mayBeChosen(entry),
    );
  }

  /**
   * Whether a majority may have accepted the proposal. A node may have accepted it if it gave no promise in this round,
   * or has accepted the same content at that ballot or a later one.
   */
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

  /** Ends a change that is not known to be committed anywhere. */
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

function haveMajorities(lists: readonly (readonly string[])[], nodes: readonly string[]): boolean {
  return lists.every((list) => list.filter((node) => nodes.includes(node)).length >= majorityOf(list.length));
}

function end(outcome: ChangeOutcome): ChangeStep {
  return { need: 'nothing', outcome };
}
