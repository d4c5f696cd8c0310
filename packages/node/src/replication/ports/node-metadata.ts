/** What a node notes for itself beside its records: it concerns no other replica, and is not in the port of stores. */
import type { KnownLayout, TokenEntry } from '@mendlog/core';

export interface NodeNotes {
  /** What the records were placed by; undefined where nobody has noted it. */
  layout(): KnownLayout | undefined;
  putLayout(layout: KnownLayout): Promise<void>;
  /** The last time of which the node was sure, in milliseconds since 1970. An older one, and none, keep records longer. */
  sureMs(): number | undefined;
  putSureMs(sureMs: number): Promise<void>;
  /** The tokens of the cluster; a node that forgets them takes them from its peers. */
  tokens?(): readonly TokenEntry[];
  /** Returns when they are on the disk. */
  putTokens?(tokens: readonly TokenEntry[]): void;
}

/** Those of a node that forgets them. */
export const NO_NOTES: NodeNotes = {
  layout: () => undefined,
  putLayout: async () => {},
  sureMs: () => undefined,
  putSureMs: async () => {},
};
