/** Decides which replicas a key read repairs: those that responded, and lack the winning record. */
import { compareHoldings, type KeyHolding } from '../../protocol/key-claims.ts';
import type { KeyResponses } from '../key-reads/key-read-ports.ts';

/** Returns the replicas whose response lacks the winning record. `i` is the key's index in each response. */
export function replicasToRepair(
  responses: ReadonlyMap<string, KeyResponses>,
  i: number,
  winner: KeyHolding,
): string[] {
  const lacking: string[] = [];
  for (const [node, { states }] of responses) {
    const state = states[i];
    if (state === undefined || typeof state === 'string' || compareHoldings(state, winner) !== 0)
      lacking.push(node);
  }
  return lacking;
}
