/**
 * Protocol versions, as WebSocket subprotocols. The caller offers all that it supports and the server picks the latest
 * common one, so consecutive releases are compatible. A release has two: between nodes and gateways, the same messages
 * travel in lanes (link/link.ts).
 */

export const PROTOCOLS: readonly string[] = ['mendlog.11'];

const LINK_PROTOCOLS: readonly string[] = ['mendlog.12'];
export const PEER_PROTOCOLS: readonly string[] = [...LINK_PROTOCOLS, ...PROTOCOLS];

/** The header of the handshake's response in which a node gives its ID. */
export const NODE_HEADER = 'mendlog-node';

export function hasLanes(protocol: string): boolean {
  return LINK_PROTOCOLS.includes(protocol);
}

/** Returns the latest supported protocol version that was offered, or undefined if there is none. */
export function latestCommon(
  offered: Iterable<string>,
  supported: readonly string[] = PROTOCOLS,
): string | undefined {
  const known = new Set(offered);
  return supported.find((protocol) => known.has(protocol));
}

/**
 * The WebSocket close code of a server that is shutting down. Like HTTP/2's GOAWAY, the close reason is the
 * id of the last call that it accepted, so the caller knows that later ones were not executed.
 */
export const DRAINED_CLOSE_CODE = 4503;

/**
 * A server sends an item with this id, which no call has, when the members of the cluster or their addresses have
 * changed.
 */
export const NOTICE_ID = 0;

/** The message id under which a node sends a ConditionNotice when the health of its disk or its peer links changes. */
export const CONDITION_ID = -1;

/** A server sends an item with this id to report the age of the connection, in milliseconds (deadlines.ts). */
export const CLOCK_ID = -2;

export interface ConditionNotice {
  /**
   * The reason why the node has stepped aside (left coordination to other replicas), or null if it has not. In this
   * notice, `no quorum` also covers a quorum that is reachable only over slow links.
   */
  readonly aside: string | null;
  /**
   * The IDs of the peers that have just stopped responding to the node. A client that has no calls to those peers would
   * not notice by itself.
   */
  readonly silent?: readonly string[];
}

/** How long a ping may stay unanswered before calls move to another node. */
export const SUSPECT_AFTER_MS_DEFAULT = 400;
