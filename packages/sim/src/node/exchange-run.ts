/** An exchange of one node with a peer: core's state machine, what it asks for fetched from both sides, step by step. */
import {
  type ApplyResult,
  Exchange,
  type ExchangedPartition,
  type ExchangeStep,
  isWhole,
  type MovedPartition,
  type PartitionSnapshot,
  partitionSnapshots,
  type ReplicaSummary,
} from '@mendlog/core';
import type { Answer } from '../world/network.js';
import type { SimulatedNode } from './cluster-context.js';
import { answerWith, callPeer, type PeerCall, storeOn } from './peer-call.js';
import { summaryOf } from './side-summary.js';

/** Partitions that both sides hold alike now; undefined where the peer did not answer. */
type ExchangeEnded = (equal: ReadonlyMap<string, ExchangedPartition> | undefined) => void;

interface Taken {
  readonly sides: readonly ReplicaSummary[];
  readonly refused: ReadonlySet<string>;
}

export class ExchangeRun {
  readonly #node: SimulatedNode;
  readonly #peer: string;
  readonly #exchange: Exchange;
  readonly #ended: ExchangeEnded;

  constructor(
    node: SimulatedNode,
    { peer, partitions }: { readonly peer: string; readonly partitions: readonly string[] },
    ended: ExchangeEnded,
  ) {
    this.#node = node;
    this.#peer = peer;
    this.#exchange = new Exchange(partitions);
    this.#ended = ended;
  }

  start(): void {
    this.#perform(this.#exchange.start());
  }

  #perform(step: ExchangeStep): void {
    const node = this.#node;
    switch (step.need) {
      case 'sides': {
        const { partitions } = step;
        const summariesOf = (one: SimulatedNode) => partitions.map((partition) => summaryOf(one, partition));
        this.#ask(answerWith(summariesOf), (there) => this.#exchange.sides(summariesOf(node), there));
        break;
      }
      case 'raise':
        for (const { partition, trimTo, purgeTo } of step.marks) {
          node.disk.trim(partition, trimTo);
          node.disk.purge(partition, purgeTo);
        }
        this.#perform(this.#exchange.raised());
        break;
      case 'pull':
        this.#ask(
          answerWith((peer) => wholesOn(peer, step.partitions)),
          (wholes) => {
            storeSnapshots(node, wholes, (answer) => {
              if (!answer.ok) this.#ended(undefined);
              else this.#perform(this.#exchange.pulled(movedOf(wholes, answer.value, 'here')));
            });
            return undefined;
          },
        );
        break;
      case 'push': {
        const wholes = wholesOn(node, step.partitions);
        this.#ask<Taken>(
          (peer, answer) => storeSnapshots(peer, wholes, answer),
          (taken) => this.#exchange.pushed(movedOf(wholes, taken, 'there')),
        );
        break;
      }
      case 'nothing':
        node.context.counts.exchanges++;
        this.#ended(step.outcome.equal);
        break;
    }
  }

  /** Asks the peer and goes on with the step that follows from its answer, if one does. */
  #ask<Value>(serve: PeerCall<Value>['serve'], next: (value: Value) => ExchangeStep | undefined): void {
    callPeer<Value>(this.#node, {
      to: this.#peer,
      serve,
      done: (answer) => {
        if (!answer.ok) return this.#ended(undefined);
        const step = next(answer.value);
        if (step !== undefined) this.#perform(step);
      },
    });
  }
}

function wholesOn(node: SimulatedNode, partitions: readonly string[]): PartitionSnapshot[] {
  const { ranges } = node.disk;
  const summary = (partition: string) => node.disk.store.summary(partition);
  return partitionSnapshots({ ...ranges, summary }, partitions).map(({ records }) => ({
    records,
    side: summaryOf(node, records.partition),
  }));
}

/** One after another; the answer comes when all are flushed. */
function storeSnapshots(
  node: SimulatedNode,
  wholes: readonly PartitionSnapshot[],
  done: (answer: Answer<Taken>) => void,
): void {
  const refused = new Set<string>();
  const next = (at: number) => {
    const whole = wholes[at];
    if (whole === undefined) {
      const sides = wholes.map(({ records }) => summaryOf(node, records.partition));
      return done({ ok: true, value: { sides, refused } });
    }
    const { records, side } = whole;
    const stored = (answer: Answer<ApplyResult>) => {
      if (!answer.ok) return done(answer);
      if (answer.value.trimmed.length + answer.value.purged.length > 0) refused.add(records.partition);
      return next(at + 1);
    };
    return storeOn(node, [[records], []], stored, { purgedTo: side.purgedTo });
  };
  next(0);
}

function movedOf(
  wholes: readonly PartitionSnapshot[],
  { sides, refused }: Taken,
  to: 'here' | 'there',
): MovedPartition[] {
  return wholes.map((whole, i) => {
    const given = whole.side;
    const taken = sides[i] ?? given;
    const isTaken = isWhole(whole) && !refused.has(whole.records.partition);
    return to === 'here'
      ? { here: taken, there: given, isWhole: isTaken }
      : { here: given, there: taken, isWhole: isTaken };
  });
}
