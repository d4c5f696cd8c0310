/** Heartbeat messages. In both directions, `votes` means that the sender is in sync on all partitions. */

import type { ApplyResult } from '@mendlog/core';
import type { ClockReport, ClusterLayout, NodeCondition } from '@mendlog/core/cluster';
import type {
  HandshakeRequest,
  HandshakeResponse,
  IdentityReport,
  PartitionHold,
  RateOverride,
  StorePosition,
} from '@mendlog/core/repair';
import type { EpochResponse } from './membership-messages.ts';

/**
 * The heartbeat fields that reveal a store that belongs to another cluster or was rolled back. Missing from nodes
 * with a custom storage engine.
 */
export interface LineageFields {
  readonly cluster?: IdentityReport | undefined;
  readonly position?: StorePosition | undefined;
  /** The last position that the sender saw of the receiver's store. */
  readonly seen?: StorePosition | undefined;
}

/** How far a store has come in its sequence of flushed changes. Peers remember it, to detect a rollback. */
export type RunPosition = Pick<StorePosition, 'run' | 'number'>;

/** A replica's response to a write. */
export interface Acknowledgement extends ApplyResult {
  readonly position?: RunPosition | undefined;
}

/** The sender's description of itself in a heartbeat request. */
export interface HeartbeatRequest extends HandshakeRequest, LineageFields {
  readonly node: string;
  /** See previous-release.ts. */
  readonly release?: number | undefined;
  /** A random process ID, different after each start. */
  readonly process?: string | undefined;
  /** The sender's listen address, for error messages. */
  readonly at?: string | undefined;
  readonly layout?: ClusterLayout | undefined;
  /** Identifies the secret with which the sender's record hashes are keyed. */
  readonly secretCheck?: string | undefined;
}

/** Whether repair is paused in the whole cluster. The highest revision wins, and a pause wins a tie. */
export interface ClusterPause {
  readonly isPaused: boolean;
  readonly revision: number;
}

/** The response to a heartbeat. */
export interface Heartbeat extends HandshakeResponse, LineageFields {
  readonly node: string;
  /** See previous-release.ts. */
  readonly release?: number | undefined;
  /** The digest of the responder's catalog, one row of 24 bytes. */
  readonly catalog: Uint8Array;
  /** The responder's wall clock and trusted time. */
  readonly clock: ClockNote;
  /** The responder's disk and links. */
  readonly condition: NodeCondition;
  /** The digest of the responder's access tokens. */
  readonly tokens: string;
  /** Whether the responder holds every token change that it has acknowledged. */
  readonly hasAllTokens: boolean;
  /** Set if the responder's own settings require tokens. */
  readonly needsTokens?: true;
  /** The members that told an open responder that they require tokens. Missing if there are none. */
  readonly closedPeers?: readonly string[];
  /** Set if the responder's storage engine stores erasers. */
  readonly hasErasers?: true | undefined;
  /** The responder's random process ID, different after each start. */
  readonly process: string;
  readonly layout: ClusterLayout;
  /** The responder runs the divergence detector and supports `verify`. */
  readonly hasFingerprints: boolean;
  /** Set while the responder's cluster is new, and has yet to apply the responder's zone. */
  readonly isApplyingZones?: true;
  /** The nodes for which the responder has pending hints. */
  readonly hintsFor: readonly string[];
  /** Set if some of the responder's pending hints hold writes at ANY, which no replica may have yet. */
  readonly hasPayloads?: true;
  /** The rate limit of healing, if it was changed at run time. */
  readonly healingRate?: RateOverride;
  /** A digest of the reports of data loss that peers should copy from the responder. Absent if it knows of none. */
  readonly lossDigest?: string;
  /** Whether repair is paused in the whole cluster. Missing until repair is first paused. */
  readonly repairPause?: ClusterPause;
  /**
   * The partitions whose repair an operator has paused or cancelled, and the ended holds that a peer still announces as
   * current. Missing if there are none.
   */
  readonly holds?: readonly PartitionHold[];
  /** The responder's membership epoch. Missing in epoch 0, except from a node that waits to be added. */
  readonly membership?: EpochResponse | undefined;
  /**
   * The secret that keys record hashes, encrypted under each accepted cluster secret. Missing while the hash secret is
   * the cluster secret itself.
   */
  readonly sealedSecret?: readonly string[] | undefined;
}

/** A ClockReport as it is sent, with the trusted time under the name `sureMs`. */
export type ClockNote = Omit<ClockReport, 'trustedMs'> & { readonly sureMs: number };
