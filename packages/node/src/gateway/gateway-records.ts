/** Records as a gateway serves them: from the replicas of their partitions. */
import { decodeItems, encodePacked, formatVersion } from '@mendlog/core';
import { unpackKeyOutcomes, unpackOutcomes } from '../coordinator/packed-outcomes.js';
import { readKeysByNode } from '../coordinator/route-key-reads.js';
import { routeWrites } from '../coordinator/route-writes.js';
import type { Placement } from '../membership/placement.js';
import type { RecordService } from '../record-service.js';
import { forwardedFor, LOCAL_CALLER } from '../request-caller.js';
import { notReplica } from '../tail/tails.js';
import type { Nodes } from './nodes.js';

export function gatewayRecords(nodes: Nodes, placement: Placement): RecordService {
  const coordinatorOf = (partition: string): string => nodes.coordinatorOf(partition);
  return {
    write: (groups, options, caller = LOCAL_CALLER) =>
      routeWrites(groups, {
        coordinatorOf,
        async send(nodeId, part) {
          const input = { packed: encodePacked(part), consistency: options.level, order: options.order };
          const { write } = nodes.callTo(nodeId).batches;
          return unpackOutcomes(await write.mutate(input, forwardedFor(caller)));
        },
      }),

    readKeys: (questions, consistency, caller = LOCAL_CALLER) =>
      readKeysByNode(questions, {
        nodeOf: coordinatorOf,
        async ask(nodeId, groups) {
          const input = { packed: encodePacked(groups), consistency };
          const { get } = nodes.callTo(nodeId).batches;
          return unpackKeyOutcomes(await get.query(input, forwardedFor(caller)));
        },
      }),

    async read(partition, ids, consistency, caller = LOCAL_CALLER) {
      const texts = ids.map(({ counter, origin }) =>
        origin === undefined ? String(counter) : formatVersion({ counter, origin }),
      );
      const input = { partition, ids: texts, consistency };
      const { records } = await nodes.replicaOf(partition).batches.read.query(input, forwardedFor(caller));
      return records.map(({ frames, repaired }) => ({ frames, repaired, isKnown: true }));
    },

    async scan(partition, { time, ...range }, consistency, caller = LOCAL_CALLER) {
      const input = { partition, range, time, consistency };
      const { scan } = nodes.replicaOf(partition).batches;
      const { packed, ...page } = await scan.query(input, forwardedFor(caller));
      return { ...page, frames: decodeItems(packed) };
    },

    tail({ partition }) {
      throw notReplica('a gateway', partition, placement.primaries(partition));
    },
    tailEnd: async (partition) => {
      throw notReplica('a gateway', partition, placement.primaries(partition));
    },
  };
}
