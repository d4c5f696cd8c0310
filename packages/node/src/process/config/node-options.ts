/** Options for `createNode`, validated by check-node-options.ts. */

import type { NodeNotes } from '@mendlog/core';
import type { Store } from '@mendlog/engine';
import type { CertificateFiles } from '../../api/http/load-and-reload-certificates.ts';
import type { HttpTimeouts } from '../../api/http/server.ts';
import type { Log } from '../../common/log.ts';
import type { Optional } from '../../common/with-defaults.ts';
import type { NODE_SETTINGS } from '../../settings/node-settings.ts';
import type { OptionsOf } from '../../settings/setting.ts';

/** The options of `createNode()` for a member of a cluster. */
export interface NodeOptions extends OptionsOf<typeof NODE_SETTINGS> {
  /** The ID of this node, which is unique in its cluster. */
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
  /** The address to listen on, as `host:port`. Port 0 selects a free port. */
  readonly listen: string;
  /** Node URLs by node ID. This node's own entry is optional. */
  readonly peers?: Readonly<Record<string, string>> | undefined;
  /**
   * The cluster secret, as text or the bytes of its file: at least 16 bytes, identical on all nodes. Defaults
   * to a development key, which is allowed only on loopback.
   */
  readonly secret?: string | Uint8Array | undefined;
  /** The secret that is being rotated out. The node accepts both, and opens a directory that has either. */
  readonly previousSecret?: string | Uint8Array | undefined;
  /** Certificate files for HTTPS, on the same port. */
  readonly tls?: CertificateFiles | undefined;
  /** How long a caller may take to send a request. */
  readonly httpTimeouts?: Optional<HttpTimeouts> | undefined;
  /** A logger, such as pino or `console`. By default, nothing is logged. */
  readonly log?: Log | undefined;
  /**
   * Runs the node in a worker thread, so that replication and storage leave this thread's event loop free. It starts
   * more slowly and uses more memory, and clients still run in this thread. While this thread is blocked, the node
   * keeps 1,000 log lines and only counts the rest. To trace it, load the OpenTelemetry SDK with `node --require`. If
   * the worker dies, the process gets the warning `MENDLOG_WORKER_DIED` and calls fail with `CLOSED`: call `createNode`
   * again.
   */
  readonly worker?: boolean | undefined;
}

/** Options for a node without peers. Defaults to the ID `node1` and a free loopback port. */
export interface LoneNodeOptions
  extends Omit<NodeOptions, 'id' | 'listen' | 'peers'>,
    Optional<Pick<NodeOptions, 'id' | 'listen'>> {
  /** Must be omitted. */
  readonly peers?: undefined;
}
