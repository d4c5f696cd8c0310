/**
 * Failure detection by heartbeats, each node for itself: two nodes may see a third one differently. With them nodes tell
 * each other which store they have.
 */
import type { ClockNote, HandshakeResponse } from '@mendlog/core';
import { nodeOf, type SimulatedNode } from './cluster-context.js';
import { answerWith } from './peer-call.js';

export class Liveness {
  readonly #node: SimulatedNode;
  readonly #heardUs = new Map<string, number>();
  readonly #beating = new Set<string>();

  constructor(node: SimulatedNode) {
    this.#node = node;
  }

  start(): void {
    this.#node.every(this.#node.context.scenario.heartbeatUs, () => this.#tick());
  }

  isAlive(nodeId: string): boolean {
    const { scheduler, scenario } = this.#node.context;
    const heardUs = this.#heardUs.get(nodeId);
    return heardUs !== undefined && scheduler.nowUs - heardUs <= scenario.deadAfterUs;
  }

  #tick(): void {
    const { id, context } = this.#node;
    const { network, scenario, scheduler, deaf } = context;
    const { votes, clock } = this.#node.process;
    votes.beat();
    const greeting = { storeId: this.#node.disk.store.storeId, votes: votes.isInSync };
    for (const peer of scenario.nodeIds) {
      if (peer === id || this.#beating.has(peer) || (deaf.get(`${id}>${peer}`) ?? 0) > 0) continue;
      this.#beating.add(peer);
      const askedUs = scheduler.nowUs;
      network.call<SimulatedNode, HandshakeResponse & { readonly clock: ClockNote }>({
        from: this.#node,
        to: nodeOf(context, peer),
        timeoutUs: scenario.deadAfterUs,
        serve: answerWith(({ process }) => ({
          ...process.votes.greeted(id, greeting),
          clock: process.clock.note,
        })),
        done: (answer) => {
          this.#beating.delete(peer);
          if (!answer.ok) return;
          this.#heardUs.set(peer, scheduler.nowUs);
          votes.welcomed(peer, answer.value);
          clock.told(peer, answer.value.clock, askedUs);
        },
      });
    }
  }
}
