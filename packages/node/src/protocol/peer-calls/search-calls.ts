/** The peer calls for search. */

import type { ErrorShape } from '@mendlog/core';
import type { FilterResponse, Outline } from '@mendlog/query';
import { query } from '../peer-call.js';
import { FilterPartsInput, NamesInput, OutlinesInput } from '../search-schemas.js';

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
   * Returns outlines: this replica's digests for parts of partitions, which a search compares across a quorum. Serves as
   * many requests, from the first, as fit in a response; at least one. An outcome is NO_VOTE while recovering.
   */
  outlines: query(OutlinesInput).returns<OutlineOutcome[]>(),
  /**
   * Searches segments (counter ranges) of partitions. The request names the digests that a quorum agreed on, which
   * prove the result complete, so the replica need not be in sync.
   */
  filterParts: query(FilterPartsInput, { inAnyEpoch: true }).returns<FilterResponse>(),
};
