/**
 * The rule by which every connection of a node, gateway or client replaces an open socket. While the socket has a
 * defect, the connection resolves its name again and dials a spare one. It switches only if the spare is better, so
 * calls to a node that is frozen or busy keep waiting.
 */

export interface SocketState {
  readonly isSilent: boolean;
  /** The node at the other end, if it is known. */
  readonly node: string | undefined;
  /** Why that node has stepped aside, if it has. */
  readonly aside: string | undefined;
}

/** A higher number is worse. */
export const DEFECT = { none: 0, wrongNode: 1, noQuorum: 2, silent: 3 } as const;

/** Without an expected node, the address may be that of a load balancer, which has other nodes to offer. */
export function defectOf({ isSilent, node, aside }: SocketState, expectedNode: string | undefined): number {
  // @mutation silent-socket-kept
  if (isSilent) return DEFECT.silent;
  // @mutation cut-off-node-kept
  if (expectedNode === undefined && aside === 'no quorum') return DEFECT.noQuorum;
  // @mutation wrong-node-kept
  if (expectedNode !== undefined && node !== undefined && node !== expectedNode) return DEFECT.wrongNode;
  return DEFECT.none;
}
