/** Serves the peer calls for heartbeats and node status. */

import { MendlogError, messageOf } from '@mendlog/core';
import type { Membership } from '@mendlog/core/cluster';
import { RELEASE } from '@mendlog/transport/previous-release';
import { epochResponseTo } from '../../peers/epoch-gossip.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { Heartbeat, HeartbeatRequest } from '../../protocol/heartbeat-messages.ts';
import type { NodeActivity, NodeTotals } from '../../protocol/node-status.ts';
import type { statusCalls } from '../../protocol/peer-calls/status-calls.ts';
import { partitionUpdates } from '../partition-updates.ts';
import type { Replica } from '../replica-lifecycle.ts';

export interface NodeReports {
  readonly totals: () => NodeTotals;
  readonly activity: () => NodeActivity;
  readonly announcedAccess: () => Pick<Heartbeat, 'needsTokens' | 'closedPeers'>;
}

export function statusHandlers(
  replica: Replica,
  { totals, activity, announcedAccess }: NodeReports,
): Handlers<typeof statusCalls> {
  const {
    self: nodeId,
    incarnation: process,
    layout,
    peers,
    view,
    admission,
    lineageChecks,
    recovery,
  } = replica;
  const { catalog, clocks, tokens, tokenSync, fingerprints, hints, sealedSecret } = replica;
  const { repairPause } = replica;
  const { rate } = replica.copier.intake;
  /**
   * Adopts a later epoch from a heartbeat request, after checking that the sender belongs to this cluster. Throws
   * BAD_CONFIG if it does not.
   */
  const follow = (sender: HeartbeatRequest, state: Membership | undefined): void => {
    try {
      admission.expectCompatible(sender);
      if (state === undefined || !view.isNews(state)) return;
      if (!lineageChecks.cluster.admit(sender, 'request')) return;
      replica.rejoinGuard.admit(sender, state);
      view.adopt(state);
    } catch (thrown) {
      admission.warnOnce(messageOf(thrown));
      if (state !== undefined) view.refused(sender.node, state);
      throw thrown;
    }
  };

  return {
    async heartbeat({ from, to, store: sender, membership, failedStart }) {
      if (to !== undefined && to !== nodeId)
        throw new MendlogError('UNREACHABLE', `a heartbeat for ${to} has reached ${nodeId}`);
      if (failedStart !== undefined) peers.noteFailedStart(failedStart);
      const { epoch = 0, state, url } = membership ?? {};
      if (sender !== undefined) {
        await lineageChecks.strangers.expectOwn(sender, state);
        // An empty node would take this cluster for its own, in whatever epoch it is.
        if (sender.cluster?.identity === undefined && epoch !== view.epoch)
          await admission.expectOnlyOne(sender);
        follow(sender, state);
      }
      // A sender in another epoch may have been removed. It learns that from the response.
      const isPeer = () => epoch === view.epoch && view.standing === 'member';
      if (sender !== undefined && isPeer()) await admission.expectPeer(sender);
      const request = isPeer() ? sender : undefined;
      if (request !== undefined && url !== undefined) peers.advertised(request.node, url);
      if (from !== undefined) peers.heardFrom(from);
      if (request !== undefined) lineageChecks.onRequest(request);
      const response =
        request === undefined
          ? { ...recovery.handshake, knows: 'another' as const }
          : recovery.onHandshakeRequest(request.node, request);
      // @mutation recovery-before-flush
      for (const ended of request ? recovery.countingOnLostStore(request.node) : []) await ended;
      const lossDigest = replica.losses.digest();
      return {
        node: nodeId,
        catalog: catalog.digest,
        clock: clocks.note,
        condition: peers.fitness.report,
        tokens: tokens.digest,
        hasAllTokens: tokenSync.isComplete,
        ...announcedAccess(),
        process,
        layout,
        release: RELEASE,
        hasErasers: replica.store.storesErasers || undefined,
        hasFingerprints: fingerprints !== undefined,
        ...(replica.foundingZones.isOwnPending && { isApplyingZones: true }),
        hintsFor: hints.counts.targets,
        ...(lossDigest !== undefined && { lossDigest }),
        ...(rate.override && { healingRate: rate.override }),
        ...repairPause.announcement,
        ...(hints.counts.hasPayloads && { hasPayloads: true }),
        ...((view.epoch > 0 || view.standing !== 'member') && {
          membership: epochResponseTo(peers, membership),
        }),
        ...(sender === undefined && sealedSecret !== undefined && { sealedSecret }),
        ...lineageChecks.fieldsFor(request?.node),
        ...response,
      };
    },
    totals,
    history: activity,
    held: ({ after }) => partitionUpdates(replica, after),
  };
}
