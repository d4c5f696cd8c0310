/**
 * Implements the operator's commands that plan, begin and abort a move (a membership change), based on reports from the
 * nodes.
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import {
  type CatalogEntry,
  idsOf,
  type Membership,
  type MembershipChange,
  type Move,
  type NodeFacts,
  planMove,
  reverted,
  withMove,
} from '@mendlog/core/cluster';
import { Connection, type ConnectionKey } from '@mendlog/transport/connection';
import { isLoopback } from '@mendlog/transport/psk';
import type { NetworkPorts } from '@mendlog/transport/socket';
import type { CommonParts } from '../../peers/common-parts.ts';
import { isUsableUrl } from '../../peers/epoch-gossip.ts';
import type { PeerCalls } from '../../peers/peer-heartbeats.ts';
import type { Heartbeat } from '../../protocol/heartbeat-messages.ts';
import type { MemberReport, PlannedCopy } from '../../protocol/membership-messages.ts';
import type { EpochProposer } from './epoch-proposer.ts';
import { summed } from './move-sources.ts';

interface MembershipAdminOptions extends NetworkPorts, CommonParts<'peers' | 'view'> {
  readonly keys: readonly ConnectionKey[];
  readonly proposer: EpochProposer;
  readonly catalog: { existing(): CatalogEntry[] };
  readonly ownReport: () => MemberReport;
  readonly ownPlannedCopies: (move: Pick<Move, 'to' | 'gone'>) => PlannedCopy[];
}

export interface PlannedMove {
  /** The first epoch of the move. */
  readonly id: number;
  readonly move: Move;
  readonly transfers: readonly PlannedCopy[];
}

const CALL_OPTIONS = { timeoutMs: 1000 };
const ABORT_ROUNDS_MAX = 8;

export class MembershipAdmin {
  readonly #options: MembershipAdminOptions;

  constructor(options: MembershipAdminOptions) {
    this.#options = options;
  }

  /** Collects the reports of the nodes that respond in the current epoch. */
  async reportsOf(nodeIds: readonly string[]): Promise<Map<string, MemberReport>> {
    const { peers, ownReport } = this.#options;
    const reports = new Map<string, MemberReport>();
    await Promise.allSettled(
      nodeIds.map(async (nodeId) => {
        const calls = nodeId === peers.self ? undefined : peers.connectionTo(nodeId).call.peer;
        reports.set(nodeId, (await calls?.report.query({}, CALL_OPTIONS)) ?? ownReport());
      }),
    );
    return reports;
  }

