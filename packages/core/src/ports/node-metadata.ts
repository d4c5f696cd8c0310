/** Metadata that a node persists for itself. It is not replicated, and not part of the Store interface. */

import type { EpochBallots, KnownLayout, Membership } from './stored/membership.ts';
import type { TokenEntry } from './stored/tokens.ts';

/** A node's epoch, and its acceptor state for the next. */
export interface MembershipNote extends EpochBallots {
  /** The current membership. Missing while the cluster is configured by its peer list. */
  readonly membership?: Membership | undefined;
  readonly isRemoved?: boolean;
  /** The last epoch for which the node has discarded the partitions that it does not replicate. */
  readonly sweptTo?: number;
  /**
   * The members whose address has changed. `configured` is the URL that the peer list had for the member at the time.
   */
  readonly addresses?: readonly {
    readonly id: string;
    readonly url: string;
    readonly configured: string | undefined;
  }[];
}

/** Persists the metadata of a node that has a custom store. */
export interface NodeNotes {
  /** The layout under which the records were placed; undefined if none was recorded. */
  layout(): KnownLayout | undefined;
  putLayout(layout: KnownLayout): Promise<void>;
  /** The last trusted time, in Unix milliseconds. An older or missing value only retains records longer. */
  sureMs(): number | undefined;
  putSureMs(sureMs: number): Promise<void>;
  /** The cluster's access tokens. A node that does not persist them fetches them from its peers. */
  tokens?(): readonly TokenEntry[];
  /** Whether tokens were lost, for example to corruption, and have since been put only with `isPartial`. */
  areTokensPartial?(): boolean;
  /** Stores the tokens synchronously, and returns once they are flushed. */
  putTokens?(tokens: readonly TokenEntry[], isPartial?: boolean): void;
  /**
   * The stored membership state. Without this method and `putMembership`, the members of the cluster cannot be changed
   * online.
   */
  membership?(): MembershipNote | undefined;
  putMembership?(note: MembershipNote): Promise<void>;
}
