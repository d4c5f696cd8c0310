/** Options for `createNode`, validated by check-node-options.ts. */
import type { ConsistencyLevel, HintPolicy, MerkleOptions, ReadRepairMode, Store } from '@mendlog/core';
import type { AccessMode } from '../access/authentication.js';
import type { ShutdownOptions } from '../api/graceful-shutdown.js';
import type { HttpOptions } from '../api/http-options.js';
import type { HttpTimeouts } from '../api/server.js';
import type { CertificateFiles } from '../api/tls-certificates.js';
import type { PlaintextFrom } from '../common/cluster-secret.js';
import type { Log } from '../common/log.js';
import type { LimitOptions } from '../overload/rate-limiter.js';
import type { NodeNotes } from '../replication/ports/node-metadata.js';
import type { ScrubOptions } from '../replication/scrub/scrubber.js';

export interface NodeOptions {
  readonly id: string;
  /** The data directory, created if missing and locked to one process. Required unless `store` is set. */
  readonly dataDir?: string | undefined;
  /**
   * Treats `dataDir` as stale for this start: the node keeps its records but recovers from the other
   * replicas, as after losing a disk. Use it after rolling back a snapshot, or if meta.json is lost.
   */
  readonly recover?: boolean | undefined;
  /** A custom storage engine, used instead of `dataDir`. Close it yourself after closing the node. */
  readonly store?: Store | undefined;
  /** Persists node metadata for a custom `store`. Without it, the metadata is lost when the node stops. */
  readonly notes?: NodeNotes | undefined;
  /** `host:port`. Port 0 selects a free port. */
  readonly listen: string;
  /** Node URLs by node ID. This node's own entry is optional. */
  readonly peers?: Readonly<Record<string, string>> | undefined;
  /**
   * URLs of members of a running cluster. A node with an empty directory waits until it is added to that cluster.
   * Ignored once it is a member, and if `peers` lists it.
   */
  readonly join?: string | readonly string[] | undefined;
  /** The URL at which other nodes and clients reach this one. Defaults to its entry in `peers`, then to `listen`. */
  readonly advertise?: string | undefined;
  /** A rack or availability zone. Each membership change spreads the replicas of a partition over the zones. */
  readonly zone?: string | undefined;
  /**
   * The cluster secret, as text or the bytes of its file: at least 16 bytes, identical on all nodes. Defaults
   * to a development key, which is allowed only on loopback.
   */
  readonly secret?: string | Uint8Array | undefined;
  /** The secret that is being rotated out. The node accepts both, and opens a directory that has either. */
  readonly previousSecret?: string | Uint8Array | undefined;
  readonly replicationFactor?: number | undefined;
  readonly writeTimeoutMs?: number | undefined;
  readonly readTimeoutMs?: number | undefined;
  readonly merkle?: Partial<MerkleOptions> | undefined;
  readonly hints?: Partial<HintPolicy> | undefined;
  readonly reconciliation?: { readonly intervalMs?: number } | undefined;
  readonly retention?: { readonly intervalMs?: number } | undefined;
  /** Tombstones are purged once all replicas have them. An interval of 0 disables purging. */
  readonly tombstones?: { readonly purgeIntervalMs?: number } | undefined;
  /** The background check for on-disk corruption. A rate of 0 bytes per second disables it. */
  readonly scrub?: Partial<ScrubOptions> | undefined;
  /** `none` stops compressing records, which makes bulk writes faster. Compressed records stay readable. */
  readonly compression?: 'brotli' | 'none' | undefined;
  readonly readRepair?: ReadRepairMode | undefined;
  readonly readRepairChance?: number | undefined;
  /** The consistency level for calls that do not specify one. */
  readonly consistency?: ConsistencyLevel | undefined;
  /** `tokens` rejects requests without a token. `open`, the default, gives them full access. */
  readonly access?: AccessMode | undefined;
  /** After this long without a majority, tokens' data calls get UNAVAILABLE. 0, the default, sets no limit. */
  readonly tokenLeaseMs?: number | undefined;
  /** Certificate files for HTTPS, on the same port. */
  readonly tls?: CertificateFiles | undefined;
  /** Rate and connection limits per token, or per IP address for anonymous requests. */
  readonly limits?: LimitOptions | undefined;
  /** Where connections without TLS are accepted from. Defaults to `loopback`. */
  readonly plaintext?: PlaintextFrom | undefined;
  readonly httpTimeouts?: Partial<HttpTimeouts> | undefined;
  /** Accepted browser origins and host names, trusted proxies and keep-alive. */
  readonly http?: HttpOptions | undefined;
  readonly shutdown?: ShutdownOptions | undefined;
  readonly log?: Log;
  /** Runs the node in a worker thread, so that replication and storage leave this thread's event loop free. */
  readonly worker?: boolean | undefined;
}

/** Options for a node without peers. Defaults to the ID `node1` and a free loopback port. */
export interface LoneNodeOptions
  extends Omit<NodeOptions, 'id' | 'listen' | 'peers'>,
    Partial<Pick<NodeOptions, 'id' | 'listen'>> {
  readonly peers?: undefined;
}
