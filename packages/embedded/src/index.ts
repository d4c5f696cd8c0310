/** `createNode` for the `mendlog` package. Adds `client()`, as `@mendlog/node` cannot import the client. */
import { type Client, type ClientOptions, createClient, MendlogError } from '@mendlog/client';
import { stopConsumers } from '@mendlog/client/internal';
import {
  type MendlogNode as BareNode,
  createNode as createBareNode,
  type LoneNodeOptions,
  type NodeOptions,
} from '@mendlog/node';
import { keepBundleCheck } from './bundle-check.ts';

/** A running node, returned by `createNode()`. */
export interface MendlogNode extends BareNode {
  /**
   * Creates an in-process client that is closed with this node. Each call creates a new one, so keep and reuse it. The
   * client has full access through the node's secret unless a `token` restricts it. Throws BAD_CONFIG or CLOSED.
   */
  client(options?: Omit<ClientOptions, 'nodes' | 'secret'>): Client;
}

/**
 * Starts a node. Resolves once it listens and a majority is up and in sync, or a few seconds after it
 * listens. Rejects with BAD_CONFIG, DATA_DIR_LOCKED, DISK_FULL or FORMAT_UNKNOWN, leaving nothing running.
 */
export function createNode(options: LoneNodeOptions): Promise<MendlogNode>;
export function createNode(options: NodeOptions): Promise<MendlogNode>;
export async function createNode(options: NodeOptions | LoneNodeOptions): Promise<MendlogNode> {
  keepBundleCheck();
  // Copy the secret, because the caller may wipe its buffer once the node has started.
  const ownSecret = ArrayBuffer.isView(options?.secret) ? new Uint8Array(options.secret) : options?.secret;
  // The branches select different overloads: neither accepts the union.
  const node = await (isLone(options) ? createBareNode(options) : createBareNode(options));
  const clients = new Set<Client>();
  let isClosed = false;

  const client: MendlogNode['client'] = (given = {}) => {
    if (isClosed) throw new MendlogError('CLOSED', `the node ${node.id} is closed`);
    // An explicit `token: undefined` must not fall back to the secret's full access.
    const secret = 'token' in given && given.token === undefined ? undefined : ownSecret;
    const created = createClient({ ...given, nodes: [node], secret });
    clients.add(created);
    return withClose(created, async () => {
      await created.close();
      clients.delete(created);
    });
  };

  // Report not ready as soon as `close()` is called, although the node keeps running while its clients flush.
  const health: MendlogNode['health'] = async (readiness) => {
    const check = await node.health(readiness);
    return isClosed ? { ...check, isReady: false, reason: `the node ${node.id} is closed` } : check;
  };

  return withClose({ ...node, client, health }, async () => {
    isClosed = true;
    // A handler may write through any of the clients, so all consumers stop before any client closes.
    const stopping = [...clients].flatMap((created) => stopConsumers(created) ?? []);
    if (stopping.length > 0) await Promise.all(stopping);
    // The clients flush their writes before the node stops.
    await Promise.all([...clients].map((created) => created.close()));
    clients.clear();
    await node.close();
  });
}

function isLone(options: NodeOptions | LoneNodeOptions | undefined): options is LoneNodeOptions {
  return options?.peers === undefined;
}

function withClose<Resource>(resource: Resource, close: () => Promise<void>): Resource {
  return { ...resource, close, [Symbol.asyncDispose]: close };
}
