/** Anti-entropy sessions of one node: core's state machine, what it asks for fetched from both sides, step by step. */

import {
  AntiEntropySession,
  type ApplyResult,
  heldRecords,
  type ItemsResponse,
  type Listing,
  packItems,
  type RecordItem,
  type SessionStep,
  type SymbolsRequest,
  type SymbolsResponse,
  serveItems,
  serveSymbols,
  unreadItems,
} from '@mendlog/core';
import type { Answer } from '../world/network.js';
import type { SessionEnded, SimulatedNode } from './cluster-context.js';
import { ExchangeRun } from './exchange-run.js';
import { answerWith, callPeer, type PeerCall, storeOn } from './peer-call.js';
import { summaryOf } from './side-summary.js';

export class Sessions {
  readonly #node: SimulatedNode;
  #isRunning = false;

  constructor(node: SimulatedNode) {
    this.#node = node;
  }

  start(): void {
    const { scenario, random } = this.#node.context;
    if (scenario.healing === 'hints alone') return;
    this.#node.every(scenario.sessionEveryUs, () => {
      const partition = random.of(scenario.partitions);
      const peers = this.#node.replicaSet(partition).filter((id) => id !== this.#node.id);
      if (this.#isRunning || peers.length === 0 || !this.#node.replicaSet(partition).includes(this.#node.id))
        return;
      const peer = random.of(peers);
      if (!this.#node.isAlive(peer)) return;
      this.#isRunning = true;
      this.run(partition, peer, () => {
        this.#isRunning = false;
      });
    });
  }

  /** Where the seed has exchanges, all partitions of the two are compared at once first. */
  run(partition: string, peer: string, ended: SessionEnded): void {
    const { hasExchanges, partitions } = this.#node.context.scenario;
    if (!hasExchanges) {
      this.#runAlone(partition, peer, ended);
      return;
    }
    const shared = partitions.filter((one) =>
      [peer, this.#node.id].every((id) => this.#node.replicaSet(one).includes(id)),
    );
    new ExchangeRun(this.#node, { peer, partitions: shared }, (equal) => {
      const found = equal?.get(partition);
      if (found === undefined) this.#runAlone(partition, peer, ended);
      else ended({ equal: true, isWhole: true, rounds: 1, differences: [], ...found });
    }).start();
  }

  #runAlone(partition: string, peer: string, ended: SessionEnded): void {
    const { context, id } = this.#node;
    const session = new AntiEntropySession(context.kernel, { preview: false });
    context.trace.note(id, `session about ${partition} with ${peer} begins`);
    new SessionRun(this.#node, { session, partition, peer, ended }).perform(session.start());
  }
}

class SessionRun {
  readonly #node: SimulatedNode;
  readonly #session: AntiEntropySession;
  readonly #partition: string;
  readonly #peer: string;
  readonly #ended: SessionEnded;
  #unread = 0;

  constructor(
    node: SimulatedNode,
    run: { session: AntiEntropySession; partition: string; peer: string; ended: SessionEnded },
  ) {
    this.#node = node;
    this.#session = run.session;
    this.#partition = run.partition;
    this.#peer = run.peer;
    this.#ended = run.ended;
  }

