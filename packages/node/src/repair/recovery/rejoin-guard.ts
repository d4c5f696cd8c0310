/**
 * Decides whether a node may rejoin after missing a whole membership change. Every member takes part in a change, so
 * the node's data directory must be a backup or a snapshot from before it. A node with an empty directory may always
 * rejoin.
 */

import type { Lineage } from '@mendlog/core';
import { MendlogError } from '@mendlog/core';
import { hasSamePlacement, idsOf, type Membership, membersOf } from '@mendlog/core/cluster';
import { majorityOf } from '@mendlog/core/quorum';
import type { CommonParts } from '../../peers/common-parts.ts';
import { newestRecordMs } from '../../peers/newest-record.ts';
import type { HeartbeatRequest } from '../../protocol/heartbeat-messages.ts';

interface RejoinGuardOptions extends CommonParts<'self' | 'runtime' | 'store' | 'view'> {
  readonly lineage: Pick<Lineage, 'backupMs' | 'isReopened'>;
  readonly isAlive: (nodeId: string) => boolean;
}

type Sender = Pick<HeartbeatRequest, 'node' | 'votes'>;

const RESTORE_ADVICE =
  'restore all nodes from backups taken before the change, or all from backups taken after it (docs/backup.md)';

export class RejoinGuard {
  readonly #options: RejoinGuardOptions;
  readonly #startedMs: number;
  /** The members whose heartbeats have shown the membership change that this node missed. */
  #witnesses: readonly string[] = [];
  #hasForked = false;

  constructor(options: RejoinGuardOptions) {
    this.#options = options;
    this.#startedMs = options.runtime.wallMs();
  }

  /**
   * Checks that this node may adopt a later membership. Call it before adopting one. If that could lose data, the node
   * stops serving, and this throws BAD_CONFIG.
   */
  admit(sender: Sender, later: Membership): void {
    const { self, view } = this.#options;
    if (
      hasSamePlacement(view.current.roster, later.roster) ||
      !membersOf(later).some(({ id }) => id === self)
    )
      return;
    const problem =
      this.#mixedBackups(sender) ??
      (this.#hasMissed(later) ? (this.#fork(later) ?? this.#mixedSnapshots(sender, later)) : undefined);
    if (problem === undefined) return;
    view.stopServing();
    throw new MendlogError('BAD_CONFIG', problem, { details: { refused: 'backup' } });
  }

  #hasMissed({ roster, base }: Membership): boolean {
    const { self, view, lineage } = this.#options;
    const { epoch, move } = view.current;
    if (!lineage.isReopened || base <= epoch || !idsOf(roster).includes(self)) return false;
    return move?.phase !== 'joint' || !hasSamePlacement(move.to, roster);
  }

  /**
   * The reason to refuse a backup that predates a membership change, if any. A sender that is in sync shows that the
   * cluster has kept running.
   */
  #mixedBackups({ node, votes }: Sender): string | undefined {
    const { self, view, lineage } = this.#options;
    if (lineage.backupMs === undefined || votes || view.standing !== 'member') return undefined;
    return (
      `the backup of ${self} is older than a membership change that ${node} knows of, so it may lack partitions. ` +
      `Unless a member that was not restored can be started, ${RESTORE_ADVICE}`
    );
  }

  /**
   * The reason to refuse a node whose lineage has forked, if any. With a quorum of the former members, the node may
   * have acknowledged writes under counters that were used already.
   */
  #fork({ committedMs = this.#startedMs }: Membership): string | undefined {
    const { self, view, store, isAlive } = this.#options;
    const former = idsOf(view.current.roster);
    const hasQuorum = former.filter(isAlive).length >= majorityOf(former.length);
    this.#hasForked ||= hasQuorum && (newestRecordMs(store) ?? 0) > committedMs;
    if (!this.#hasForked) return undefined;
    return (
      `${self} was rolled back to before a membership change and has taken writes since, which rejoining would lose. Move its data ` +
      'directory aside, start it with an empty one and --join, and bring the records in with "mendlog export" and "mendlog import --into" (docs/recovery.md)'
    );
  }

  /**
   * The reason to refuse a data directory that predates a membership change, if any. If all replicas of a partition
   * are from before the change, its former replicas may have discarded the only copies.
   */
  #mixedSnapshots({ node }: Sender, { roster }: Membership): string | undefined {
    const members = idsOf(roster);
    this.#witnesses = members.filter((id) => id === node || this.#witnesses.includes(id));
    const needed = members.length - Math.max(1, roster.replicationFactor - 1);
    if (this.#witnesses.length >= needed) return undefined;
    return (
      `the data directory of ${this.#options.self} is older than a membership change, so it may lack partitions. It rejoins once ` +
      `${needed} members from after the change are up. If there are fewer, ${RESTORE_ADVICE}`
    );
  }
}
