import type {
  CatalogAcceptance,
  CatalogEntry,
  CatalogPromise,
  CatalogSeal,
  ProposedEntry,
} from '@mendlog/core/cluster';

/**
 * A request between nodes about the partition catalog. It carries committed entries, and optionally a Paxos prepare
 * (`promise`) or accept request.
 */
export interface CatalogRequest {
  readonly entries: readonly CatalogEntry[];
  readonly promise?: Pick<CatalogEntry, 'partition' | 'version'> | undefined;
  readonly accept?: ProposedEntry | undefined;
  /** Tells the node to accept no more entries with a counter up to this one. */
  readonly seal?: number | undefined;
  /** Asks for the committed entries that have replaced these. */
  readonly newerThan?: readonly Pick<CatalogEntry, 'partition' | 'version'>[] | undefined;
}

export interface CatalogResponse {
  /** The responder's current entries for the partitions in the request. */
  readonly entries: readonly CatalogEntry[];
  readonly promise?: CatalogPromise;
  readonly acceptance?: CatalogAcceptance;
  readonly newer?: readonly CatalogEntry[];
  readonly sealed?: CatalogSeal;
}
