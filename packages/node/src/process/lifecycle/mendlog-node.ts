/** The interface of a running node, whichever thread it is in. */
import type { Duplex } from 'node:stream';
import type { BackupManifest, BackupOptions } from '@mendlog/storage/backup';
import type { ReadyOptions } from '@mendlog/transport/waiting';
import type { HealthCheck } from '../../api/calls/cluster/procedures.ts';
import type { HandlerOptions } from '../../api/http/handler-options.ts';
import type { Readiness } from '../../api/http/livez-readyz.ts';
import type { NodeHandler } from '../../api/http/mounted-handler.ts';
import type { RequestRouter } from '../../api/http/request-router.ts';
import type { Service } from '../in-process-api.ts';

/** What a node's `ready()` and `health()` require. */
export interface ReadinessOptions {
  /**
   * Also requires that the node has recovered its partitions, and is connected in both directions with the peers that
   * are up, like `/readyz?synced=true`. A rolling deploy can then stop the next node.
   */
  readonly synced?: boolean | undefined;
}

export interface MendlogNode extends AsyncDisposable {
  /** The ID of this node, which is unique in its cluster. */
  readonly id: string;
  /** The URL of this node, for clients and REST calls. */
  readonly url: string;
  /** The low-level operations behind the node's routes. Applications use a client instead. */
  readonly service: Service;
  /**
   * Returns a handler that mounts the console, REST, tRPC and WebSockets under `path` on an existing HTTP
   * server. With `authorize`, a lone node without a secret closes its own port, and a cluster needs a secret. Throws
   * BAD_CONFIG.
   */
  handler(path: string, options?: HandlerOptions): NodeHandler;
  /**
   * Resolves once this node serves calls and every partition has a quorum. Rejects with CLOSED, or at the
   * timeout with UNAVAILABLE and the reason.
   */
  ready(options?: ReadyOptions & ReadinessOptions): Promise<void>;
  /** Returns whether this node is ready now, and the state of the cluster. Rejects only for an unknown option. */
  health(options?: ReadinessOptions): Promise<HealthCheck>;
  /** Opens an in-process connection for `createClient({ nodes: [node] })`. Undefined after close(). */
  connect(): Duplex | undefined;
  /**
   * Writes an online backup of this node's data to an empty or missing directory. Rejects with BAD_CONFIG,
   * DISK_FULL, LOG_DAMAGED or CLOSED, leaving nothing behind.
   *
   * Trims and drops return no disk space while it runs.
   */
  backup(folder: string, options?: BackupOptions): Promise<BackupManifest>;
  /** Rejects new calls, answers those in flight, flushes the store and releases the port. */
  close(): Promise<void>;
}

/** The part of a node whose implementation depends on the thread that it runs in. `createNode` derives the rest. */
export interface HostedNode
  extends Pick<MendlogNode, 'id' | 'url' | 'service' | 'connect' | 'backup' | 'close'> {
  readonly requests: Pick<RequestRouter, 'answer' | 'upgrade'>;
  closePorts(): void;
  readiness(): Readiness | Promise<Readiness>;
}
