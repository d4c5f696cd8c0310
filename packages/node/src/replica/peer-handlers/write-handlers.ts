/** Serves the peer calls for quorum writes and trims. */

import { type ApplyResult, decodePacked } from '@mendlog/core';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { Acknowledgement } from '../../protocol/heartbeat-messages.ts';
import { groupsOfWrite, packOutcomes } from '../../protocol/packed-writes.ts';
import type { writeCalls } from '../../protocol/peer-calls/write-calls.ts';
import { adoptTrim } from '../../repair/anti-entropy/adopt-trim.ts';
import type { Replica } from '../replica-lifecycle.ts';

export function writeHandlers(replica: Replica): Handlers<typeof writeCalls> {
  const { records, catalog, store, lineage, pacer } = replica;
  const { coordinator } = replica.quorumWrites;
  const acknowledged = ({ added, trimmed, fenced, purged }: ApplyResult): Acknowledgement => ({
    added,
    trimmed,
    fenced,
    purged,
    position: lineage.position,
  });
  return {
    heads: ({ partitions }) => ({ heads: coordinator.reportHeads(partitions) }),
    write: async ({ consistency, order, byToken, ...write }, caller) =>
      packOutcomes(
        await records.coordinate(groupsOfWrite(write), { level: consistency, order, byToken }, caller),
      ),
    trim: (trim) => adoptTrim(store, trim),
    retriedAppends: ({ partition }) => ({ packed: store.retriedAppends(partition) }),
    store({ packed, source, replicas }) {
      pacer.noteCall(packed.length);
      // @mutation acknowledged-before-flush
      return source === undefined
        ? catalog.writes.apply(decodePacked(packed), [], replicas).then(acknowledged)
        : store.apply(decodePacked(packed), [], source);
    },
    async propose({ packed, replicas }) {
      pacer.noteCall(packed.length);
      const groups = decodePacked(packed);
      if (!coordinator.accepts(groups)) return { stored: undefined };
      return { stored: acknowledged(await catalog.writes.apply(groups, [], replicas)) };
    },
  };
}
