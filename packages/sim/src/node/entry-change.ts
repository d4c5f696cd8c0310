/** One change of a partition's entry: core's state machine, which asks all nodes that can be reached for what a step needs. */
import {
  type CatalogAcceptance,
  CatalogChange,
  type CatalogEntry,
  type CatalogPromise,
  type ChangeStep,
  type EntryContent,
  formatVersion,
  listsToAccept,
  type ProposedEntry,
} from '@mendlog/core';
import type { EntryOutcome, NodeCatalog, SimulatedNode, WatchedChange } from './cluster-context.js';
import { askLive } from './peer-call.js';

/** Tells what the entry becomes; undefined where it is to stay as it is. */
export type Decide = (
  before: CatalogEntry | undefined,
  decided: (content: EntryContent | undefined) => void,
) => void;

export interface EntryChangeOptions {
  readonly partition: string;
  readonly incarnation: string;
  readonly decide: Decide;
  readonly ended: (outcome: EntryOutcome) => void;
}

export function changeEntry(node: SimulatedNode, options: EntryChangeOptions): void {
  new EntryChange(node, options).start();
}

class EntryChange {
  readonly #node: SimulatedNode;
  readonly #catalog: NodeCatalog;
  readonly #options: EntryChangeOptions;
  readonly #change: CatalogChange;
  readonly #watched: WatchedChange;
  #promises: readonly CatalogPromise[] = [];

  constructor(node: SimulatedNode, options: EntryChangeOptions) {
    const { scenario, catalogWatch } = node.context;
    const { partition, incarnation } = options;
    const { catalog } = node.process;
    this.#node = node;
    this.#catalog = catalog;
    this.#options = options;
    this.#watched = catalogWatch.begins(partition);
    this.#change = new CatalogChange({
      self: node.id,
      partition,
      nodes: scenario.nodeIds,
      nextVersion: () => catalog.state.nextVersion(incarnation),
      raise: (counter) => catalog.state.raise(counter),
      listsFor: (entry) => this.#listsFor(entry),
    });
  }

  start(): void {
    this.#perform(this.#change.start());
  }

  #listsFor(entry: CatalogEntry): readonly (readonly string[])[] {
    const { partition, options } = entry;
    const now = this.#node.replicaSet(partition);
    const then = this.#node.replicaSetWith(partition, options.replicationFactor);
    return listsToAccept(entry, this.#catalog.state.entry(partition), { now, then });
  }

  #perform(step: ChangeStep): void {
    const { partition, decide, ended } = this.#options;
    const { nodeIds } = this.#node.context.scenario;
    this.#note(step);
    switch (step.need) {
      case 'promises': {
        const asked = { partition, version: step.version };
        askLive<CatalogPromise>(
          this.#node,
          nodeIds,
          (peer, answer) => peer.process.catalog.promise(asked, answer),
          (answers) => {
            this.#promises = [...answers.values()];
            this.#perform(this.#change.promised(answers));
          },
        );
        break;
      }
      case 'learning':
        this.#catalog.merge(step.entries, ({ ok }) => {
          if (!ok) return this.#refused();
          const next = this.#change.learned();
          if (next.need === 'acceptances') {
            this.#node.context.counts.completions += 1;
            const begun = this.#promises.flatMap(({ accepted }) => accepted ?? []);
            this.#watched.completes(next.entry, begun);
          }
          return this.#perform(next);
        });
        break;
      case 'content': {
        const before = this.#catalog.state.entry(partition);
        decide(before, (content) => {
          if (content === undefined) return this.#refused();
          const next = this.#change.content(content);
          if (next.need === 'acceptances') this.#watched.proposes(next.entry, before);
          return this.#perform(next);
        });
        break;
      }
      case 'acceptances':
        this.#askToAccept(step.entry, step.nodes);
        break;
      case 'telling': {
        const entries = [step.entry];
        this.#watched.chosen(step.entry);
        askLive<void>(
          this.#node,
          nodeIds,
          (peer, answer) => peer.process.catalog.merge(entries, answer),
          (answers) => this.#perform(this.#change.told(new Set(answers.keys()))),
        );
        break;
      }
      case 'nothing':
        this.#watched.ends(step.outcome);
        ended(step.outcome);
    }
  }

  #askToAccept(entry: ProposedEntry, nodes: readonly string[]): void {
    const committed = this.#catalog.state.entry(this.#options.partition);
    const entries = committed === undefined ? [] : [committed];
    askLive<CatalogAcceptance>(
      this.#node,
      nodes,
      (peer, answer) => {
        const { catalog } = peer.process;
        catalog.merge(entries, (merged) => {
          if (merged.ok) catalog.accept(entry, answer);
          else answer(merged);
        });
      },
      (answers) => this.#perform(this.#change.accepted(answers)),
    );
  }

  /** As the real one: what some nodes have accepted may still come into force. */
  #refused(): void {
    this.#end(this.#change.isInDoubt ? 'unknown' : 'refused');
  }

  #end(outcome: EntryOutcome): void {
    this.#watched.ends(outcome);
    this.#options.ended(outcome);
  }

  #note(step: ChangeStep): void {
    const { trace } = this.#node.context;
    if (!trace.isOn) return;
    const about =
      step.need === 'promises'
        ? formatVersion(step.version)
        : step.need === 'acceptances'
          ? `${entryText(step.entry)} of ${step.nodes}`
          : step.need === 'telling'
            ? entryText(step.entry)
            : step.need === 'nothing'
              ? step.outcome
              : '';
    trace.note(this.#node.id, `entry of ${this.#options.partition}: ${step.need} ${about}`);
  }
}

export function entryText({ version, exists, options, floor }: CatalogEntry): string {
  const { replicationFactor = 'default', retention } = options;
  const kept = retention?.maxRecords ?? 'all';
  return `${formatVersion(version)} (${exists ? 'there' : 'dropped'}, ${replicationFactor} replicas, keeps ${kept}, floor ${floor})`;
}
