/**
 * A store remembers what its records were placed by: the ids of the nodes, and the replication factor. It is opened under
 * another layout only where every acknowledged record is found all the same.
 *
 *   safe:    one node exchanged or added, while every node holds everything --> remembered once all of them vote
 *   unsafe:  refused with records; without any, the store votes when it has compared itself with all others
 */

import {
  type ClusterLayout,
  isMadeGood,
  type KnownLayout,
  type LayoutFacts,
  layoutAfter,
  layoutChange,
  layoutText,
  MendlogError,
  toMendlogError,
} from '@mendlog/core';
import type { Log } from '../../common/log.js';
import type { NodeNotes } from '../ports/node-metadata.js';
import type { StoragePorts } from '../ports/ports.js';
import type { Peers } from './peer-liveness.js';

/** Rejects with BAD_CONFIG where acknowledged records would not be found. */
export async function checkLayout(
  { store, notes, place, lineage }: StoragePorts,
  layout: ClusterLayout,
): Promise<void> {
  const before = notes.layout();
  // Restoring is a way to change the layout. A rollback or a repair is not.
  const isNew = store.voteNote()?.storeId !== store.storeId && lineage?.isRenewed !== true;
  // Whatever was done under a layout that was accepted, the node starts with it again.
  if (before !== undefined && layoutText(before.running ?? before) === layoutText(layout)) return;
  let known: KnownLayout = layout;
  if (before !== undefined) {
    const own = store.catalog().filter(({ exists }) => exists);
    const ownFactors = own.flatMap(({ options }) => options.replicationFactor ?? []);
    const facts = { ownFactors, isNew };
    const { running } = before;
    const ofOlder = layoutChange(before, layout, facts);
    const isUnsafeForNewer =
      ofOlder !== 'unsafe' && running !== undefined && layoutChange(running, layout, facts) === 'unsafe';
    const change = isUnsafeForNewer ? 'unsafe' : ofOlder;
    // A new store compares itself with others before it votes, and needs no other caution.
    if (change === 'safe' && !isNew) known = { ...before, running: layout };
    if (change === 'none') known = { ...before, ...layout, running: undefined };
    if (change === 'unsafe') {
      if (store.partitions().some(({ records }) => records > 0))
        throw refusal(place, [isUnsafeForNewer ? running : before, layout], facts);
      // Others may have records of partitions that this store is a new replica of.
      if (!isNew) await store.putVoteNote({ storeId: '', known: {} });
    }
  }

  await notes.putLayout(known).catch((cause: unknown) => {
    // On a full disk a node serves what it has, and remembers this another time.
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
      `${returned} was exchanged for another node, and its folder misses what was written since: give the node in its ` +
        'place a new id and an empty folder',
    );
  const isSafe = (changed: readonly string[]) =>
    layoutChange(before, { ...before, nodes: changed }, facts) === 'safe';
  const newNode = `not ${nodes.join(' ')}`;
  const ways = [
    'addresses may change',
    'a lost node may come back with an empty folder',
    ...(isSafe([...nodes.slice(1), newNode]) ? ['one node may be exchanged for a new one'] : []),
    ...(isSafe([...nodes, newNode]) ? ['one may be added'] : []),
  ];
  return new MendlogError(
    'BAD_CONFIG',
    `the records in ${place} were placed on ${layoutText(before)}, and acknowledged ones would not be found on ` +
      `${layoutText(after)}: start the node with the former (${ways.join(', ')})`,
  );
}

export interface LayoutRecorderOptions {
  readonly notes: NodeNotes;
  readonly layout: ClusterLayout;
  readonly peers: Peers;
  readonly isInSync: () => boolean;
  readonly log: Log;
}

/** Has a store remember its new layout as soon as records are as safe under that as they were before. */
export class LayoutRecorder {
  /** The nodes that vote and have the same layout. */
  readonly #settled = new Set<string>();
  #remembering: Promise<void> | undefined;

  constructor({ notes, layout, peers, isInSync, log }: LayoutRecorderOptions) {
    const before = notes.layout();
    if (before === undefined || layoutChange(before, layout) === 'none' || !isMadeGood(before, layout))
      return;
    peers.onHeartbeat((nodeId, { votes, layout: theirs }) => {
      if (this.#remembering !== undefined) return;
      if (votes && theirs !== undefined && layoutChange(theirs, layout) === 'none') this.#settled.add(nodeId);
      else this.#settled.delete(nodeId);
      if (!isInSync() || this.#settled.size < layout.nodes.length - 1) return;
      this.#remembering = notes.putLayout(layoutAfter(before, layout)).then(
        () => log.info('the records of this store are placed by a new list of nodes', { ...layout }),
        (thrown: unknown) => {
          this.#remembering = undefined;
          log.debug('the new list of nodes could not be remembered', {
            error: toMendlogError(thrown).message,
          });
        },
      );
    });
  }

  /** Resolves when nothing is being written. */
  async settled(): Promise<void> {
    await this.#remembering;
  }
}
