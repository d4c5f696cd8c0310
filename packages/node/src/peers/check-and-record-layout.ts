/**
 * A store remembers the layout that placed its records: the node IDs and the replication factor. It opens
 * under a different layout only if every acknowledged record can still be found.
 *
 *   safe:    one node replaced or added, while every node holds everything --> recorded once all are in sync
 *   unsafe:  rejected if the store has records; an empty store recovers from all other nodes first
 */

import { MendlogError, type NodeNotes, toMendlogError } from '@mendlog/core';
import {
  type ClusterLayout,
  canForgetLayout,
  type KnownLayout,
  type LayoutFacts,
  layoutAfter,
  layoutChange,
  layoutText,
} from '@mendlog/core/cluster';
import type { Log } from '../common/log.ts';
import type { StoragePorts } from '../ports/ports.ts';
import type { Peers } from './peer-heartbeats.ts';

/**
 * Compares the configured layout with the one that the store has recorded, and updates that record. Rejects with
 * BAD_CONFIG if acknowledged records would not be found under the configured layout.
 */
export async function checkLayout(
  { store, notes, place, lineage }: StoragePorts,
  layout: ClusterLayout,
): Promise<void> {
  const before = notes.layout();
  // An empty or restored store counts as new, since restoring is a way to change the layout. A store that only took a
  // new ID after a rollback or a repair does not.
  const isNew = store.voteNote()?.storeId !== store.storeId && !lineage.isRenewed;
  // A node can always restart with a layout that was accepted before.
  if (before !== undefined && layoutText(before.running ?? before) === layoutText(layout)) return;
  let known: KnownLayout = layout;
  if (before !== undefined) {
    const own = store.catalog().filter(({ exists }) => exists);
    const ownFactors = own.flatMap(({ options }) => options.replicationFactor ?? []);
    const facts = { ownFactors, isNew };
    const { running } = before;
    const fromOlder = layoutChange(before, layout, facts);
    const isUnsafeForNewer =
      fromOlder !== 'unsafe' && running !== undefined && layoutChange(running, layout, facts) === 'unsafe';
    const change = isUnsafeForNewer ? 'unsafe' : fromOlder;
    // A new store recovers from its peers before it counts towards quorums, so it needs no other guard.
    if (change === 'safe' && !isNew) known = { ...before, running: layout };
    if (change === 'none') known = { ...before, ...layout, running: undefined };
    if (change === 'unsafe') {
      if (store.totals().records > 0)
        throw refusal(place, [isUnsafeForNewer ? running : before, layout], facts);
      // Make this empty store recover from its peers, which may hold records of partitions that are now placed on it.
      if (!isNew) await store.putVoteNote({ storeId: '', known: {} });
    }
  }

  await notes.putLayout(known).catch((cause: unknown) => {
    // With a full disk the node still serves what it has, and records the layout at a later start.
    if (toMendlogError(cause).code !== 'DISK_FULL') throw cause;
  });
}

function refusal(
  place: string,
  [before, after]: readonly [KnownLayout, ClusterLayout],
  facts: LayoutFacts,
): MendlogError {
  const { nodes, former = [] } = before;
  const returned = after.nodes.find((id) => former.includes(id));
  if (returned !== undefined)
    return new MendlogError(
      'BAD_CONFIG',
      `${returned} was replaced by another node, and its data directory lacks the writes made since: start it with ` +
        'a new ID and an empty data directory',
    );
  const isSafe = (changed: readonly string[]) =>
    layoutChange(before, { ...before, nodes: changed }, facts) === 'safe';
  const newNode = `not ${nodes.join(' ')}`;
  const allowed = [
    'addresses may change',
    'a lost node may rejoin with an empty data directory',
    ...(isSafe([...nodes.slice(1), newNode]) ? ['one node may be replaced by a new one'] : []),
    ...(isSafe([...nodes, newNode]) ? ['one may be added'] : []),
  ];
  const added = after.nodes.filter((id) => !nodes.includes(id)).join(', ');
  const growing =
    `. To add ${added}, start them with join instead of peers, and run mendlog cluster add or client.cluster.change(). ` +
    'If they have already run with the new list, they lack these records: stop them, export what they have ' +
    'accepted, and give them empty data directories';
  return new MendlogError(
    'BAD_CONFIG',
    `the records in ${place} were placed on ${layoutText(before)}, and acknowledged ones would not be found on ` +
      `${layoutText(after)}: start the node with the previous layout (${allowed.join(', ')})${added && growing}`,
  );
}

export interface LayoutRecorderOptions {
  readonly notes: NodeNotes;
  readonly layout: ClusterLayout;
  readonly peers: Peers;
  readonly isInSync: () => boolean;
  readonly log: Log;
}

/** Records a store's new layout as soon as records are as safe under it as under the old one. */
export class LayoutRecorder {
  /** The peers that are in sync and have the same layout. */
  readonly #settled = new Set<string>();
  #persisting: Promise<void> | undefined;

  constructor({ notes, layout, peers, isInSync, log }: LayoutRecorderOptions) {
    const before = notes.layout();
    if (before === undefined || layoutChange(before, layout) === 'none' || !canForgetLayout(before, layout))
      return;
    peers.onHeartbeat((nodeId, { votes, layout: theirs }) => {
      if (this.#persisting !== undefined) return;
      if (votes && theirs !== undefined && layoutChange(theirs, layout) === 'none') this.#settled.add(nodeId);
      else this.#settled.delete(nodeId);
      if (!isInSync() || this.#settled.size < layout.nodes.length - 1) return;
      this.#persisting = notes.putLayout(layoutAfter(before, layout)).then(
        () => log.info('the store has adopted the new node list', { ...layout }),
        (thrown: unknown) => {
          this.#persisting = undefined;
          log.debug('could not persist the new node list', {
            error: toMendlogError(thrown).message,
          });
        },
      );
    });
  }

  /** Resolves when no write of the layout is in progress. */
  async settled(): Promise<void> {
    await this.#persisting;
  }
}
