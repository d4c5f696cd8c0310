/** The peer calls for search. */

import type { FilterResponse } from '@mendlog/query';
import { query } from '../../protocol/peer-call.ts';
import type { PeersWith } from '../../replica/extension-host.ts';
import { FilterPartsInput, NamesInput } from './messages.ts';

export interface NodeNames {
  /** The matching partition names. The list is cut off at one more than the number that a search may cover. */
  readonly names: readonly string[];
  /** Whether the node is in sync. If it is not, it may lack partitions of which it is a replica. */
  readonly isInSync: boolean;
}

export const searchCalls = {
  /** The partitions that match `prefix*` patterns, among those that the node holds or has in its catalog. */
  names: query(NamesInput).returns<NodeNames>(),
  /**
   * Searches segments (counter ranges) of partitions. The request names the digests that a quorum agreed on, which
   * prove the result complete, so the replica need not be in sync.
   */
  filterParts: query(FilterPartsInput, { inAnyEpoch: true }).returns<FilterResponse>(),
};

export type SearchPeers = PeersWith<typeof searchCalls>;
