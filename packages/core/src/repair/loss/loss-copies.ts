/**
 * All nodes keep copies of each other's losses, so that replacing or removing the node with the bad disk does not clear
 * the report. A loss only ever goes from open to closed, so the copies agree in whatever order they are exchanged.
 */
import { isOpenLoss, LOSS_ENTRIES_MAX, type LossEntry, type NodeLoss, withLossEntry } from './loss-entry.ts';

/**
 * Whether peers keep a copy of this loss. They do not while it is undecided (`recovering`), nor for corrupt records,
 * which move with their partition and which each replica finds by itself.
 */
export const isSharedLoss = ({ cause, status }: NodeLoss): boolean =>
  cause !== 'corrupt records' && status !== 'recovering';

/** Copies the open losses that a peer reports, and closes those that it has closed. */
export function withPeerLosses(
  own: readonly LossEntry[],
  peer: string,
  reported: readonly NodeLoss[],
): readonly LossEntry[] {
  let entries = own;
  for (const loss of reported.filter(isSharedLoss)) {
    const known = entries.find(({ id }) => id === loss.id);
    // Copies may fill only half of the list, to leave capacity for this node's own losses.
    const hasRoom = entries.filter(isOpenLoss).length < LOSS_ENTRIES_MAX / 2;
    if (known === undefined && isOpenLoss(loss) && hasRoom)
      entries = withLossEntry(entries, { ...loss, node: loss.node ?? peer });
    else if (known !== undefined && isOpenLoss(known) && !isOpenLoss(loss))
      entries = entries.map((entry) =>
        entry === known ? { ...loss, node: known.node, places: known.places } : entry,
      );
  }
  return entries;
}
