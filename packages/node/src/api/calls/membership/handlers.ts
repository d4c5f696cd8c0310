/**
 * Handlers for membership calls. A change runs on a node that was already a member before it. Gateways and joining
 * nodes forward the call to such a node.
 */

import { MendlogError } from '@mendlog/core';
import { ALL_GRANTS, idsOf, type Membership, membersOf, requiredFor } from '@mendlog/core/cluster';
import { type MembershipAdmin, waitingIn } from '../../../cluster/moves/membership-admin.ts';
import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { Handlers } from '../../../protocol/handler-types.ts';
import { OWNER } from '../../../protocol/identity.ts';
import { forwardedFor, type RequestCaller } from '../../../protocol/request-caller.ts';
import { rerouted } from '../../../quorum/reroute-when-draining.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import type { MembershipStatus, membership } from './procedures.ts';

interface MembershipSources {
  readonly peers: Peers<ReplicaCalls>;
  /** Absent on a gateway. */
  readonly membershipAdmin?: MembershipAdmin;
  readonly hasSecret: boolean;
}

export function membershipHandlers({
  peers,
  membershipAdmin,
  hasSecret,
}: MembershipSources): Handlers<typeof membership> {
  const voter = () => (peers.voters.includes(peers.self) ? membershipAdmin : undefined);
  const forward = <Result>(send: (calls: ReplicaCalls['membership']) => Promise<Result>): Promise<Result> =>
    rerouted(async () => {
      const nodeId = peers.firstAlive(peers.voters);
      if (nodeId !== undefined) return await send(peers.connectionTo(nodeId).call.membership);
      throw new MendlogError('UNAVAILABLE', 'no member can be reached', {
        details: { missing: peers.voters },
      });
    });
  const expectOwner = ({ identity }: RequestCaller): void => {
    if (identity === OWNER || identity.isPeer || (!hasSecret && identity.grants === ALL_GRANTS)) return;
    throw new MendlogError(
      'FORBIDDEN',
      'membership changes need the cluster secret: this call has none, a wrong one, or a token',
    );
  };
  return {
    status: (_, caller) =>
      membershipAdmin === undefined
        ? forward(({ status }) => status.query(undefined, forwardedFor(caller)))
        : peers.view.retried(() => statusOf(peers, membershipAdmin)),

    async change(input, caller) {
      expectOwner(caller);
      const admin = voter();
      if (admin === undefined)
        return await forward(({ change }) => change.mutate(input, forwardedFor(caller)));
      const { id, move, transfers } = await (input.dryRun ? admin.plan(input) : admin.begin(input));
      return {
        id,
        nodes: idsOf(move.to),
        replicationFactor: move.to.replicationFactor,
        bytes: move.bytes,
        transfers,
      };
    },

    async abort(_, caller) {
      expectOwner(caller);
      const admin = voter();
      if (admin === undefined)
        return await forward(({ abort }) => abort.mutate(undefined, forwardedFor(caller)));
      await admin.abort();
      return await peers.view.retried(() => statusOf(peers, admin));
    },
  };
}

/**
 * Collects the membership status from all nodes. Throws FENCED if the epoch changes meanwhile, or UNAVAILABLE if this
 * node is not a member, for example because that change has removed it.
 */
async function statusOf(
  { view, nodeIds }: Peers<ReplicaCalls>,
  admin: MembershipAdmin,
): Promise<MembershipStatus> {
  view.expectMember();
  const { current } = view;
  const { epoch, base, roster, move, ended } = current;
  const reports = await admin.reportsOf(nodeIds);
  view.expect(epoch);
  const members = membersOf(current).map(({ id, zone }): MembershipStatus['nodes'][number] => {
    const report = reports.get(id);
    const problem = report?.facts.obstacle ?? report?.error;
    return {
      id,
      url: view.urlOf(id),
      zone,
      role: roleOf(id, current),
      status: report ? 'UP' : 'DOWN',
      problem,
    };
  });
  const waiting = waitingIn([...reports.values()], current).map(
    ({ id, url, zone, obstacle: problem }) =>
      ({ id, url, zone, role: 'waiting', status: 'UP', problem }) as const,
  );
  return {
    epoch,
    replicationFactor: roster.replicationFactor,
    nodes: [...members, ...waiting],
    change: move && {
      id: base + 1,
      phase: move.phase,
      replicationFactor: move.to.replicationFactor,
      bytes: move.bytes,
      copiedBytes: [...reports.values()].reduce((sum, { copiedBytes }) => sum + copiedBytes, 0),
      waitsFor: requiredFor(current).filter((id) => reports.get(id)?.isReady !== true),
    },
    lastChange: ended && { id: ended.move, outcome: ended.as },
  };
}

function roleOf(nodeId: string, { roster, move }: Membership): MembershipStatus['nodes'][number]['role'] {
  if (move?.gone.includes(nodeId)) return 'gone';
  if (!idsOf(roster).includes(nodeId)) return 'joining';
  return idsOf(move?.to ?? roster).includes(nodeId) ? 'member' : 'leaving';
}
