/**
 * Stops waiting for a node that has gone silent, has lost its quorum or is behind a slow link, so that appends and
 * reads can be repeated on another.
 *
 * That leaves the outcome of its puts unknown, so another node must first prove that it responds: the fault
 * could also be in this process or its network.
 */
import { canFailOver } from '@mendlog/core/quorum';
import type { NodeCalls } from '@mendlog/node';
import type { Connection } from '@mendlog/transport/connection';
import type { SlowLinks } from './slow-links.js';

type NodeConnection = Connection<NodeCalls>;

function whyUnfit({ isSuspected, aside }: NodeConnection): string | undefined {
  if (isSuspected) return 'has stopped responding';
  return aside === 'no quorum' ? 'cannot reach a quorum' : undefined;
}

export class Failover {
  readonly #bypassed = new WeakSet<NodeConnection>();
  readonly #alternatives: () => readonly NodeConnection[];
  readonly #slowLinks: SlowLinks;

  constructor(slowLinks: SlowLinks, alternatives: () => readonly NodeConnection[]) {
    this.#slowLinks = slowLinks;
    this.#alternatives = alternatives;
  }

  isBypassed(connection: NodeConnection): boolean {
    return (
      (whyUnfit(connection) !== undefined && this.#bypassed.has(connection)) ||
      this.#slowLinks.has(connection)
    );
  }

  /** Call while a message travels in parts. */
  async reviewLink(connection: NodeConnection): Promise<void> {
    const other = this.#alternatives().find(
      (one) => one !== connection && whyUnfit(one) === undefined && !this.isBypassed(one),
    );
    if (other === undefined || this.isBypassed(connection)) return;
    if (await this.#slowLinks.check(connection, other))
      connection.abandon(canFailOver, 'is behind a slow link');
  }

  /** Call when a connection's `isSuspected` or `aside` has changed. Resolves to whether it is now bypassed. */
  async review(connection: NodeConnection): Promise<boolean> {
    this.#bypassed.delete(connection);
    if (whyUnfit(connection) === undefined) return false;
    const others = this.#alternatives().filter((other) => whyUnfit(other) === undefined);
    const witness = await Promise.any(
      others.map((other) => other.call.cluster.layout.query(undefined).then(() => other)),
    ).catch(() => undefined);
    const why = whyUnfit(connection);
    if (why === undefined || witness === undefined || whyUnfit(witness) !== undefined) return false;
    this.#bypassed.add(connection);
    // @mutation client-waits-for-frozen-node
    connection.abandon(canFailOver, why);
    return true;
  }
}
