/** A gateway's reads of single records, by ID or by key. */

import {
  type ErrorShape,
  encodePacked,
  formatVersion,
  LIMITS,
  MendlogError,
  type PackedGroup,
} from '@mendlog/core';
import { failureOf, type KeyOutcome, levelText, packKeyQueries } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { IdReads, ReadRecords } from '../../api/calls/batches/procedures.ts';
import type { Nodes } from '../../api/calls/cluster-nodes.ts';
import type { ReplicaCalls } from '../../api/calls/replica-calls.ts';
import { unpackKeyOutcomes } from '../../protocol/packed-writes.ts';
import type { RecordService, RequestedLevel } from '../../protocol/record-service.ts';
import { forwardedFor, LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.ts';
import { splitByNode } from '../../quorum/route-writes.ts';
import { type ReadCalls, SharedReads } from './shared-reads.ts';

type IdsOutcome = ReadRecords | { readonly error: ErrorShape };
type Keys = readonly PackedGroup[];

export function idReads(runtime: Runtime, nodes: Nodes): RecordService['read'] {
  const shared = new SharedReads<IdReads, IdsOutcome>(
    runtime,
    ({ ids }) => ids.length / LIMITS.sharedReadsMax,
  );
  return async (partition, ids, consistency, caller = LOCAL_CALLER) => {
    const texts = ids.map(({ counter, origin }) =>
      origin === undefined ? String(counter) : formatVersion({ counter, origin }),
    );
    const read = { partition, ids: texts, consistency };
    const { records } = await nodes.forwardRead(partition, async (call, nodeId) => {
      const outcome = await shared.read(nodeId, { read, caller }, idCalls(call));
      if ('error' in outcome) throw MendlogError.fromShape(outcome.error);
      return outcome;
    });
    return records.map(({ frames, repaired }) => ({ frames, repaired, isKnown: true }));
  };
}

function idCalls({ batches }: ReplicaCalls): ReadCalls<IdReads, IdsOutcome> {
  return {
    alone: (read, caller) => batches.read.query(read, forwardedFor(caller)),
    async together(reads, caller) {
      const outcomes = await batches.readEach.query({ reads: [...reads] }, forwardedFor(caller));
      return outcomes.map((outcome) => (isTooLarge(outcome) ? undefined : outcome));
    },
  };
}

export function keyReads(runtime: Runtime, nodes: Nodes): RecordService['readKeys'] {
  const shared = new SharedReads<Keys, KeyOutcome[]>(runtime, (keys) => countOf(keys) / LIMITS.rangesMax);
  return (requests, level, caller = LOCAL_CALLER) =>
    splitByNode(requests, {
      nodeOf: ({ partition }) => nodes.coordinatorOf(partition),
      // The groups share a coordinator, and any other node can take its place. Failover is outside the shared call, so
      // that one read's error does not send the others to another node.
      send(_nodeId, queries) {
        const read = packKeyQueries(queries);
        return nodes.forwardRead(
          read[0]?.partition ?? '',
          (call, nodeId) =>
            shared.read(`${level && levelText(level)} ${nodeId}`, { read, caller }, keyCalls(call, level)),
          (outcomes) => outcomes.flatMap((outcome) => (outcome.ok ? [] : outcome.error)),
        );
      },
      unrouted: failureOf,
      failed: failureOf,
      leftOut: NO_OUTCOME,
    });
}

const NO_OUTCOME: KeyOutcome = {
  ok: false,
  error: new MendlogError('INTERNAL', 'the response has no outcome for this key').toShape(),
};

function keyCalls({ batches }: ReplicaCalls, consistency: RequestedLevel): ReadCalls<Keys, KeyOutcome[]> {
  const alone = async (keys: Keys, caller: RequestCaller): Promise<KeyOutcome[]> => {
    const input = { packed: encodePacked(keys), consistency };
    return unpackKeyOutcomes(await batches.get.query(input, forwardedFor(caller)));
  };
  return {
    alone,
    async together(reads, caller) {
      const outcomes = await alone(reads.flat(), caller);
      const parts = reads.map((keys) => outcomes.splice(0, countOf(keys)));
      return parts.map((part) => (part.some(isTooLarge) ? undefined : part));
    },
  };
}

function countOf(keys: Keys): number {
  return keys.reduce((sum, { ends }) => sum + ends.length, 0);
}

function isTooLarge(outcome: IdsOutcome | KeyOutcome): boolean {
  return 'error' in outcome && outcome.error.code === 'TOO_LARGE';
}
