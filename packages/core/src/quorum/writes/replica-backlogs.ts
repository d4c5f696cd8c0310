/**
 * Tracks each peer's backlog: the commits whose outcome is known, but to which that peer has not responded yet. A peer
 * that is too far behind, or impaired (unresponsive or with a stalled disk), gets hints instead of writes while the
 * other replicas suffice. So it neither holds up the quorum nor makes the coordinator keep records in memory.
 */
import { LIMITS } from '../../common/limits.ts';
import type { ReplicaPorts } from '../replicas-to-read.ts';
import type { Cohort } from './cohorts-and-outcomes.ts';
import type { Commit } from './commit-and-assign-versions.ts';

interface Backlog {
  /** The size of each commit, by ID. */
  readonly commits: Map<number, number>;
  bytes: number;
}

export class ReplicaBacklogs {
  readonly #ports: ReplicaPorts;
  readonly #backlogs = new Map<string, Backlog>();

  constructor(ports: ReplicaPorts) {
    this.#ports = ports;
  }

  /** Adds a commit to the backlog of each peer that has not responded. Call it once the commit's `isOver` is set. */
  add({ id, writes, pending }: Commit): void {
    const bytes = writes.reduce((sum, { group }) => sum + group.bytes.length, 0);
    for (const node of pending) {
      const backlog = this.#backlogs.getOrInsertComputed(node, () => ({ commits: new Map(), bytes: 0 }));
      backlog.commits.set(id, bytes);
      backlog.bytes += bytes;
    }
  }

  responded(commit: number, node: string): void {
    const backlog = this.#backlogs.get(node);
    if (backlog === undefined) return;
    backlog.bytes -= backlog.commits.get(commit) ?? 0;
    backlog.commits.delete(commit);
  }

  isBehind(node: string): boolean {
    if (node === this.#ports.self) return false;
    const { commits, bytes = 0 } = this.#backlogs.get(node) ?? {};
    return (
      (commits?.size ?? 0) >= LIMITS.backlogCommitsMax ||
      bytes >= LIMITS.backlogBytesMax ||
      this.#ports.isImpaired?.(node) === true
    );
  }

  /**
   * Whether to keep a hint for this peer instead of sending it the commit: the peer is behind, and each of its cohorts
   * can reach a quorum without it.
   */
  isSkipped(node: string, cohorts: readonly Cohort[]): boolean {
    if (!this.isBehind(node)) return false;
    const ports = this.#ports;
    const isFit = (other: string) =>
      ports.isAlive(other) && !ports.isImpaired?.(other) && !this.isBehind(other);
    return cohorts.every(
      ({ replicas, quorum }) => !replicas.includes(node) || replicas.filter(isFit).length >= quorum.needed,
    );
  }
}
