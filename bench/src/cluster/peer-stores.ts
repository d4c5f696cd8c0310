/** Writes records directly to chosen nodes through the peer API, so that the others silently miss them. */
import { encodePacked, MendlogError, type PackedGroup } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { clusterSecret, type NodeCalls, peerToken } from '@mendlog/node';
import { Connection } from '@mendlog/transport/connection';

const OPEN_TIMEOUT_MS = 5000;

export class PeerStores implements Disposable {
  readonly #connections: ReadonlyMap<string, Connection<NodeCalls>>;

  /** URLs by node id. */
  constructor(urls: Readonly<Record<string, string>>) {
    const token = peerToken(loadKernel(), clusterSecret(undefined, '127.0.0.1'));
    this.#connections = new Map(
      Object.entries(urls).map(([id, url]) => [id, new Connection<NodeCalls>({ url, token })]),
    );
  }

  get nodeIds(): string[] {
    return [...this.#connections.keys()];
  }

  /** Rejects with UNREACHABLE. */
  async open(): Promise<void> {
    for (const connection of this.#connections.values())
      if (!(await connection.waitUntilOpen(OPEN_TIMEOUT_MS)))
        throw new MendlogError('UNREACHABLE', `no connection to ${connection.url} as a peer`);
  }

  /** Resolves when all nodes but this one hold the records. */
  async storeWithout(nodeId: string | undefined, group: PackedGroup): Promise<void> {
    const packed = encodePacked([group]);
    const others = [...this.#connections].filter(([id]) => id !== nodeId);
    await Promise.all(others.map(([, { call }]) => call.peer.store.mutate({ packed })));
  }

  /** The calls that a peer can make to this node. */
  callsOf(nodeId: string): Connection<NodeCalls>['call'] {
    const connection = this.#connections.get(nodeId);
    if (connection === undefined) throw new TypeError(`there is no ${nodeId}`);
    return connection.call;
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections.values()) connection.close();
  }
}