  /**
   * Validates a change and computes what it would copy, without starting it. Rejects like planMove(), and with
   * OVERLOADED during another move.
   */
  async plan(change: MembershipChange): Promise<PlannedMove> {
    const { view, peers, catalog, ownPlannedCopies } = this.#options;
    const { current } = view;
    if (current.move !== undefined) throw inProgress();
    const reports = [...(await this.reportsOf(peers.voters)).values()];
    if (current.epoch === 0 && new Set(reports.map(({ layout }) => layout)).size > 1)
      throw new MendlogError(
        'UNAVAILABLE',
        'the nodes differ in peers or replication.factor: make them agree first',
      );
    const waiting = waitingIn(reports, current);
    const nodes = [...reports.map(({ facts }) => facts), ...waiting];
    const planned = planMove(current, change, { nodes, partitions: catalog.existing() });
    checkAddresses(planned.to.members);
    await Promise.all(waiting.filter(({ id }) => change.add?.includes(id)).map((node) => this.#probe(node)));
    const sources = peers.voters.filter((nodeId) => !planned.gone.includes(nodeId));
    const parts = sources.map(async (nodeId) =>
      nodeId === peers.self
        ? ownPlannedCopies(planned)
        : peers.connectionTo(nodeId).call.peer.transfers.query(planned),
    );
    const transfers = summed((await Promise.all(parts)).flat());
    if (view.epoch !== current.epoch) throw inProgress();
    const bytes = transfers.reduce((sum, transfer) => sum + transfer.bytes, 0);
    return { id: current.epoch + 1, move: { ...planned, bytes }, transfers };
  }

  /** Plans a move and commits its first epoch. Rejects like plan() and like EpochProposer.propose(). */
  async begin(change: MembershipChange): Promise<PlannedMove> {
    const { view, proposer } = this.#options;
    const { current } = view;
    const planned = await this.plan(change);
    // Members may have changed address since the last epoch, and the peer list may have no URL for this node.
    const urlOf = (id: string) => planned.move.to.members.find((member) => member.id === id)?.url;
    const members = current.roster.members.map((one) => ({
      ...one,
      url: urlOf(one.id) ?? view.advertisedBy(one.id),
    }));
    const next = withMove({ ...current, roster: { ...current.roster, members } }, planned.move);
    if (!(await proposer.propose(current.epoch, next))) throw inProgress();
    return planned;
  }

  /**
   * Aborts the current move. Resolves once the move has ended, even if it completed before the abort took effect.
   * Rejects with NOT_FOUND if there is no move.
   */
  async abort(): Promise<void> {
    const { runtime, view, proposer } = this.#options;
    const { base, move: first } = view.current;
    if (first === undefined) throw new MendlogError('NOT_FOUND', 'no membership change is in progress');
    for (let round = 1; view.current.base === base; round++) {
      const { current } = view;
      if (current.move === undefined) return;
      await proposer
        .propose(current.epoch, reverted(current, current.move))
        .catch(async (thrown: unknown) => {
          // The abort competes with the proposals of the node that drives the move, so retry after a random pause.
          if (round >= ABORT_ROUNDS_MAX) throw thrown;
          await runtime.pause(50 * runtime.random());
        });
    }
  }

  /**
   * Checks a node before it is added. Rejects with UNAVAILABLE if it does not respond at its announced URL, and with
   * NOT_FOUND if it is not waiting to be added.
   */
  async #probe({ id, url, storeId }: NodeFacts): Promise<void> {
    const [key, ...otherKeys] = this.#options.keys;
    const connection = new Connection<PeerCalls>({ url, ...key, otherKeys }, this.#options);
    let heartbeat: Heartbeat;
    try {
      await connection.waitUntilOpen(CALL_OPTIONS.timeoutMs);
      heartbeat = await connection.call.peer.heartbeat.query({}, CALL_OPTIONS);
      if (heartbeat.storeId !== storeId)
        throw new Error(`that address leads to another node, ${heartbeat.node}`);
    } catch (cause) {
      const why = `${id} does not respond at ${url}; check its listen or advertise option`;
      throw new MendlogError('UNAVAILABLE', `${why} (${toMendlogError(cause).message})`, { cause });
    } finally {
      connection.close();
    }
    // A node that an aborted change has removed may still be listed as waiting, as announcements expire with a delay.
    if ((heartbeat.membership?.epoch ?? 0) > 0)
      throw new MendlogError(
        'NOT_FOUND',
        `${id} no longer waits to be added: start it with an empty data directory`,
      );
  }
}

/** Returns the nodes that the reports list as waiting to be added, without duplicates or current and future members. */
export function waitingIn(reports: readonly MemberReport[], { roster, move }: Membership): NodeFacts[] {
  const members = [...idsOf(roster), ...idsOf(move?.to ?? roster)];
  const waiting = reports.flatMap((report) => report.waiting).filter(({ id }) => !members.includes(id));
  return [...new Map(waiting.map((node) => [node.id, node])).values()];
}

/** Throws BAD_REQUEST for addresses that cannot work from every node. */
function checkAddresses(members: readonly { readonly id: string; readonly url: string }[]): void {
  const isLocal = ({ url }: { readonly url: string }) => isLoopback(new URL(url).hostname);
  const wrong = members.find((one) => !isUsableUrl(one.url) || (isLocal(one) && !members.every(isLocal)));
  if (wrong === undefined) return;
  throw new MendlogError(
    'BAD_REQUEST',
    `other machines cannot reach ${wrong.id} at ${wrong.url}: restart it with --advertise, or --listen, on an address that they can`,
  );
}

function inProgress(): MendlogError {
  return new MendlogError('OVERLOADED', 'another membership change is in progress: wait for it, or abort it');
}
