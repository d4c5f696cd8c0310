/** The peer calls for search. */

import type { ErrorShape } from '@mendlog/core';
import type { FilterResponse, Outline } from '@mendlog/query';
import { query } from '../peer-call.js';
import { FilterInput, FilterPartsInput, NamesInput, OutlineInput, OutlinesInput } from '../search-schemas.js';

export interface NodeNames {
  /** At most one more than a search may cover. */
  readonly names: readonly string[];
  /** If not, the node may lack partitions that it is a replica of. */
  readonly isInSync: boolean;
}

export type OutlineOutcome = Outline | { readonly error: ErrorShape };

export const searchCalls = {
  /** The partitions that match `prefix*` patterns, among those that the node holds or has in its catalog. */
  names: query(NamesInput).returns<NodeNames>(),
  /** Digest rows that count towards the quorum of a search. Throws NO_VOTE. */
  outline: query(OutlineInput).returns<Outline>(),
  /** The outlines for as many of the first requests as fit in a response; at least one. */
  outlines: query(OutlinesInput).returns<OutlineOutcome[]>(),
  /** Searches segments. The digests prove the result, so the replica need not be in sync. */
  filter: query(FilterInput, { inAnyEpoch: true }).returns<FilterResponse>(),
  /** Filters records with `detection`, which the `filter` of an earlier release would ignore. */
  evaluate: query(FilterInput, { inAnyEpoch: true }).returns<FilterResponse>(),
  /** Either of the two for several partitions, with one result for all. */
  filterParts: query(FilterPartsInput, { inAnyEpoch: true }).returns<FilterResponse>(),
};
