/** Serves tails at a replica, and reports the state by which clients compare replicas. */

import {
  type ArrivalCursor,
  frameVersion,
  LIMITS,
  MendlogError,
  ROW_BYTES,
  readVersion,
  type Store,
  VERSION_BYTES,
  writeVersion,
} from '@mendlog/core';
import { isLimitReached, type LimitUsage, limitError } from '@mendlog/core/extensions';
import type { Runtime } from '@mendlog/transport/runtime';
import { hasReached, type TailEnd, type TailEndQuery } from '@mendlog/transport/tail';
import type { Clocks } from '../../peers/clock-skew.ts';
import { isMajorityAlive, type Peers } from '../../peers/peer-heartbeats.ts';
import type { Placement } from '../../peers/replica-set-cache.ts';
import type { RecordService } from '../../protocol/record-service.ts';
import { HandoffLag, type HandoffLagOptions } from '../../repair/hints/handoff-lag.ts';
import { tailNodesOf } from './tail-nodes.ts';
import { type TailSource, tailPages } from './tail-pages.ts';

export interface TailsOptions extends HandoffLagOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly corruptRecords: TailSource['corruptRecords'];
  readonly placement: Placement;
  readonly peers: Peers;
  readonly recovery: { isInSyncHere(partition: string): boolean };
  readonly clocks: Pick<Clocks, 'stampMs'>;
  readonly writeTimeoutMs: number;
}

export interface Tails extends Pick<RecordService, 'tail' | 'tailEnd' | 'tailNodes'> {
  /** How many tails this replica serves, and how many it can. */
  tailUsage(): LimitUsage;
}

const NOTHING = new Uint8Array(ROW_BYTES);

export function createTails(options: TailsOptions): Tails {
  const { store, placement, peers, recovery, clocks, writeTimeoutMs } = options;
  const source = store.changeTracking.fingerprints;
  const handoff = new HandoffLag(options);
  let open = 0;
  const tailUsage = (): LimitUsage => ({
    limit: 'tails',
    node: peers.self,
    used: open,
    max: LIMITS.arrivalListenersMax,
  });

  const replicaSetOf = (partition: string): readonly string[] => {
    const primaries = placement.oldReplicas(partition);
    if (!primaries.includes(peers.self)) throw notReplica(`node ${peers.self}`, partition, primaries);
    return primaries;
  };

  const isBehindAll = (partition: string, after: ArrivalCursor): boolean => {
    const page = store.tail({ after, partitions: new Set([partition]), recordsMax: 1, bytesMax: 1 });
    return page.atEnd && page.records.length === 0 && page.unreadable === undefined;
  };

  const local: Pick<RecordService, 'tail' | 'tailEnd'> = {
    async *tail(query, signal) {
      replicaSetOf(query.partition);
      const isInSync = () => recovery.isInSyncHere(query.partition);
      const { epoch } = peers.view;
      const usage = tailUsage();
      if (isLimitReached(usage)) throw limitError(usage);
      try {
        open++;
        for await (const page of tailPages({ ...options, isInSync, openTails: () => open }, query, signal)) {
          if (peers.view.epoch !== epoch) replicaSetOf(query.partition);
          yield page;
        }
      } finally {
        open--;
      }
    },

    async tailEnd(query) {
      const { partition, after, fingerprints = [], withNext, versions } = query;
      const primaries = replicaSetOf(partition);
      const { head = 0, root = NOTHING } = store.summary(partition) ?? {};
      const fingerprint = source?.current(partition);
      const unknown = source?.unknown(fingerprints.filter((one) => one !== fingerprint));
      const timeMs = clocks.stampMs();
      const lagMs = handoff.currentMs();
      const next = withNext ? nextArrivals(store, query) : undefined;
      const isIntact = !store.integrity.damagedBlocks().some((found) => found.partition === partition);
      return {
        primaries,
        end: store.arrivalEnd(),
        head,
        root,
        isAllSeen: after !== undefined && isBehindAll(partition, after),
        ...(isIntact && next && { next }),
        ...(isIntact && versions && { arrivedBefore: countArrived(store, query, versions) }),
        status: {
          fingerprint,
          passed: fingerprints.filter((one) => unknown?.has(one) === false),
          isCurrent: recovery.isInSyncHere(partition) && isMajorityAlive(peers, primaries),
          isIntact,
          rewrites: store.integrity.rewrites(partition),
          timeMs,
          settledMs: lagMs === undefined ? undefined : timeMs - lagMs - writeTimeoutMs,
        },
      };
    },
  };
  return { ...local, tailUsage, tailNodes: (partition) => tailNodesOf(options, local, partition) };
}

/** The partition's head, or null unless this node is a replica that is in sync and in contact with a majority. */
export function currentHead(
  { store, placement, peers, recovery }: Pick<TailsOptions, 'store' | 'placement' | 'peers' | 'recovery'>,
  partition: string,
): number | null {
  const primaries = placement.oldReplicas(partition);
  const isCurrent =
    primaries.includes(peers.self) && recovery.isInSyncHere(partition) && isMajorityAlive(peers, primaries);
  return isCurrent ? store.head(partition) : null;
}

export function notReplica(who: string, partition: string, primaries: readonly string[]): MendlogError {
  return new MendlogError(
    'NOT_REPLICA',
    `${who} holds no replica of ${partition}: use one of ${primaries.join(', ')}`,
    {
      details: { primaries },
    },
  );
}

const PAGE = { recordsMax: LIMITS.rangesMax, bytesMax: 1024 * 1024 };

/**
 * Returns the versions and arrival positions of the next records after the query's cursor, or undefined if one of them
 * is corrupt.
 */
function nextArrivals(store: Store, { partition, after }: TailEndQuery): TailEnd['next'] {
  const { records, unreadable } = store.tail({
    ...PAGE,
    partitions: new Set([partition]),
    ...(after && { after }),
  });
  if (unreadable !== undefined) return undefined;
  const view = new DataView(new ArrayBuffer(records.length * VERSION_BYTES));
  for (const [i, { frame }] of records.entries()) writeVersion(view, i * VERSION_BYTES, frameVersion(frame));
  return {
    versions: new Uint8Array(view.buffer),
    arrivals: records.map(({ arrival }) => arrival),
    ordinals: records.map(({ ordinal }) => ordinal),
  };
}

/** Counts how many of `versions`, from the first on, arrived at this replica at or before the query's cursor. */
function countArrived(store: Store, { partition, after }: TailEndQuery, versions: Uint8Array): number {
  const view = new DataView(versions.buffer, versions.byteOffset, versions.byteLength);
  const total = Math.min(PAGE.recordsMax, Math.floor(versions.length / VERSION_BYTES));
  for (let i = 0; i < total; i++) {
    const place = store.placeOf(partition, readVersion(view, i * VERSION_BYTES));
    if (place === undefined || !hasReached(after, place)) return i;
  }
  return total;
}