  perform(step: SessionStep): void {
    const partition = this.#partition;
    const { context, disk } = this.#node;
    const { store } = disk;
    switch (step.need) {
      case 'roots':
        this.#ask(
          answerWith((peer) => summaryOf(peer, partition)),
          (there) => this.#session.roots(summaryOf(this.#node, partition), there),
        );
        break;
      case 'trim':
        this.#trim(step.trimTo, step.withRetried);
        break;
      case 'purge':
        this.#node.disk.purge(partition, step.purgeTo);
        this.#ask(
          answerWith((peer) => peer.disk.purge(partition, step.purgeTo)),
          () => this.#session.raised(),
        );
        break;
      case 'rows': {
        const { level, ranges } = step;
        const here = store.rows(partition, level, ranges);
        this.#ask(
          answerWith((peer) => peer.disk.store.rows(partition, level, ranges)),
          (there) => this.#session.rows(here, there),
        );
        break;
      }
      case 'held':
        this.perform(this.#session.held(atOnce(heldRecords(store, { partition, segments: step.segments }))));
        break;
      case 'symbols': {
        const question: SymbolsRequest = { partition, ...step };
        this.#ask<SymbolsResponse | undefined>(
          answerWith((peer) => atOnce(serveSymbols(peer.disk.store, context.kernel, question))),
          (there) => {
            context.counts.symbolMessages++;
            return this.#session.symbols(there);
          },
        );
        break;
      }
      case 'listings': {
        const { ranges } = step;
        const here = ranges.map((range) => store.list(partition, range));
        this.#ask<Listing[]>(
          answerWith((peer) => ranges.map((range) => peer.disk.store.list(partition, range))),
          (there) => this.#session.listings(here, there),
        );
        break;
      }
      case 'transfer':
        this.#transfer(step.pull, step.push, { purgedTo: step.purgedTo });
        break;
      case 'nothing':
        this.#node.context.trace.note(this.#node.id, `session about ${partition} with ${this.#peer} ends`);
        // What is listed and cannot be read is for the scrub to mend.
        this.#ended(this.#unread > 0 ? undefined : step.outcome);
        break;
    }
  }

  /** Where what is remembered of retried appends differs, each side is told the other's. */
  #trim(counter: number, withRetried: boolean): void {
    const partition = this.#partition;
    const retriedOf = ({ disk }: SimulatedNode) =>
      withRetried ? disk.store.retriedAppends(partition) : undefined;
    this.#ask<Uint8Array | undefined>(answerWith(retriedOf), (theirs) => {
      this.#node.disk.trim(partition, counter, theirs);
      const ours = retriedOf(this.#node);
      this.#ask(
        answerWith((peer) => peer.disk.trim(partition, counter, ours)),
        () => this.#session.raised(),
      );
      return undefined;
    });
  }

  #transfer(pull: readonly RecordItem[], push: readonly RecordItem[], source: { purgedTo: number }): void {
    const pushed = itemsOn(this.#node, this.#partition, push);
    this.#ask<ItemsResponse>(
      answerWith((peer) => itemsOn(peer, this.#partition, pull)),
      (pulled) => {
        const stored = (answer: Answer<ApplyResult>) => {
          if (!answer.ok) return this.#ended(undefined);
          this.#ask<ApplyResult>(
            (peer, done) => storeOn(peer, [[packItems(this.#partition, pushed.frames)], []], done, source),
            () => {
              const unreadThere = unreadItems(pull.length, pulled);
              this.#unread += unreadThere + unreadItems(push.length, pushed);
              return this.#session.transferred(pulled.vanished + unreadThere);
            },
          );
        };
        storeOn(this.#node, [[packItems(this.#partition, pulled.frames)], []], stored, source);
        return undefined;
      },
    );
  }

  /** Asks the peer and goes on with the step that follows from its answer, if one does. */
  #ask<Value>(serve: PeerCall<Value>['serve'], next: (value: Value) => SessionStep | undefined): void {
    callPeer<Value>(this.#node, {
      to: this.#peer,
      serve,
      done: (answer: Answer<Value>) => {
        if (!answer.ok) return this.#ended(undefined);
        const step = next(answer.value);
        if (step !== undefined) this.perform(step);
      },
    });
  }
}

function itemsOn({ disk }: SimulatedNode, partition: string, items: readonly RecordItem[]): ItemsResponse {
  const answer = serveItems(disk.ranges, partition, items);
  if (answer.answered < items.length)
    throw new Error('records are to be few and small: one answer holds them');
  return answer;
}

/** In one turn: nothing else happens in this instant. */
export function atOnce<Result>(work: Generator<void, Result>): Result {
  for (;;) {
    const piece = work.next();
    if (piece.done === true) return piece.value;
  }
}
