/**
 * A node's record service. It coordinates reads itself, and sends each write to its partition's coordinator, which may
 * be this node.
 */

import {
  frameHasKey,
  frameKeyAt,
  isSerialPartition,
  MendlogError,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  type PackedGroup,
  type RecordId,
  type VersionRange,
  withoutErasers,
} from '@mendlog/core';
import { refusalDuringRestore } from '@mendlog/core/cluster';
import { type ExpirySources, expiryOf, holdsBallots } from '@mendlog/core/extensions';
import { refusedWrite, type WriteOptions, type WriteOutcome } from '@mendlog/core/quorum';
import type { Catalog } from '../cluster/catalog/catalog.ts';
import type { FoundingZones } from '../cluster/moves/founding-zones.ts';
import type { CommonParts } from '../peers/common-parts.ts';
import { coordinatorOf } from '../peers/coordinator-of-partition.ts';
import { KEYS_BYTES_MAX, packWrite, unpackOutcomes } from '../protocol/packed-writes.ts';
import type { ReadOutcome, RecordService } from '../protocol/record-service.ts';
import { LOCAL_CALLER, type RequestCaller } from '../protocol/request-caller.ts';
import type { KeyReads } from '../quorum/key-reads.ts';
import { listEntries } from '../quorum/list-entries.ts';
import type { PartitionSurvey } from '../quorum/partition-survey.ts';
import type { QuorumWrites } from '../quorum/quorum-writes.ts';
import type { RangeReads } from '../quorum/range-reads.ts';
import { forwardedWrite, routeWrites, sharingCalls } from '../quorum/route-writes.ts';
import { scanTime } from '../quorum/scan-by-time.ts';
import { scanVisible } from '../quorum/scan-visible.ts';
import type { SerialPartitions } from './extension-host.ts';

export interface NodeRecordsOptions
  extends CommonParts<'runtime' | 'store' | 'peers' | 'placement'>,
    Pick<RecordService, 'tails'> {
  readonly recovery: { isInSyncHere(partition: string): boolean; expectFounded(): void };
  readonly foundingZones: Pick<FoundingZones, 'whenApplied'>;
  readonly catalog: Catalog;
  readonly clocks: ExpirySources['clocks'];
  readonly quorumWrites: QuorumWrites;
  readonly keyReads: KeyReads;
  readonly serial: () => SerialPartitions;
  readonly ranges: RangeReads;
  readonly survey: PartitionSurvey;
  readonly appendOnce: RecordService['appendOnce'];
}

export interface NodeRecords extends RecordService {
  /** Coordinates a write on this node, which hands the groups of serial partitions to their owner. Never rejects. */
  coordinate(
    groups: readonly PackedGroup[],
    how: WriteOptions,
    caller: RequestCaller,
  ): Promise<WriteOutcome[]>;
}

/**
 * The maximum number of records returned for one ID. Several records share a counter if several coordinators assigned
 * it concurrently.
 */
const SAME_COUNTER_MAX = 64;

