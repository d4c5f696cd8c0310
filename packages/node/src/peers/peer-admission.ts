/**
 * Decides whether the sender of a heartbeat may be a peer: it must be in the peer list, be the only process
 * with its ID, and have a compatible layout. A rejected node sees this one as down, so they form no quorum.
 *
 * Two processes with one ID (a typo or a copied data directory) look like one node whose store changes with
 * each heartbeat. The one at the configured address wins. That address is probed when a different process
 * sends a heartbeat: after a restart or replacement the old one is gone, so the new one is admitted at once.
 */

import { MendlogError } from '@mendlog/core';
import { type ClusterLayout, layoutChange, layoutText } from '@mendlog/core/cluster';
import { majorityOf } from '@mendlog/core/quorum';
import type { Log } from '../common/log.ts';
import type { HeartbeatRequest } from '../protocol/heartbeat-messages.ts';
import type { CommonParts } from './common-parts.ts';
import type { Peers } from './peer-heartbeats.ts';

export interface PeerAdmissionOptions {
  readonly peers: Peers;
  /** The process ID that this node reports in heartbeats. */
  readonly process: string;
  readonly layout: ClusterLayout;
  readonly secretCheck?: string;
  readonly log: Log;
}

/** A process that does not respond within this time is assumed to have exited. */
const PROBE_TIMEOUT_MS = 250;
const LINES_MAX = 100;

export class PeerAdmission {
  readonly #options: PeerAdmissionOptions;
  /** The process that last responded at each peer's address. */
  readonly #processes = new Map<string, string>();
  /** Warnings already logged, to avoid repeating them. */
  readonly #logged = new Set<string>();

  constructor(options: PeerAdmissionOptions) {
    this.#options = options;
    options.peers.onHeartbeat((nodeId, { process }) => this.#processes.set(nodeId, process));
  }

  /** Throws BAD_CONFIG for a node that could not replicate with this one in any epoch. */
  expectCompatible({ node, secretCheck }: HeartbeatRequest): void {
    const { peers, secretCheck: own = secretCheck } = this.#options;
    if (secretCheck !== undefined && secretCheck !== own)
      throw this.#refusal(
        'secret',
        `the records of ${node} and ${peers.self} are keyed with different first secrets: restart the newer node while the ` +
          'other is up, with --join if it has no peers. If it has taken writes, move its data directory aside first',
      );
  }

  /**
   * Checks that the sender of a heartbeat may be a peer. Rejects with BAD_CONFIG; `details.refused` gives the reason.
   */
  async expectPeer(request: HeartbeatRequest): Promise<void> {
    const { peers, process } = this.#options;
    const { node } = request;
    if (node === peers.self) {
      // A peer's address may point to this node itself. The sender detects that from the response.
      if (request.process === undefined || request.process === process) return;
      throw this.#duplicateId(request);
    }
    // A single-node cluster accepts an unlisted second node. That is safe, because every majority of the two includes
    // this node, so both read what it acknowledges.
    if (!peers.nodeIds.includes(node) && peers.nodeIds.length > 1)
      throw this.#refusal(
        'stranger',
        `${node} is not in the peer list of ${peers.self}: add it to that list, or stop ${node}`,
      );
    if (peers.view.epoch === 0) this.#compareLayouts(request);
    await this.expectOnlyOne(request);
  }

  #compareLayouts({ node, layout }: HeartbeatRequest): void {
    const own = this.#options.layout;
    const change = layout === undefined ? 'none' : layoutChange(layout, own);
    if (layout === undefined || change === 'none') return;
    const { self } = this.#options.peers;
    const what = `${node} was started with ${layoutText(layout)}, and ${self} with ${layoutText(own)}`;
    if (change === 'unsafe')
      throw this.#refusal('layout', `${what}: they would look for records in different places`);
    this.warnOnce(`${what}: use the same settings on all nodes`);
  }

  /** Rejects with BAD_CONFIG if another process with the sender's ID is alive at its address. */
  async expectOnlyOne(request: HeartbeatRequest): Promise<void> {
    const { peers } = this.#options;
    const { node, process } = request;
    const known = this.#processes.get(node);
    if (process === undefined || known === undefined || known === process || !peers.isAlive(node)) return;
    const other = await peers.processAt(node, PROBE_TIMEOUT_MS);
    if (other !== undefined && other !== process) throw this.#duplicateId(request);
  }

  #duplicateId({ node, at = 'an unknown address' }: HeartbeatRequest): MendlogError {
    const { peers } = this.#options;
    const message =
      `duplicate node ID ${node}: it runs at ${peers.urlOf(node)} and at ${at}, and ${peers.self} rejects the latter; ` +
      'stop one of them, or give it its own ID and data directory';
    return this.#refusal('twin', message);
  }

  #refusal(refused: RefusedFor, message: string): MendlogError {
    this.warnOnce(message);
    return new MendlogError('BAD_CONFIG', message, { details: { refused } });
  }

  warnOnce(line: string): void {
    if (this.#logged.has(line) || this.#logged.size >= LINES_MAX) return;
    this.#logged.add(line);
    this.#options.log.warn(line);
  }
}

/** Why a peer is rejected: it is not in the peer list, or has an incompatible layout or secret, or a duplicate ID. */
export type RefusedFor = 'stranger' | 'layout' | 'secret' | 'twin';

/**
 * How long a duplicate node ID is tolerated at startup. A process that is shutting down may still respond when its
 * successor with the same ID starts.
 */
const DUPLICATE_GRACE_MS = 1500;
const POLL_MS = 50;

/**
 * Resolves unless the peers' rejections of this node must stop it from starting. Rejects with a peer's BAD_CONFIG error
 * in that case, and with BAD_CONFIG if the node was removed.
 */
export async function awaitAdmission({
  runtime,
  peers,
  store,
}: CommonParts<'runtime' | 'peers' | 'store'>): Promise<void> {
  const untilMs = runtime.now() + DUPLICATE_GRACE_MS;
  for (;;) {
    if (peers.view.standing === 'removed') throw removedError(peers.self);
    const { refusals } = peers;
    const layoutErrors = refusals.filter(({ details }) => details.refused === 'layout');
    const accepting = peers.nodeIds.filter((nodeId) => peers.isAlive(nodeId)).length;
    // If nodes start together with different settings, the minority gives way.
    if (layoutErrors[0] !== undefined && layoutErrors.length >= accepting) throw layoutErrors[0];
    // An empty node that started before its peers had to guess the secret that keys record hashes. It gives way if that
    // guess is rejected and no peer accepts it.
    const secretError = refusals.find(({ details }) => details.refused === 'secret');
    if (secretError !== undefined && accepting === 1 && store.voteNote() === undefined) throw secretError;
    // Peers of another cluster stop the start only if they are a majority. Otherwise the node runs, but forms no quorum
    // with them.
    const clusterErrors = refusals.filter(({ details }) => details.refused === 'cluster');
    if (clusterErrors.length >= majorityOf(peers.nodeIds.length)) throw clusterErrors[0];
    const duplicateError = refusals.find(({ details }) => details.refused === 'twin');
    if (duplicateError === undefined) return;
    if (runtime.now() >= untilMs) throw duplicateError;
    await runtime.pause(POLL_MS);
  }
}

export function removedError(nodeId: string): MendlogError {
  return new MendlogError(
    'BAD_CONFIG',
    `${nodeId} is not a member of this cluster, or was removed from it; its records are untouched. To add the node, ` +
      'start it with an empty data directory and --join instead of peers, and run "mendlog cluster add"',
    { details: { refused: 'removed' } },
  );
}
