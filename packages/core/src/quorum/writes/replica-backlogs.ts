/**
 * Counts the commits that each peer has yet to respond to although their outcome is known. A peer that is too far
 * behind, or impaired, gets hints instead of writes while the other replicas suffice. So it neither holds up the quorum
 * nor makes the coordinator keep records in memory.
 */
import { LIMITS } from '../../common/limits.js';
import type { ReplicaPorts } from '../replica-selection.js';
import type { Commit } from './commit.js';
import type { Cohort } from './group-commit.js';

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

  /** Call when a commit is over. */
  add({ id, writes, pending }: Commit): void {
    const bytes = writes.reduce((sum, { group }) => sum + group.bytes.length, 0);
    for (const node of pending) {
      const backlog = this.#backlogs.get(node) ?? { commits: new Map(), bytes: 0 };
      backlog.commits.set(id, bytes);
      backlog.bytes += bytes;
      this.#backlogs.set(node, backlog);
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

  /** Whether a commit leaves this peer out. */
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
