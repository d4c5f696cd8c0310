/** The peer calls for search. */

import type { FilterResponse, Outline } from '@mendlog/query';
import { query } from '../peer-call.js';
import { FilterInput, OutlineInput } from '../search-schemas.js';

export const searchCalls = {
  /** Digest rows that count towards the quorum of a search. Throws NO_VOTE. */
  outline: query(OutlineInput).returns<Outline>(),
  /** Searches segments. The digests prove the result, so the replica need not be in sync. */
  filter: query(FilterInput, { inAnyEpoch: true }).returns<FilterResponse>(),
  /** The same with `detection`, which the `filter` of an earlier release would ignore. */
  evaluate: query(FilterInput, { inAnyEpoch: true }).returns<FilterResponse>(),
};
