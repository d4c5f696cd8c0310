/** The peer calls for search. */

import type { ErrorShape } from '@mendlog/core';
import type { FilterResponse, Outline } from '@mendlog/query';
import { query } from '../peer-call.js';
import { FilterInput, FilterPartsInput, NamesInput, OutlineInput, OutlinesInput } from '../search-schemas.js';

export interface NodeNames {
  /** The matching partition names. The list is cut off at one more than the number that a search may cover. */
  readonly names: readonly string[];
  /** Whether the node is in sync. If it is not, it may lack partitions of which it is a replica. */
  readonly isInSync: boolean;
}

export type OutlineOutcome = Outline | { readonly error: ErrorShape };

export const searchCalls = {
  /** The partitions that match `prefix*` patterns, among those that the node holds or has in its catalog. */
  names: query(NamesInput).returns<NodeNames>(),
  /**
   * Returns an outline: this replica's digests for part of a partition, which a search compares across a quorum. Throws
   * NO_VOTE while recovering.
   */
  outline: query(OutlineInput).returns<Outline>(),
  /** Returns the outlines for as many requests, from the first, as fit in a response; at least one. */
  outlines: query(OutlinesInput).returns<OutlineOutcome[]>(),
  /**
   * Searches segments (counter ranges) of a partition. The request names the digests that a quorum agreed on, which
   * prove the result complete, so the replica need not be in sync.
   */
  filter: query(FilterInput, { inAnyEpoch: true }).returns<FilterResponse>(),
  /** Like `filter`, for a request with `detection`, which the `filter` of an earlier release would ignore. */
  evaluate: query(FilterInput, { inAnyEpoch: true }).returns<FilterResponse>(),
  /** Like `filter` or `evaluate`, for several partitions, with one result for all. */
  filterParts: query(FilterPartsInput, { inAnyEpoch: true }).returns<FilterResponse>(),
};
