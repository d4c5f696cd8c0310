/**
 * The rule by which every connection of a node, gateway or client replaces an open socket. While the socket has a
 * defect (it is silent, or leads to the wrong node or to one without a quorum), the connection resolves the host name
 * again and dials a spare socket. It switches only if the spare is better, so calls to a node that is frozen or busy
 * keep waiting.
 */

export interface SocketState {
  readonly isSilent: boolean;
  /** The node at the other end, if it is known. */
  readonly node: string | undefined;
  /** The reason why the node at the other end has stepped aside as coordinator, if it has. */
  readonly aside: string | undefined;
}

/** The defects that a socket can have, ranked so that a higher number is worse. */
export const DEFECT = { none: 0, wrongNode: 1, noQuorum: 2, silent: 3 } as const;

/**
 * Returns the rank of a socket's worst defect. A missing quorum counts only if no particular node is expected: the
 * address may then be a load balancer's, and redialling may reach another node.
 */
export function defectOf({ isSilent, node, aside }: SocketState, expectedNode: string | undefined): number {
  // @mutation silent-socket-kept
  if (isSilent) return DEFECT.silent;
  // @mutation cut-off-node-kept
  if (expectedNode === undefined && aside === 'no quorum') return DEFECT.noQuorum;
  // @mutation wrong-node-kept
  if (expectedNode !== undefined && node !== undefined && node !== expectedNode) return DEFECT.wrongNode;
  return DEFECT.none;
}
