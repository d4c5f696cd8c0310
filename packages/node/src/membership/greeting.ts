/** What nodes tell each other with each heartbeat. */
import type { ClockNote, ClusterLayout, Greeting, Welcome } from '@mendlog/core';

/** Of itself. Those of earlier releases leave out what is optional. */
export interface PeerGreeting extends Greeting {
  readonly node: string;
  /** Random, and another one after each start. */
  readonly process?: string | undefined;
  /** Where it listens, for people to read. */
  readonly at?: string | undefined;
  readonly layout?: ClusterLayout | undefined;
}

/** What a node answers to a heartbeat. */
export interface Heartbeat extends Welcome {
  readonly node: string;
  /** The digest of its catalog, one row of 24 bytes. */
  readonly catalog: Uint8Array;
  /** Nodes of earlier releases do not tell. */
  readonly clock?: ClockNote;
  /** The digest of the tokens that it knows. */
  readonly tokens?: string;
  /** As in a greeting. */
  readonly process?: string;
  readonly layout?: ClusterLayout;
  /** It answers `sides`, `wholes`, `fill` and `stretch`; a node of an earlier release does not. */
  readonly exchanges?: true;
  /** Where it watches roots, and answers `buckets`. */
  readonly roots?: ToldRoots | undefined;
}

export interface ToldRoots {
  /** Of the quiet partitions that it shares with whoever asks. */
  readonly sum: number;
  /** No partition is left out of the sum. */
  readonly isQuiet: boolean;
  /** It is being filled, or has hints for a node that is alive. */
  readonly isHealing: boolean;
}
