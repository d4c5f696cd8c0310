/** What a node is told when it starts; config/check-node-options.ts checks it. */
import type { ConsistencyLevel, HintPolicy, MerkleOptions, ReadRepairMode, Store } from '@mendlog/core';
import type { AccessMode } from '../access/authentication.js';
import type { LimitOptions } from '../access/rate-limiter.js';
import type { SiteOptions } from '../api/origin-guard.js';
import type { HttpTimeouts } from '../api/server.js';
import type { CertificateFiles } from '../api/tls-certificates.js';
import type { PlaintextFrom } from '../common/cluster-secret.js';
import type { Log } from '../common/log.js';
import type { NodeNotes } from '../replication/ports/node-metadata.js';
import type { ScrubOptions } from '../replication/scrub/scrubber.js';

export interface NodeOptions {
  readonly id: string;
  /** Where the records lie, unless there is a `store`. Made where it is not there; one process at a time. */
  readonly dataDir?: string | undefined;
  /**
   * Distrusts `dataDir` for this start: the node recovers from the other replicas, as after a lost disk, and keeps its records.
   * Use it after a snapshot was rolled back, or if meta.json is lost.
   */
  readonly recover?: boolean | undefined;
  /** An engine of your own in place of the one in `dataDir`. It is yours to close, after the node. */
  readonly store?: Store | undefined;
  /** What the node notes beside the records of that store; without them it forgets it when it ends. */
  readonly notes?: NodeNotes | undefined;
  /** `host:port`; port 0 takes a free one. */
  readonly listen: string;
  /** URL by node id. This node's own may be left out. */
  readonly peers?: Readonly<Record<string, string>> | undefined;
  /**
   * At least 16 bytes, the same on all nodes, as text or as the bytes of its file. Without one a development key is used, on
   * loopback only.
   */
  readonly secret?: string | Uint8Array | undefined;
  readonly replicationFactor?: number | undefined;
  readonly writeTimeoutMs?: number | undefined;
  readonly readTimeoutMs?: number | undefined;
  readonly merkle?: Partial<MerkleOptions> | undefined;
  readonly hints?: Partial<HintPolicy> | undefined;
  readonly reconciliation?: { readonly intervalMs?: number } | undefined;
  readonly retention?: { readonly intervalMs?: number } | undefined;
  /** Purges tombstones once all replicas have them: 0, never. */
  readonly tombstones?: { readonly purgeIntervalMs?: number } | undefined;
  /** Checks what lies on disk, slowly: 0 bytes a second, not at all. */
  readonly scrub?: Partial<ScrubOptions> | undefined;
  readonly readRepair?: ReadRepairMode | undefined;
  readonly readRepairChance?: number | undefined;
  /** For calls that name no level. */
  readonly consistency?: ConsistencyLevel | undefined;
  /** tokens: whoever has none is refused. open, unless told: whoever reaches the node may do everything. */
  readonly access?: AccessMode | undefined;
  /** Certificate files for HTTPS, on the same port. */
  readonly tls?: CertificateFiles | undefined;
  /** What one token, or one address without a token, may ask for. */
  readonly limits?: LimitOptions | undefined;
  /** From where the binary endpoint takes connections without TLS: from loopback only, unless told. */
  readonly plaintext?: PlaintextFrom | undefined;
  readonly httpTimeouts?: Partial<HttpTimeouts> | undefined;
  /** Pages of which sites may call this node, and by which names it may be asked. */
  readonly http?: SiteOptions | undefined;
  readonly log?: Log;
}

/** Those of a node without peers: it is node1, on a free port of loopback, unless told. */
export interface LoneNodeOptions
  extends Omit<NodeOptions, 'id' | 'listen' | 'peers'>,
    Partial<Pick<NodeOptions, 'id' | 'listen'>> {
  readonly peers?: undefined;
}