export function nodeRecords(options: NodeRecordsOptions): NodeRecords {
  const { peers, catalog, quorumWrites, keyReads, ranges, survey, foundingZones } = options;
  const refusalOf = ({ partition }: { readonly partition: string }) =>
    refusalDuringRestore(partition, catalog.optionsOf(partition));
  const isOrdinary = (group: PackedGroup): boolean =>
    !isSerialPartition(group.partition) && !holdsBallots(group.partition) && refusalOf(group) === undefined;
  const coordinate: NodeRecords['coordinate'] = (groups, how, caller) => {
    if (groups.every(isOrdinary)) return quorumWrites.write(groups, how, caller);
    const ordinary = quorumWrites.write(groups.filter(isOrdinary), how, caller);
    let count = 0;
    return Promise.all(
      groups.map(async (group) => {
        const refusal = refusalOf(group);
        if (refusal !== undefined) return refusedWrite(refusal);
        if (!isOrdinary(group)) return await options.serial().writeGroup(group, how, caller);
        const index = count++;
        return (await ordinary)[index] as WriteOutcome;
      }),
    );
  };
  const send = sharingCalls(async (nodeId, part, how, caller) => {
    if (nodeId === peers.self) return await coordinate(part, how, caller);
    const { write } = peers.connectionTo(nodeId).call.peer;
    return unpackOutcomes(await write.mutate(packWrite(part, how), forwardedWrite(part, how, caller)));
  });
  return {
    coordinate,
    get isStandalone() {
      return peers.nodeIds.length === 1;
    },
    readingOptions: async (partition) => catalog.entry(partition)?.options ?? {},
    write: (groups, how, caller = LOCAL_CALLER) =>
      foundingZones.whenApplied(() =>
        how.settles
          ? quorumWrites.write(groups, how, caller)
          : routeWrites(groups, {
              runtime: options.runtime,
              peers,
              coordinatorOf: (partition) => coordinatorOfWrite(options, partition, how, groups),
              send: (nodeId, part) => send(nodeId, part, how, caller),
            }),
      ),

    appendOnce(append, caller) {
      // Once its key is claimed, an append would wait for the refusal to pass.
      const refusal = refusalOf(append);
      if (refusal !== undefined) return Promise.reject(refusal);
      return foundingZones.whenApplied(() => options.appendOnce(append, caller));
    },

    writeAll: (writes, caller) => foundingZones.whenApplied(() => options.serial().writeAll(writes, caller)),
    head: (partition, caller) => options.serial().head(partition, caller),
    snapshotPage: (request, caller) => options.serial().snapshotPage(request, caller),

    async readKeys(queries, level, caller) {
      const outcomes = await keyReads.read(queries, level, { caller, bytesMax: KEYS_BYTES_MAX });
      return outcomes.map((outcome, i) =>
        outcome.ok && outcome.frame && expiryOf(options, queries[i]?.partition ?? '')(outcome.frame)
          ? { ...outcome, frame: undefined }
          : outcome,
      );
    },

    async read(partition, ids, level, caller) {
      const outcomes = await ranges.read(partition, ids.map(rangeOfId), level, caller);
      return outcomes.map((outcome) => ({ ...outcome, frames: withoutErasers(outcome.frames) }));
    },

    async scan(partition, { time, withErasers, ...whole }, level, caller) {
      const isTimed = time?.fromMs !== undefined || time?.toMs !== undefined;
      const window = { fromMs: time?.fromMs ?? 0, toMs: time?.toMs ?? Number.MAX_SAFE_INTEGER };
      const read = async (range: VersionRange): Promise<ReadOutcome> => {
        const [outcome] = isTimed
          ? [await scanTime({ ranges, survey }, partition, { range, window, level, caller })]
          : await ranges.read(partition, [range], level, caller);
        if (outcome === undefined) throw new MendlogError('INTERNAL', 'a scan had no outcome');
        return { ...outcome, isKnown: outcome.isKnown || catalog.exists(partition) };
      };
      return await (withErasers === true
        ? read(whole)
        : scanVisible(whole, read, expiryOf(options, partition)));
    },

    async entries(partition, range, level, caller = LOCAL_CALLER) {
      const page = await listEntries(options, partition, { range, level, caller });
      const isExpired = expiryOf(options, partition);
      return range.since ? page : { ...page, frames: page.frames.filter((frame) => !isExpired(frame)) };
    },

    tails: options.tails,
  };
}

function isFirstRetry({ bytes }: PackedGroup): boolean {
  return frameHasKey(bytes) && frameKeyAt(bytes, 0).attempt === 1;
}

function rangeOfId(id: RecordId): VersionRange {
  const { counter, origin } = id;
  return {
    from: { counter, origin: origin ?? ORIGIN_LOWEST },
    to: { counter, origin: origin ?? ORIGIN_HIGHEST },
    limit: SAME_COUNTER_MAX,
  };
}

function coordinatorOfWrite(
  options: NodeRecordsOptions,
  partition: string,
  { level, slowNode }: WriteOptions,
  groups: readonly PackedGroup[],
): string {
  const { peers, placement } = options;
  peers.view.expectMember();
  options.recovery.expectFounded();
  // A second coordinator would end the ballot of a serial partition's owner.
  if (isSerialPartition(partition)) return coordinatorOf(options, partition);
  // At ANY, this node stores the write as a hint if no replica is alive.
  const chosen =
    level === 'ANY'
      ? (peers.fitness.coordinatorAmong(placement.replicaSet(partition)) ?? peers.self)
      : coordinatorOf(options, partition);
  // The caller may have noticed a silent coordinator before this node has. If the first retry of an append went there
  // too, the next one would rewrite a record that tails have already delivered.
  const isAvoided = chosen === slowNode || (chosen !== peers.self && groups.every(isFirstRetry));
  if (!isAvoided || peers.fitness.aside !== undefined) return chosen;
  return placement.replicaSet(partition).includes(peers.self) ? peers.self : chosen;
}
