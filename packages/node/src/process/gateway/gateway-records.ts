/** A gateway's record service, which forwards each call to a replica of the partition. */

import { decodeItems } from '@mendlog/core';
import { routeOfKeyedAppends } from '@mendlog/core/extensions';
import { unlessUnknownCall } from '@mendlog/transport/previous-release';
import type { Nodes } from '../../api/calls/cluster-nodes.ts';
import { packConditionalWrites } from '../../protocol/conditional-writes.ts';
import { packWrite, unpackOutcomes } from '../../protocol/packed-writes.ts';
import type { RecordService, Tails } from '../../protocol/record-service.ts';
import { forwardedFor, LOCAL_CALLER } from '../../protocol/request-caller.ts';
import { forwardedWrite, routeWrites, sharingCalls } from '../../quorum/route-writes.ts';
import { idReads, keyReads } from './gateway-reads.ts';

export function gatewayRecords(nodes: Nodes, tails: Tails): RecordService {
  const { runtime } = tails;
  const coordinatorOf = (partition: string): string => nodes.coordinatorOf(partition);
  const send = sharingCalls(async (nodeId, part, options, caller) => {
    const write = nodes.callTo(nodeId).batches[options.settles ? 'settle' : 'write'];
    return unpackOutcomes(
      await write.mutate(packWrite(part, options), forwardedWrite(part, options, caller)),
    );
  });
  return {
    isStandalone: false,
    write: (groups, options, caller = LOCAL_CALLER) =>
      routeWrites(groups, {
        runtime,
        peers: nodes.peers,
        coordinatorOf,
        send: (nodeId, part) => send(nodeId, part, options, caller),
      }),

    // An append with an idempotency key is safe to repeat, so it is forwarded and retried like a read.
    appendOnce: (append, caller = LOCAL_CALLER) =>
      nodes.forwardRead(routeOfKeyedAppends(append.partition), ({ batches }) =>
        batches.appendOnce.mutate(append, forwardedFor(caller)),
      ),

    writeAll: (writes, caller = LOCAL_CALLER) =>
      routeWrites(writes, {
        runtime,
        peers: nodes.peers,
        coordinatorOf,
        send: async (nodeId, part) =>
          await nodes.callTo(nodeId).batches.writeAll.mutate(packConditionalWrites(part), {
            ...forwardedFor(caller),
            mayAbandon: false,
          }),
      }),

    head: (partition, caller = LOCAL_CALLER) =>
      nodes.forwardRead(partition, ({ batches }) => batches.head.query({ partition }, forwardedFor(caller))),

    snapshotPage: (request, caller) =>
      nodes
        .forwardRead(request.partition, ({ transfer }) =>
          transfer.snapshotPage.query(request, forwardedFor(caller)),
        )
        .catch(unlessUnknownCall),

    readKeys: keyReads(runtime, nodes),
    read: idReads(runtime, nodes),

    async scan(partition, { time, withErasers, ...range }, consistency, caller = LOCAL_CALLER) {
      const input = { partition, range, time, withErasers, consistency };
      const { packed, ...page } = await nodes.forwardRead(partition, ({ batches }) =>
        batches.scan.query(input, forwardedFor(caller)),
      );
      return { ...page, frames: decodeItems(packed) };
    },

    async entries(partition, range, consistency, caller = LOCAL_CALLER) {
      const { packed, next } = await nodes.forwardRead(partition, ({ batches }) =>
        batches.entries.query({ partition, range, consistency }, forwardedFor(caller)),
      );
      return { frames: decodeItems(packed), next };
    },

    tails,
    readingOptions: (partitionId) =>
      nodes.forward(partitionId, (calls) => calls.partitions.get.query({ partitionId })),
  };
}
