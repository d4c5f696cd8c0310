/** Metadata that a node persists for itself. It is not replicated, and not part of the Store interface. */
import type { KnownLayout, TokenEntry } from '@mendlog/core';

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
  /** Returns when the tokens are flushed. */
  putTokens?(tokens: readonly TokenEntry[], isPartial?: boolean): void;
}

/** For a node that persists no metadata. */
export const NO_NOTES: NodeNotes = {
  layout: () => undefined,
  putLayout: async () => {},
  sureMs: () => undefined,
  putSureMs: async () => {},
};
