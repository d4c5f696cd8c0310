/** What a node reports about its own disk and links in each heartbeat response. */

/** The states of a link. `silent`: connected, but a ping is unanswered. `slow`: messages wait for the network. */
export const LINK_STATES = ['up', 'slow', 'silent', 'down'] as const;
export type LinkState = (typeof LINK_STATES)[number];

/** The connection that the reporting node opens to another. */
export interface LinkCondition {
  readonly to: string;
  readonly state: LinkState;
  /**
   * The round-trip time. It follows only large, lasting changes, and is 0 if a round trip takes only a few
   * milliseconds.
   */
  readonly latencyMs: number;
  /** The link is unreliable, or was so a short time ago. */
  readonly isAvoided: boolean;
  /** Set if the peer is avoided only for a single silence, which does not show which end is at fault. */
  readonly wasSilentOnce?: true;
  /** Set if the link loses packets: see LossDetector. */
  readonly isLossy?: true;
  /**
   * Set if the other node was down and has not yet received all that it missed. Its link may be unable to carry
   * coordination traffic on top of catching up.
   */
  readonly isBehind?: true;
}

/**
 * A disk problem. `stalled`: a flush is overdue. `slow`: flushes take far longer than on the other nodes. `settling`:
 * the disk was stalled or slow a short time ago.
 */
export type DiskCondition = 'stalled' | 'slow' | 'settling';

export interface NodeCondition {
  /** The node's links, except those that are up, reliable and of low latency. */
  readonly links: readonly LinkCondition[];
  readonly disk?: DiskCondition | undefined;
  /**
   * Set if the node has not caught up since it started. Reports that it is behind (LinkCondition.isBehind) count only
   * then, because after a network partition each side reports the other as behind.
   */
  readonly isStarting?: true;
  /**
   * Set if the node is cut off, or its links are reopening one by one. A node that it has yet to hear from may still
   * avoid it.
   */
  readonly isReconnecting?: true;
  /** The duration of the node's shortest recent write to its store. */
  readonly flushMs?: number | undefined;
  /** How late the node's timers run on average. A busy node responds late although its disk and links are fine. */
  readonly lagMs: number;
  /** The longest recent pause of the node's event loop. It is measured only for a while after a late heartbeat. */
  readonly pauseMs?: number;
}

export function linkTo(condition: NodeCondition | undefined, nodeId: string): LinkCondition | undefined {
  return condition?.links.find(({ to }) => to === nodeId);
}

/**
 * The link state shown to operators, in which a lossy link is `slow`. Between nodes a lossy link counts as `up`,
 * because its calls are still worth waiting for.
 */
export function shownStateOf(link: LinkCondition | undefined): LinkState {
  return link?.state === 'up' && link.isLossy ? 'slow' : (link?.state ?? 'up');
}

export function isBroken(link: Pick<LinkCondition, 'state'> | undefined): boolean {
  return link?.state === 'silent' || link?.state === 'down';
}
