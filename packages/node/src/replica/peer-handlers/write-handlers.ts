/** Serves the peer calls for quorum writes and trims. */

import { type ApplyResult, decodePacked } from '@mendlog/core';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { Acknowledgement } from '../../protocol/heartbeat-messages.ts';
import { groupsOfWrite, packOutcomes } from '../../protocol/packed-writes.ts';
import type { writeCalls } from '../../protocol/peer-calls/write-calls.ts';
import { adoptTrim } from '../../repair/anti-entropy/adopt-trim.ts';
import type { Replica } from '../replica-lifecycle.ts';
import { writeHere } from '../serial-partitions.ts';

export function writeHandlers({
  coordinator,
  serial,
  catalog,
  store,
  lineageChecks,
}: Replica): Handlers<typeof writeCalls> {
  const acknowledged = ({ added, trimmed, fenced, purged }: ApplyResult): Acknowledgement => ({
    added,
    trimmed,
    fenced,
    purged,
    position: lineageChecks.position,
  });
  return {
    heads: ({ partitions }) => ({ heads: coordinator.writes.reportHeads(partitions) }),
    write: async ({ consistency, order, byToken, ...write }, caller) =>
      packOutcomes(
        await writeHere(
          { coordinator, serial },
          groupsOfWrite(write),
          { level: consistency, order, byToken },
          caller,
        ),
      ),
    trim: (trim) => adoptTrim(store, trim),
    retriedAppends: ({ partition }) => ({ packed: store.retriedAppends(partition) }),
    // @mutation acknowledged-before-flush
    store: ({ packed, source, replicas }) =>
      source === undefined
        ? catalog.writes.apply(decodePacked(packed), [], replicas).then(acknowledged)
        : store.apply(decodePacked(packed), [], source),
    async propose({ packed, replicas }) {
      const groups = decodePacked(packed);
      if (!coordinator.writes.accepts(groups)) return { stored: undefined };
      return { stored: acknowledged(await catalog.writes.apply(groups, [], replicas)) };
    },
  };
}
