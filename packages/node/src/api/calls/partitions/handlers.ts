/** Handlers for partition calls. A node uses its catalog; a gateway merges the nodes' lists. */

import { MendlogError, packItems, toMendlogError, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';
import { mergePartitions } from '@mendlog/core/cluster';
import { compareZones, timeZoneNamed } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { partitionTotals } from '../../../cluster/catalog/create-trim-drop-partitions.ts';
import { KeyedMutex } from '../../../common/keyed-mutex.ts';
import { knownNames } from '../../../common/matching-partitions.ts';
import { coordinatorOf } from '../../../peers/coordinator-of-partition.ts';
import type { Handlers, LocalHandlers } from '../../../protocol/handler-types.ts';
import type { PartitionChange, PartitionDetails } from '../../../protocol/partition-details.ts';
import { rerouted } from '../../../quorum/reroute-when-draining.ts';
import type { Replica } from '../../../replica/replica-lifecycle.ts';
import type { Nodes } from '../cluster-nodes.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import type { partitions } from './procedures.ts';

/** The records by which a sender's time zone is judged. */
const NEWEST = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1000, descending: true };

export function partitionsOnNode(parts: Replica<ReplicaCalls>): Handlers<typeof partitions> {
  const { peers, changes, records } = parts;
  const adoptions = new KeyedMutex();

  /** Executes a change on the partition's coordinator. */
  const change = (input: PartitionChange): Promise<PartitionDetails> => {
    return rerouted(async () => {
      const coordinator = coordinatorOf(parts, input.partition);
      if (coordinator === peers.self) return await changes.execute(input);
      return await peers.connectionTo(coordinator).call.peer.changePartition.mutate(input);
    });
  };

  const details = (partition: string): Promise<PartitionDetails> =>
    rerouted(async () => {
      const coordinator = coordinatorOf(parts, partition);
      if (coordinator === peers.self) return await changes.details(partition);
      return await peers.connectionTo(coordinator).call.peer.partition.query({ partition });
    });

  return {
    list({ cursor = '', limit }) {
      parts.recovery.expectFounded();
      const left = knownNames(parts, { patterns: ['*'], after: cursor, limit: limit + 1 });
      const page = left.slice(0, limit).map((partition) => partitionTotals(parts, partition));
      const last = page.at(-1);
      return { partitions: page, ...(left.length > limit && last ? { next: last.partitionId } : {}) };
    },
    get: ({ partitionId }) => details(partitionId),
    create: ({ partitionId, ...options }) => change({ change: 'create', partition: partitionId, options }),
    configure: ({ partitionId, ...options }) =>
      change({ change: 'configure', partition: partitionId, options }),
    update: ({ partitionId, ...patch }) => change({ change: 'update', partition: partitionId, patch }),
    adoptTimeZone: ({ partitionId: partition, timeZone }) =>
      adoptions.run(partition, async () => {
        // An unknown name is refused even if it would not be used.
        timeZoneNamed(timeZone);
        const found = await details(partition).catch((thrown: unknown) => {
          if (toMendlogError(thrown).code !== 'NOT_FOUND') throw thrown;
        });
        if (found === undefined) return await change({ change: 'create', partition, options: { timeZone } });
        if (found.timeZone) return found;
        const { frames } = await records.scan(partition, NEWEST, 'QUORUM');
        const zones = compareZones(loadMatcher(), packItems(partition, frames), found, timeZone);
        // A late line from east of UTC can look current in UTC, but then the prompt ones are ahead.
        if (
          zones &&
          (zones.other.isAhead || !zones.other.isClose || (zones.own.isClose && !zones.own.isAhead))
        )
          throw new MendlogError(
            'CONFLICT',
            `the stored times without a zone are not known to be in ${timeZone}; to move them anyway, use partitions.update`,
          );
        return await change({ change: 'update', partition, patch: { timeZone } });
      }),
    trim: ({ partitionId, to }) => change({ change: 'trim', partition: partitionId, to }),
    drop: ({ partitionId }) => change({ change: 'drop', partition: partitionId }),
  };
}

export function partitionsOnGateway(nodes: Nodes): LocalHandlers<typeof partitions> {
  return {
    async list(page) {
      const { responses, ...rest } = await nodes.callAll((call) => call.partitions.list.query(page));
      const lookUp = (partitionId: string) =>
        nodes.forwardRead(partitionId, (call) => call.partitions.get.query({ partitionId }));
      return { ...(await mergePartitions(responses, { ...rest, limit: page.limit, lookUp })), ...rest };
    },
  };
}
