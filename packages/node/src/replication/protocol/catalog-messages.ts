/** What nodes ask each other about the catalog, and answer. */
import type {
  CatalogAcceptance,
  CatalogEntry,
  CatalogPromise,
  CatalogSeal,
  ProposedEntry,
} from '@mendlog/core';

/** Entries that are in force, or a node's part in the choice of one. */
export interface CatalogRequest {
  readonly entries: readonly CatalogEntry[];
  readonly promise?: Pick<CatalogEntry, 'partition' | 'version'> | undefined;
  readonly accept?: ProposedEntry | undefined;
  /** To accept nothing any more with a counter up to this one. */
  readonly seal?: number | undefined;
}

export interface CatalogResponse {
  /** What this node has now of the partitions of the entries. */
  readonly entries: readonly CatalogEntry[];
  readonly promise?: CatalogPromise;
  readonly acceptance?: CatalogAcceptance;
  readonly sealed?: CatalogSeal;
}
