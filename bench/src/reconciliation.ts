/** The cost of finding the differences between two sets. */
export interface Reconciliation {
  /** Total size of the messages in both directions. */
  readonly bytes: number;
  /** CPU time of both replicas, excluding incrementally maintained structures. */
  readonly cpuMs: number;
  /** Time to build those structures from scratch for one replica. */
  readonly buildMs: number;
  readonly found: number;
}
