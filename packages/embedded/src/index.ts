/** `createNode` as the package `mendlog` has it. `client()` is added here, since `@mendlog/node` does not know the client. */
import { type Client, type ClientOptions, createClient, MendlogError } from '@mendlog/client';
import {
  type MendlogNode as BareNode,
  createNode as createBareNode,
  type LoneNodeOptions,
  type NodeOptions,
} from '@mendlog/node';

export interface MendlogNode extends BareNode {
  /**
   * Makes a client that reaches this node without a socket, and is closed with it. It has the node's secret, so it may do
   * everything unless a `token` says less. Each call makes another one: keep it. Throws BAD_CONFIG or CLOSED.
   */
  client(options?: Omit<ClientOptions, 'nodes' | 'secret'>): Client;
}

/**
 * Starts a node. Resolves when it listens and a majority of the nodes is alive and votes, or some seconds after it listens.
 * Rejects with BAD_CONFIG, DATA_DIR_LOCKED, DISK_FULL or FORMAT_UNKNOWN, and has then left nothing running.
 */
export function createNode(options: LoneNodeOptions): Promise<MendlogNode>;
export function createNode(options: NodeOptions): Promise<MendlogNode>;
export async function createNode(options: NodeOptions | LoneNodeOptions): Promise<MendlogNode> {
  // Each branch is another overload: none takes the union.
  const node = await (isLone(options) ? createBareNode(options) : createBareNode(options));
  const clients = new Set<Client>();
  let isClosed = false;

  const client: MendlogNode['client'] = (given = {}) => {
    if (isClosed) throw new MendlogError('CLOSED', `the node ${node.id} is closed`);
    // A caller's token that turns out to be missing must not become the right to do everything.
    const secret = 'token' in given && given.token === undefined ? undefined : options.secret;
    const made = createClient({ ...given, nodes: [node], secret });
    clients.add(made);
    return withClose(made, async () => {
      clients.delete(made);
      await made.close();
    });
  };

  return withClose({ ...node, client }, async () => {
    isClosed = true;
    await Promise.all([...[...clients].map((made) => made.close()), node.close()]);
    clients.clear();
  });
}

function isLone(options: NodeOptions | LoneNodeOptions | undefined): options is LoneNodeOptions {
  return options?.peers === undefined;
}

function withClose<Resource>(resource: Resource, close: () => Promise<void>): Resource {
  return { ...resource, close, [Symbol.asyncDispose]: close };
}
