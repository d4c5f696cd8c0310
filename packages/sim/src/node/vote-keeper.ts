/** Has core decide whether this node's store votes: compares it with its peers, and runs the sessions that it lacks. */

import { RecoveryState, type ReplicaSummary, summariesAreEqual } from '@mendlog/core';
import { fetchCatalog } from './catalog-rounds.js';
import { nodeOf, type SimulatedNode } from './cluster-context.js';
import { answerWith, callPeer } from './peer-call.js';
import { summaryOf } from './side-summary.js';

const TICK_US = 20_000;

export class ReplicaRecovery {
  readonly votes: RecoveryState;
  readonly #node: SimulatedNode;
  #isRunning = false;

  constructor(node: SimulatedNode) {
    const { scenario, trace } = node.context;
    const { disk } = node;
    this.#node = node;
    this.votes = new RecoveryState(
      {
        self: node.id,
        storeId: disk.store.storeId,
        others: scenario.nodeIds.filter((id) => id !== node.id),
        wasEmpty: disk.store.partitions().every(({ records }) => records === 0),
        replicaSet: (partition) => node.replicaSet(partition),
        isAlive: (nodeId) => node.isAlive(nodeId),
        keep: (note) => {
          disk.putVoteNote(note);
          node.soon(() => {
            this.votes.kept(note);
            trace.note(node.id, '* votes');
          });
        },
        learn: (peer) =>
          fetchCatalog(node, peer, ({ ok }) => (ok ? this.votes.learned(peer) : this.votes.notLearned(peer))),
        compare: (peer, { tick }) => this.#compare(peer, tick),
        storeReplaced: (peer) => {
          trace.note(node.id, `sees that ${peer} has another store`);
          const { coordinator, ranges } = node.process;
          coordinator.writes.storeReplaced(peer);
          coordinator.reads.storeReplaced(peer);
          ranges.storeReplaced(peer);
        },
      },
      disk.store.voteNote(),
    );
  }

  start(): void {
    this.#node.every(TICK_US, () => this.#pump());
  }

  /** Of a peer: whether it has said so. */
  votesOn(partition: string, nodeId: string): boolean {
    return nodeId === this.#node.id ? this.isInSyncHere(partition) : this.votes.isNodeInSync(nodeId);
  }

  isInSyncHere(partition: string, counted?: number): boolean {
    return (
      this.votes.isInSyncOn(partition) && this.#node.process.catalog.state.isPlacedHere(partition, counted)
    );
  }

  /** All partitions are one page. */
  #compare(peer: string, tick: number): void {
    const { partitions } = this.#node.context.scenario;
    const shared = partitions.filter((partition) => {
      const primaries = this.#node.replicaSet(partition);
      return primaries.includes(peer) && primaries.includes(this.#node.id);
    });
    callPeer<ReplicaSummary[]>(this.#node, {
      to: peer,
      serve: answerWith((other) => shared.map((partition) => summaryOf(other, partition))),
      done: (answer) => {
        if (!answer.ok) return this.votes.notCompared(peer, tick);
        const differing = shared.filter((partition, i) => {
          const [here, there] = [summaryOf(this.#node, partition), answer.value[i]];
          return there === undefined || !summariesAreEqual(here, there);
        });
        const last = [...partitions].sort().at(-1) ?? '';
        return this.votes.compared(peer, tick, { differing, last, isLast: true });
      },
    });
  }

  #pump(): void {
    if (this.#isRunning) return;
    const open = this.votes
      .nextSessions(this.#node.context.scenario.partitions.length)
      .flatMap(({ partition, nodes }) => nodes.map((peer) => ({ partition, peer })))
      .filter(({ peer }) => this.#node.isAlive(peer) && nodeOf(this.#node.context, peer).isUp);
    if (open.length === 0) return;
    const { partition, peer } = this.#node.context.random.of(open);
    const { tick } = this.votes;
    this.#isRunning = true;
    this.#node.process.sessions.run(partition, peer, (outcome) => {
      this.#isRunning = false;
      if (outcome?.isWhole === true) this.votes.brought(partition, peer, tick);
    });
  }
}
