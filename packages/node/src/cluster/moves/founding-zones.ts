/**
 * Applies the zones of a cluster that was just founded. The peer list has no zones, so they take a first move (a
 * membership change), which has nothing to copy yet.
 */
import { toMendlogError } from '@mendlog/core';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';
import { unappliedZone } from '../../peers/unapplied-zone.ts';
import type { ReplicaRecovery } from '../../repair/recovery/replica-recovery.ts';
import type { MembershipAdmin } from './membership-admin.ts';

interface FoundingZonesOptions extends CommonParts<'runtime' | 'log' | 'peers' | 'view'> {
  readonly zone: string | undefined;
  readonly recovery: Pick<ReplicaRecovery, 'hasFounded' | 'isInSync'>;
  readonly admin: MembershipAdmin;
}

const STEP_MS = 100;

export class FoundingZones {
  readonly #options: FoundingZonesOptions;
  readonly #task: Task | undefined;
  #isRefused = false;
  #steps = 0;

  constructor(options: FoundingZonesOptions) {
    const { runtime, peers, view, zone } = options;
    this.#options = options;
    if (view.epoch === 0 && unappliedZone(view.current, { id: peers.self, zone }) !== undefined)
      this.#task = tasksOf(runtime).every('founding-zones', STEP_MS, () => this.#step());
  }

  /** Whether this node has founded a cluster whose first move has not ended yet. */
  get isPending(): boolean {
    const { view, recovery } = this.#options;
    return this.#task !== undefined && !this.#isRefused && recovery.hasFounded && view.current.base === 0;
  }

  async close(): Promise<void> {
    await this.#task?.close();
  }

  async #step(): Promise<void> {
    const { peers, view, recovery, admin, log } = this.#options;
    if (view.epoch > 0 || (recovery.isInSync && !this.isPending)) return this.#task?.stop();
    // The founders take turns, because their proposals would keep each other from being chosen.
    const isTurn = this.#steps++ % peers.voters.length === peers.voters.indexOf(peers.self);
    if (!this.isPending || !isTurn) return;
    try {
      await admin.begin({});
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      this.#isRefused = view.epoch === 0 && (code === 'BAD_REQUEST' || code === 'TOO_FEW_NODES');
      log[this.#isRefused ? 'warn' : 'debug']('the zones are not in effect yet', { error: message });
    }
  }
}
