/**
 * A downtime is a `node-down` entry that a node records about itself when it starts. It matters only where no peer
 * saw the whole outage, above all when every node was down.
 */
import { endOf, type HistoryEntry, NEAR_MS, ofKind } from './entries.ts';

/** The values of a downtime's `reason`. After a crash, the downtime starts at the node's last sign of life. */
export const DOWNTIME_REASONS = { stopped: 'stopped', crashed: 'crashed' } as const;

/** The suffixes added to `reason` for a period in which several nodes were down together. */
const WITH_ALL = ' with all nodes';
const WITH_OTHERS = ' with other nodes';

export const isDowntime = ({ kind, node, observer }: HistoryEntry): boolean =>
  kind === 'node-down' && node === observer;

export const isCrash = ({ reason = '' }: HistoryEntry): boolean =>
  reason.startsWith(DOWNTIME_REASONS.crashed);

export const isOfAllNodes = ({ reason = '' }: HistoryEntry): boolean => reason.endsWith(WITH_ALL);

export const isSharedDowntime = (entry: HistoryEntry): boolean =>
  isOfAllNodes(entry) || entry.reason?.endsWith(WITH_OTHERS) === true;

/**
 * Returns the entries without the downtimes that a peer also recorded. Where the remaining downtimes of several nodes
 * overlap and no other node was watching, adds an entry per node for the shared period. That entry replaces the node's
 * own downtime unless the node was down for much longer.
 */
export function withSharedDowntimes(
  entries: readonly HistoryEntry[],
  members: readonly string[],
): HistoryEntry[] {
  const others = entries.filter((entry) => !isDowntime(entry));
  const sightings = Map.groupBy(ofKind(others, 'node-down'), ({ node }) => node);
  const seenAt = ({ node }: HistoryEntry, atMs: number): HistoryEntry[] =>
    (sightings.get(node) ?? []).filter((seen) => seen.startMs <= atMs && atMs <= endOf(seen));
  const unseen = entries.filter(
    (entry) => isDowntime(entry) && seenAt(entry, endOf(entry)).every(({ isPartial }) => isPartial),
  );
  const alone = new Set(unseen);
  const shared: HistoryEntry[] = [];
  const ends = [...new Set(unseen.map(endOf))].sort((a, b) => a - b);
  for (const [i, endMs] of ends.entries()) {
    const down = unseen.filter((entry) => entry.startMs < endMs && endMs <= endOf(entry));
    const nodes = new Set(down.map(({ node }) => node));
    const startMs = Math.max(...down.map((entry) => entry.startMs));
    const hasAnotherStarted = startMs < (ends[i - 1] ?? 0);
    if (nodes.size < 2 || hasAnotherStarted) continue;
    if (down.some((entry) => seenAt(entry, endMs).some(({ observer }) => !nodes.has(observer)))) continue;
    const scope = members.every((node) => nodes.has(node)) ? WITH_ALL : WITH_OTHERS;
    const durationMs = endMs - startMs;
    for (const entry of down) {
      shared.push({
        ...entry,
        id: `${entry.id}-${startMs}`,
        reason: `${entry.reason}${scope}`,
        startMs,
        durationMs,
      });
      // A node that was down for much longer also has an outage of its own.
      if (entry.durationMs - durationMs <= NEAR_MS) alone.delete(entry);
    }
  }
  return [...others, ...alone, ...shared];
}
