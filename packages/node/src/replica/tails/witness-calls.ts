/** The calls to the witnesses. Each peer has one question in flight, which covers all partitions that have changed. */
import { LIMITS, toMendlogError } from '@mendlog/core';
import { itemsOf } from '@mendlog/transport/items';
import type { Change, ChangesPage } from '@mendlog/transport/tail';
import { tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { StatesResponse } from '../../protocol/peer-calls/read-calls.ts';
import type { Answer, Question } from './watch.ts';
import type { WatchedPartition } from './watched-partition.ts';

interface WitnessCallsParts extends CommonParts<'runtime' | 'peers' | 'placement'> {
  readonly questionFor: (watch: WatchedPartition, node: string) => Question;
  readonly onAnswer: (watch: WatchedPartition, node: string, question: Question, answer?: Answer) => void;
  /** Called with a peer's changes, or with undefined if it may have had others. */
  readonly onChanges: (node: string, changes: readonly Change[] | undefined) => void;
}

/** These reports only find the writes that this replica has missed, so they need not be prompt. */
const CHANGES = { patterns: ['*'], here: true, everyMs: 500 };

export class WitnessCalls {
  readonly #parts: WitnessCallsParts;
  /** The partitions to ask each peer about. A peer has an entry while its call is in flight or about to be. */
  readonly #due = new Map<string, Set<WatchedPartition>>();
  readonly #followed = new Set<string>();

  constructor(parts: WitnessCallsParts) {
    this.#parts = parts;
  }

  ask(watch: WatchedPartition, nodes = watch.others): void {
    const { runtime, peers } = this.#parts;
    for (const node of nodes) {
      if (!peers.isAlive(node)) continue;
      const isIdle = !this.#due.has(node);
      const due = this.#due.getOrInsertComputed(node, () => new Set()).add(watch);
      if (isIdle) tasksOf(runtime).watch('tail-levelling', this.#askAll(node, due));
    }
  }

  /** Subscribes to the changes of each live peer that is not followed yet. A subscription ends with its connection. */
  followPeers(signal: AbortSignal): void {
    const { peers } = this.#parts;
    for (const node of peers.nodeIds) {
      if (node === peers.self || !peers.isAlive(node) || this.#followed.has(node)) continue;
      this.#followed.add(node);
      // A peer that cannot be followed is no witness either, which the readers notice.
      const unfollow = (): unknown => this.#followed.delete(node);
      this.#follow(node, signal).then(unfollow, unfollow);
    }
  }

  async #follow(node: string, signal: AbortSignal): Promise<void> {
    const { changes } = this.#parts.peers.connectionTo(node).call.batches;
    let isFirst = true;
    for await (const page of itemsOf<ChangesPage>((how) => changes.subscribe(CHANGES, how), { signal })) {
      this.#parts.onChanges(node, isFirst ? undefined : page.changes);
      isFirst = false;
    }
  }

  async #askAll(node: string, due: Set<WatchedPartition>): Promise<void> {
    try {
      await this.#parts.runtime.nextIteration();
      while (due.size > 0) {
        const batch = [...due.values().take(LIMITS.rangesMax)];
        for (const watch of batch) due.delete(watch);
        const watched = batch.filter(({ failure }) => failure === undefined);
        if (watched.length > 0) await this.#askAbout(node, watched);
      }
    } finally {
      this.#due.delete(node);
    }
  }

  async #askAbout(node: string, batch: readonly WatchedPartition[]): Promise<void> {
    const { peers, placement, questionFor, onAnswer } = this.#parts;
    const questions = batch.map((watch) => ({ watch, question: questionFor(watch, node) }));
    const asked = questions.map(({ watch: { partition }, question }): [string, number, number] => [
      partition,
      placement.replicasCounted(partition),
      question.head,
    ]);
    let response: StatesResponse | undefined;
    try {
      response = await peers.connectionTo(node).call.peer.states.query({ asked });
    } catch (thrown) {
      for (const watch of batch) watch.error = toMendlogError(thrown);
    }
    for (const [i, { watch, question }] of questions.entries()) {
      const state = response?.states[i] ?? undefined;
      onAnswer(watch, node, question, response && state && { ...state, question, end: response.end });
    }
  }
}
