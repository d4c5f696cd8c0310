/**
 * The recovery marker: a persistent record that a store is in sync. It applies to one store ID. A disk that
 * is wiped, partly lost, restored or replaced gets a new ID, so an old marker does not count.
 */

/** Announces a node's store to a peer. */
export interface HandshakeRequest {
  readonly storeId: string;
  /** Whether the store is in sync on all partitions. */
  readonly votes: boolean;
}

/** Describes the peer's own store, and what it knows about the announced one. */
export interface HandshakeResponse extends HandshakeRequest {
  /**
   * `nothing`: the peer knows no cluster. `you`: it knows this store as in sync. `another`: it knows a
   * different store, or a cluster to which this one is new.
   */
  readonly knows: 'nothing' | 'you' | 'another';
}
