/** Fetches a peer's losses whenever its heartbeat says that they have changed (core's loss-copies.ts). */
import type { CommonParts } from '../../peers/common-parts.ts';
import type { LossRecorder } from './loss-recorder.ts';

export function followPeerLosses({ peers, log }: CommonParts<'peers' | 'log'>, recorder: LossRecorder): void {
  /** The digest that was last fetched from each peer, or is being fetched. */
  const fetched = new Map<string, string>();
  const fetchFrom = async (node: string): Promise<void> => {
    try {
      const { losses } = await peers.connectionTo(node).call.peer.healingEntries.query();
      recorder.adopt(node, losses);
    } catch (error) {
      fetched.delete(node);
      log.debug('the losses of a peer could not be fetched', { peer: node, error });
    }
  };
  peers.onHeartbeat((node, { lossDigest }) => {
    if (lossDigest === undefined || lossDigest === fetched.get(node)) return;
    fetched.set(node, lossDigest);
    void fetchFrom(node);
  });
}
