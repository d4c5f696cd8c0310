/**
 * Applies the zones of a new cluster. The peer list has no zones, so they take a first move (a membership change).
 * Writes wait for it, so it has nothing to copy, and the cluster is still new if it restarts meanwhile.
 */
import { type Lineage, MendlogError, toMendlogError } from '@mendlog/core';
import type { Membership } from '@mendlog/core/cluster';
import type { Timer } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { ReplicaRecovery } from '../../repair/recovery/replica-recovery.ts';
import type { MembershipAdmin } from './membership-admin.ts';

interface FoundingZonesOptions extends CommonParts<'runtime' | 'log' | 'peers' | 'view'> {
  readonly zone: string | undefined;
  readonly recovery: Pick<ReplicaRecovery, 'hasFounded' | 'isInSync'>;
  readonly lineage: Pick<Lineage, 'hasData'>;
}

const STEP_MS = 100;
/** Shorter than the default timeout of a client, which then learns that nothing was written. */
const WRITE_WAIT_MS = 3000;

export class FoundingZones {
  readonly #options: FoundingZonesOptions;
  /** The nodes, including this one, whose zone needs the first move. */
  readonly #waiting = new Set<string>();
  #writes: (PromiseWithResolvers<void> & { readonly timer: Timer }) | undefined;
  #task: Task | undefined;
  #steps = 0;

  constructor(options: FoundingZonesOptions) {
    const { peers, view, zone } = options;
    this.#options = options;
    if (unappliedZone(view.current, { id: peers.self, zone }) !== undefined) this.#waiting.add(peers.self);
    view.onChange(() => this.#releaseWrites());
    peers.onHeartbeat((nodeId, { isApplyingZones }) => {
      this.#waiting[isApplyingZones ? 'add' : 'delete'](nodeId);
      this.#releaseWrites();
    });
  }

  /** Whether the cluster is new, and the move that applies its zones has not ended yet. */
  get isPending(): boolean {
    const { view, recovery, lineage } = this.#options;
    return this.#waiting.size > 0 && view.current.base === 0 && (recovery.hasFounded || !lineage.hasData);
  }

  /** Whether this node's own zone is pending. Heartbeats report it, for the nodes that have no zone. */
  get isOwnPending(): boolean {
    return this.isPending && this.#waiting.has(this.#options.peers.self);
  }

  start(admin: MembershipAdmin): void {
    if (this.#waiting.has(this.#options.peers.self))
      this.#task = tasksOf(this.#options.runtime).every('founding-zones', STEP_MS, () => this.#step(admin));
  }

  /** Runs writes once the zones are in effect, in call order. Rejects with UNAVAILABLE if that takes too long. */
  whenApplied<Result>(write: () => Promise<Result>): Promise<Result> {
    if (this.isPending)
      this.#writes ??= {
        ...Promise.withResolvers<void>(),
        timer: this.#options.runtime.setTimeout(() => this.#refuseWrites(), WRITE_WAIT_MS),
      };
    return this.#writes === undefined ? write() : this.#writes.promise.then(write);
  }

  async close(): Promise<void> {
    this.#refuseWrites();
    await this.#task?.close();
  }

  #releaseWrites(): void {
    if (!this.isPending) this.#endWait()?.resolve();
  }

  #refuseWrites(): void {
    const why =
      'the new cluster has not applied its zones yet, which needs all its nodes: nothing was written';
    this.#endWait()?.reject(new MendlogError('UNAVAILABLE', why));
  }

  #endWait(): PromiseWithResolvers<void> | undefined {
    const writes = this.#writes;
    this.#writes = undefined;
    this.#options.runtime.clearTimeout(writes?.timer);
    return writes;
  }

  async #step(admin: MembershipAdmin): Promise<void> {
    const { peers, view, recovery, log } = this.#options;
    if (view.epoch > 0 || (recovery.isInSync && !this.isOwnPending)) return this.#task?.stop();
    // The founders take turns, because their proposals would keep each other from being chosen.
    const isTurn = this.#steps++ % peers.voters.length === peers.voters.indexOf(peers.self);
    if (!recovery.isInSync || !isTurn) return;
    try {
      await admin.begin({});
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      const isRefused = view.epoch === 0 && (code === 'BAD_REQUEST' || code === 'TOO_FEW_NODES');
      if (isRefused) this.#waiting.delete(peers.self);
      log[isRefused ? 'warn' : 'debug']('the zones are not in effect yet', { error: message });
    }
  }
}

/**
 * Returns a member's configured zone if the cluster's membership does not record it yet, and zones affect placement
 * because there are more members than replicas. Otherwise returns undefined.
 */
export function unappliedZone(
  { roster }: Membership,
  { id, zone }: { readonly id: string; readonly zone?: string | undefined },
): string | undefined {
  const isOutdated = roster.members.some((member) => member.id === id && member.zone !== zone);
  return isOutdated && roster.members.length > roster.replicationFactor ? zone : undefined;
}
