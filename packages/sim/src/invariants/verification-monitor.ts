/**
 * Checks I26: while a replica lacks an acknowledged record (a gap), no node claims that the replicas were verified
 * equal at a time well after the gap opened.
 */
import type { Cluster } from '../cluster/cluster.ts';
import { recordName } from '../cluster/disk.ts';
import { Monitor } from './monitor.ts';
import type { RecordLedger } from './record-ledger.ts';

/**
 * How far a verified time may be after the start of a gap. Replicas are compared through their leader, so one
 * verification may combine rounds that are this far apart.
 */
const TOLERANCE_MS = 2000;

export class VerificationMonitor extends Monitor {
  readonly #partition: string;
  /** The virtual time at which each open gap was first seen. */
  #gaps = new Map<string, number>();
  readonly #claims = new Map<string, number>();

  constructor(cluster: Cluster, ledger: RecordLedger, partition: string) {
    super(cluster, ledger);
    this.#partition = partition;
  }

  /** Checks each node's verified time against the oldest open gap. Call it several times a second. */
  check(): void {
    const { world, machines } = this.cluster;
    const { nowMs } = world.scheduler;
    const partition = this.#partition;
    this.#gaps = new Map(this.#openGaps().map((gap) => [gap, this.#gaps.get(gap) ?? nowMs]));
    const [oldest] = [...this.#gaps].sort(([, a], [, b]) => a - b);
    for (const { id, node } of machines) {
      const claim = node?.replica.verifiedTimes.verifiedAtMs(partition);
      if (node === undefined || claim === undefined) continue;
      if (claim > (this.#claims.get(id) ?? 0)) world.count('verified time advanced');
      this.#claims.set(id, claim);
      const claimedMs = nowMs - (node.replica.clocks.commonMs() - claim);
      const what = `${id} has ${partition} verified as of ${Math.round(claimedMs)} ms`;
      if (claimedMs > nowMs) world.violated('I26', `${what}, which is in the future`, partition);
      if (oldest === undefined) continue;
      const [gap, sinceMs] = oldest;
      if (nowMs > sinceMs + TOLERANCE_MS) world.count('claim during a gap');
      if (claimedMs > sinceMs + TOLERANCE_MS)
        world.violated('I26', `${what}, but ${gap} since ${Math.round(sinceMs)} ms`, partition);
    }
  }

  /**
   * Describes each acknowledged record that a replica lacks. A record that no replica holds is skipped, because the
   * replicas do not differ in it: it is in a hint, or its only copy was lost.
   */
  #openGaps(): string[] {
    const replicas = this.cluster.replicasOf(this.#partition);
    const trimmedTo = Math.max(...replicas.map(({ disk }) => disk.flushed.trimmedTo(this.#partition)));
    return this.ledger.live(this.#partition, trimmedTo).flatMap((record) => {
      const lacking = replicas.filter(({ disk }) => !disk.holds(record));
      return lacking.length === replicas.length
        ? []
        : lacking.map(({ id }) => `${id} has lacked ${recordName(record)}`);
    });
  }
}
