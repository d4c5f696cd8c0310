/**
 * A downtime is a `node-down` entry that a node records about itself when it starts. It matters only where no peer
 * saw the whole outage, above all when every node was down.
 */
import { endOf, type HistoryEntry, NEAR_MS, ofKind } from './entries.ts';

/** The values of a downtime's `reason`. After a crash, the downtime starts at the node's last sign of life. */
export const DOWNTIME_REASONS = { stopped: 'stopped', crashed: 'crashed' } as const;

/** How often a node saves a sign of life. */
export const SIGN_OF_LIFE_MS = 5000;
/** Nodes count as stopped together if they did so within this time. */
const TOGETHER_MS = 2000;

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
 * own downtime unless the node was down for longer, or missed writes.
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
  // What a node recorded before its crash may be later than its last saved sign of life.
  const lastAliveMs = (downtime: HistoryEntry): number => {
    const own = others.filter(({ observer }) => observer === downtime.node).map(endOf);
    return Math.max(downtime.startMs, ...own.filter((atMs) => atMs + TOGETHER_MS < endOf(downtime)));
  };
  const shared: HistoryEntry[] = [];
  const ends = [...new Set(unseen.map(endOf))].sort((a, b) => a - b);
  for (const [i, endMs] of ends.entries()) {
    const down = unseen.filter((entry) => entry.startMs < endMs && endMs <= endOf(entry));
    const nodes = new Set(down.map(({ node }) => node));
    const startMs = Math.max(...down.map(lastAliveMs));
    const hasAnotherStarted = startMs < (ends[i - 1] ?? 0);
    if (nodes.size < 2 || hasAnotherStarted) continue;
    if (down.some((entry) => seenAt(entry, endMs).some(({ observer }) => !nodes.has(observer)))) continue;
    const scope = members.every((node) => nodes.has(node)) ? WITH_ALL : WITH_OTHERS;
    const durationMs = endMs - startMs;
    const known = down.map((entry) => ({ entry, ...evidenceOn(entry, others) }));
    // Nodes that stopped together may need some time to start, and are still one outage.
    const marginMs = known.every(({ downByMs }) => startMs - downByMs <= TOGETHER_MS) ? NEAR_MS : TOGETHER_MS;
    for (const { entry, downByMs, hasMissedWrites } of known) {
      shared.push({
        ...entry,
        id: `${entry.id}-${startMs}`,
        reason: `${entry.reason}${scope}`,
        startMs,
        durationMs,
      });
      if (!hasMissedWrites && endOf(entry) - downByMs <= durationMs + marginMs) alone.delete(entry);
    }
  }
  const narrowed = Array.from(alone, (entry) => {
    const startMs = lastAliveMs(entry);
    return { ...entry, startMs, durationMs: endOf(entry) - startMs };
  });
  return [...others, ...narrowed, ...shared];
}

/** Returns the time by which a node was certainly down, and whether it missed writes during its downtime. */
function evidenceOn(
  downtime: HistoryEntry,
  others: readonly HistoryEntry[],
): { downByMs: number; hasMissedWrites: boolean } {
  const { node, startMs } = downtime;
  const during = others.filter(
    (seen) => seen.node === node && startMs <= seen.startMs && seen.startMs <= endOf(downtime),
  );
  const downByMs = Math.min(
    startMs + (isCrash(downtime) ? SIGN_OF_LIFE_MS : 0),
    ...ofKind(during, 'node-down').map((seen) => seen.startMs),
  );
  return { downByMs, hasMissedWrites: ofKind(during, 'hints-stored').length > 0 };
}
