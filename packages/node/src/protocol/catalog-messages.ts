import type { ErrorShape } from '@mendlog/core';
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
  /** The responder's entries that have replaced those in the request. */
  readonly entries: readonly CatalogEntry[];
  readonly promise?: CatalogPromise;
  readonly acceptance?: CatalogAcceptance;
  readonly newer?: readonly CatalogEntry[];
  readonly sealed?: CatalogSeal;
}

export type CatalogOutcome = CatalogResponse | { readonly error: ErrorShape };

/** The requests of partition changes that share one call. */
export const SHARED_REQUESTS_MAX = 256;

/** The rows of the catalog's digest tree that one request compares. */
export const COMPARED_ROWS_MAX = 32;

/** What the responder has found different in the rows that a peer has described. */
export interface CatalogDifferences {
  /** The children of those rows that have to be compared next. */
  readonly differing: readonly number[];
  /** The responder's entries that the peer did not list. */
  readonly entries: readonly CatalogEntry[];
  /** The listed hashes of entries that the responder does not have. */
  readonly lacking: readonly string[];
  /** A partition that has no entry here, and whose entry elsewhere has a counter up to this one, was dropped. */
  readonly forgottenTo: number;
}
