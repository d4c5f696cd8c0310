/** Sends states to acceptors, and counts their votes. The offers of one event-loop iteration share a call and a flush. */
import { encodePacked, LIMITS, MendlogError, reasonOf, toMendlogError } from '@mendlog/core';
import { responseOf, WriteQuorum } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import { atIterationEnd, SharedCalls } from '@mendlog/transport/shared-calls';
import { isReplaced, replaced } from '../../quorum/compare-and-set-register.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { Acceptor, Offer, Vote } from './acceptor.ts';
import type { ConditionPeers } from './peer-calls.ts';

export interface VoteParts extends Uses<'runtime' | 'store' | 'writeTimeoutMs' | 'lineageChecks'> {
  readonly peers: ConditionPeers;
  readonly acceptor: Acceptor;
}

export type Answer = 'accepted' | 'published' | MendlogError;

export class VoteCalls {
  readonly #parts: VoteParts;
  readonly #calls: SharedCalls<Offer, Vote>;
  /** The calls that each peer has yet to answer, and their bytes. */
  readonly #backlogs = new Map<string, { calls: number; bytes: number }>();

  constructor(parts: VoteParts) {
    this.#parts = parts;
    this.#calls = new SharedCalls({
      itemsMax: LIMITS.batchGroupsMax / 2,
      loadOf: ({ state }) => state.bytes.length / LIMITS.batchBytesTarget,
      untilDue: atIterationEnd(parts.runtime),
    });
  }

  /** Whether a node should get hints instead of states, as long as the others are enough. */
  isBehind(node: string): boolean {
    const { calls = 0, bytes = 0 } = this.#backlogs.get(node) ?? {};
    const { peers } = this.#parts;
    return (
      node !== peers.self &&
      (calls >= LIMITS.backlogCommitsMax || bytes >= LIMITS.backlogBytesMax || peers.isImpaired(node))
    );
  }

  /**
   * `isLast` says that this node, which has then accepted the state, and the called one are a majority in the epoch.
   * Never rejects.
   */
  ask(node: string, offer: Offer, how: { epoch: number; storeId: string; isLast: boolean }): Promise<Answer> {
    const { peers, acceptor } = this.#parts;
    const { epoch, storeId, isLast } = how;
    const send = async (offers: readonly Offer[]): Promise<Vote[]> => {
      if (node === peers.self) return await peers.view.within(epoch, () => acceptor.accept(offers, isLast));
      peers.view.expect(epoch);
      return await this.#send(node, offers, isLast ? { node: peers.self, storeId } : undefined);
    };
    return this.#calls
      .submit(`${epoch} ${storeId} ${isLast} ${node}`, offer, send)
      .then(answerOf, toMendlogError);
  }

  async #send(
    node: string,
    offers: readonly Offer[],
    first?: { node: string; storeId: string },
  ): Promise<Vote[]> {
    const { peers, lineageChecks, writeTimeoutMs: timeoutMs } = this.#parts;
    const packed = encodePacked(offers.map(({ state }) => state));
    const claims = offers.map(({ ballot, replicas }) => ({ ballot, replicas }));
    const backlog = this.#backlogs.getOrInsert(node, { calls: 0, bytes: 0 });
    backlog.calls++;
    backlog.bytes += packed.length;
    try {
      const { accept } = peers.connectionTo(node).call.peer;
      const { votes, position } = await accept.mutate({ packed, claims, first }, { timeoutMs });
      lineageChecks.rollback.advance(node, position);
      return votes;
    } finally {
      backlog.bytes -= packed.length;
      if (--backlog.calls === 0) this.#backlogs.delete(node);
    }
  }
}

function answerOf(vote: Vote): Answer {
  if (vote === 'replaced') return replaced();
  return vote === 'abstained'
    ? new MendlogError('UNAVAILABLE', 'a replica is not in sync on the register: nothing was written')
    : vote;
}

/**
 * Resolves to undefined once enough replicas have given an answer that counts. Otherwise resolves to their refusal if none
 * has stored anything, and else to WRITE_TIMEOUT. A later ballot ends the wait at once.
 */
export function untilQuorum(
  runtime: Runtime,
  answers: ReadonlyMap<string, Promise<Answer>>,
  { needed, timeoutMs, only }: { needed: number; timeoutMs: number; only?: 'published' },
): Promise<MendlogError | undefined> {
  const quorum = new WriteQuorum([...answers.keys()], needed);
  return new Promise((resolve) => {
    let isOver = false;
    const end = (failure?: MendlogError): void => {
      if (isOver) return;
      isOver = true;
      runtime.clearTimeout(timer);
      if (quorum.verdict === 'acknowledged') resolve(undefined);
      else resolve(quorum.verdict === 'refused' ? failure : inDoubt(failure));
    };
    const timer = runtime.setTimeout(end, timeoutMs);
    for (const [node, answering] of answers)
      void answering.then((answer) => {
        const failure = typeof answer === 'string' ? undefined : answer;
        const response = failure?.code === 'UNAVAILABLE' ? 'refused' : responseOf(failure);
        const verdict = quorum.answer(node, failure || answer === (only ?? answer) ? response : 'failed');
        if (verdict !== 'waiting' || (failure && isReplaced(failure))) end(failure);
      });
  });
}

export function inDoubt(cause?: MendlogError): MendlogError {
  const details = cause && isReplaced(cause) ? { isReplaced: true } : {};
  return new MendlogError(
    'WRITE_TIMEOUT',
    `outcome unknown: too few replicas acknowledged (${cause ? reasonOf(cause) : 'timed out'})`,
    { details, cause },
  );
}
