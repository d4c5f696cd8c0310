/** What nodes tell each other with each heartbeat. */

import type {
  ApplyResult,
  ClockNote,
  ClusterClaim,
  ClusterLayout,
  HandshakeRequest,
  HandshakeResponse,
  StorePosition,
} from '@mendlog/core';

/** Missing from earlier releases, and from nodes with a custom engine. */
export interface HistoryFields {
  readonly cluster?: ClusterClaim | undefined;
  readonly position?: StorePosition | undefined;
  /** The last position that the sender saw of the receiver's store. */
  readonly seen?: StorePosition | undefined;
}

export type RunPosition = Pick<StorePosition, 'run' | 'number'>;

/** A replica's response to a write. */
export interface Acknowledgement extends ApplyResult {
  readonly position?: RunPosition | undefined;
}

/** Of itself. Those of earlier releases leave out what is optional. */
export interface HeartbeatRequest extends HandshakeRequest, HistoryFields {
  readonly node: string;
  /** Random, and another one after each start. */
  readonly process?: string | undefined;
  /** Where it listens, for people to read. */
  readonly at?: string | undefined;
  readonly layout?: ClusterLayout | undefined;
}

/** What a node answers to a heartbeat. */
export interface Heartbeat extends HandshakeResponse, HistoryFields {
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
  /** It responds to `ballots` and `placeholders`, and raises a purge watermark only when it holds all below it. */
  readonly hasSafeRecovery?: true;
  /** It runs the divergence detector, and responds to `verify`. */
  readonly hasFingerprints?: boolean;
  /** The nodes that its hints are waiting for. */
  readonly hintsFor?: readonly string[];
}
