/** Heartbeat messages. In both directions, `votes` means that the sender is in sync on all partitions. */

import type { ApplyResult } from '@mendlog/core';
import type { ClockReport, ClusterLayout, NodeCondition } from '@mendlog/core/cluster';
import type {
  ClusterClaim,
  HandshakeRequest,
  HandshakeResponse,
  PartitionHold,
  RateOverride,
  StorePosition,
} from '@mendlog/core/repair';
import type { FeatureFlags } from './features.js';
import type { EpochResponse } from './membership-messages.js';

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

/** Describes the sender. Earlier releases omit the optional fields. */
export interface HeartbeatRequest extends HandshakeRequest, HistoryFields {
  readonly node: string;
  /** A random process ID, different after each start. */
  readonly process?: string | undefined;
  /** The sender's listen address, for error messages. */
  readonly at?: string | undefined;
  readonly layout?: ClusterLayout | undefined;
  /** The sender can follow membership changes. */
  readonly hasEpochs?: true | undefined;
  /** Identifies the secret that keys its record hashes. */
  readonly secretCheck?: string | undefined;
}

/** Whether repair is paused in the whole cluster. The highest revision wins, and a pause wins a tie. */
export interface ClusterPause {
  readonly isPaused: boolean;
  readonly revision: number;
}

/** The response to a heartbeat. */
export interface Heartbeat extends HandshakeResponse, HistoryFields, FeatureFlags {
  readonly node: string;
  /** The digest of the responder's catalog, one row of 24 bytes. */
  readonly catalog: Uint8Array;
  /** The responder's wall clock and trusted time (`sureMs`). Missing from earlier releases. */
  readonly clock?: ClockReport;
  /** The responder's disk and links. Missing from earlier releases. */
  readonly condition?: NodeCondition;
  /** The digest of the responder's access tokens. */
  readonly tokens?: string;
  /** The responder holds every token change that it has acknowledged. If present, it sends tokens in pages. */
  readonly hasAllTokens?: boolean;
  /** How much longer tokens' append keys must stay unbound. Missing from releases that never bind them. */
  readonly unboundKeysMs?: number;
  /** As in HeartbeatRequest. */
  readonly process?: string;
  readonly layout?: ClusterLayout;
  /** The responder runs the divergence detector and supports `verify`. */
  readonly hasFingerprints?: boolean;
  /** The nodes for which the responder has pending hints. */
  readonly hintsFor?: readonly string[];
  /** Some of those hints hold writes at ANY, which no replica may have yet. */
  readonly hasPayloads?: true;
  /** The rate limit of healing, if it was changed at run time. */
  readonly healingRate?: RateOverride;
  /** Changes with the losses that peers should copy. Absent if the node knows of none. */
  readonly lossDigest?: string;
  /** Missing until repair is first paused. */
  readonly repairPause?: ClusterPause;
  /** The partitions whose repair is held, or that a peer still takes to be. Missing if there are none. */
  readonly holds?: readonly PartitionHold[];
  /** Missing in epoch 0, except from a node that waits to be added. */
  readonly membership?: EpochResponse | undefined;
  /** The hash secret, encrypted under each accepted secret. Missing while the two are the same. */
  readonly sealedSecret?: readonly string[] | undefined;
}
