/** Splits a key read by target node. */

import { MendlogError, type PackedGroup, toMendlogError } from '@mendlog/core';
import { type KeyOutcome, type KeyQuery, packKeyQueries } from '@mendlog/core/quorum';
import { splitByNode } from './split-by-node.js';

export interface KeyReadRoutes {
  /** Returns the node that should coordinate reads of the partition. Throws if no node is available. */
  nodeOf(partition: string): string;
  /** Has a node read the keys. Resolves to one outcome for each key of the groups, in order. */
  ask(nodeId: string, groups: PackedGroup[]): Promise<KeyOutcome[]>;
}

export function readKeysByNode(queries: readonly KeyQuery[], routes: KeyReadRoutes): Promise<KeyOutcome[]> {
  return splitByNode(queries, {
    nodeOf: ({ partition }) => routes.nodeOf(partition),
    send: (nodeId, part) => routes.ask(nodeId, packKeyQueries(part)),
    unrouted: failureOf,
    failed: failureOf,
    leftOut: NO_OUTCOME,
  });
}

const NO_OUTCOME: KeyOutcome = {
  ok: false,
  error: new MendlogError('INTERNAL', 'the response has no outcome for this key').toShape(),
};

function failureOf(thrown: unknown): KeyOutcome {
  return { ok: false, error: toMendlogError(thrown).toShape() };
}
