/**
 * Stops waiting for a node that has gone silent, has lost its quorum or is behind a slow link, so that appends and
 * reads can be repeated on another.
 *
 * Puts and deletes in flight keep waiting. Another node must first prove that it responds much sooner: the fault could
 * also be in this process or its network, or all nodes could be equally busy.
 */
import { canFailOver } from '@mendlog/core/quorum';
import type { NodeCalls } from '@mendlog/node';
import type { Connection } from '@mendlog/transport/connection';
import type { Clock } from '@mendlog/transport/runtime';
import type { SlowLinks } from './slow-links.ts';

type NodeConnection = Connection<NodeCalls>;

/**
 * If a second node goes silent within this time of a failover, its calls are not abandoned: the calls that moved there
 * probably keep it busy, and moving them again would fail them.
 */
const BUSY_MS = 3000;
/**
 * How long a node that another node reports as silent has to respond before it is avoided. If it responds in time, the
 * fault is between those two nodes.
 */
const REPORTED_MS = 200;
/** A node is bypassed once its silence has lasted this many times as long as another takes to respond. */
const SLOWER_TIMES = 2.5;

function whyUnfit({ isSuspected, aside }: NodeConnection): string | undefined {
  if (isSuspected) return 'has stopped responding';
  return aside === 'no quorum' ? 'cannot reach a quorum' : undefined;
}

export class Failover {
  readonly #bypassed = new WeakSet<NodeConnection>();
  /**
   * The nodes that were bypassed, or reported as silent, and have not answered a test request since. They are still
   * avoided, because a link may recover in one direction first.
   */
  readonly #unproven = new WeakMap<NodeConnection, { readonly avoidedFromMs: number }>();
  readonly #alternatives: () => readonly NodeConnection[];
  readonly #slowLinks: SlowLinks;
  readonly #clock: Clock;
  #lastSilent: { readonly connection: NodeConnection; readonly atMs: number } | undefined;

  constructor(clock: Clock, slowLinks: SlowLinks, alternatives: () => readonly NodeConnection[]) {
    this.#clock = clock;
    this.#slowLinks = slowLinks;
    this.#alternatives = alternatives;
  }

  isBypassed(connection: NodeConnection): boolean {
    const unproven = this.#unproven.get(connection);
    return (
      (whyUnfit(connection) !== undefined && this.#bypassed.has(connection)) ||
      (unproven !== undefined && this.#clock.now() >= unproven.avoidedFromMs) ||
      this.#slowLinks.has(connection)
    );
  }

  /**
   * Abandons a connection's calls if its link proves much slower than another node's. Call it while a message is partly
   * transferred.
   */
  async reviewLink(connection: NodeConnection): Promise<void> {
    const other = this.#alternatives().find(
      (one) => one !== connection && whyUnfit(one) === undefined && !this.isBypassed(one),
    );
    if (other === undefined || this.isBypassed(connection)) return;
    if (await this.#slowLinks.check(connection, other))
      connection.abandon(canFailOver, 'is behind a slow link');
  }

  /**
   * Bypasses a node that is silent or lacks a quorum, provided that another node responds. Call it when the
   * connection's `isSuspected` or `aside` has changed. Resolves to whether the node is now bypassed.
   */
  async review(connection: NodeConnection): Promise<boolean> {
    if (this.#bypassed.delete(connection) && whyUnfit(connection) === undefined) void this.#prove(connection);
    if (whyUnfit(connection) === undefined) return false;
    const witness = await this.#witnessAgainst(connection);
    const why = whyUnfit(connection);
    if (why === undefined || witness === undefined || whyUnfit(witness) !== undefined) return false;
    this.#bypassed.add(connection);
    if (connection.isSuspected) {
      const [last, atMs] = [this.#lastSilent, this.#clock.now()];
      if (last !== undefined && last.connection !== connection && atMs - last.atMs < BUSY_MS) return true;
      this.#lastSilent = { connection, atMs };
    }
    // @mutation client-waits-for-frozen-node
    connection.abandon(canFailOver, why);
    return true;
  }

  /**
   * Probes a node that `reporter` finds silent, so that the fault is not first discovered by a put, which cannot be
   * retried.
   */
  reported(connection: NodeConnection, reporter: NodeConnection): void {
    if (whyUnfit(reporter) !== undefined || this.#unproven.has(connection)) return;
    if (this.#alternatives().includes(connection)) void this.#prove(connection, REPORTED_MS);
  }

  /**
   * Returns another node that responds much sooner than this one, or undefined if none responds. The longer the silence
   * lasts, the slower the other node may be, so any node that responds qualifies eventually.
   */
  async #witnessAgainst(connection: NodeConnection): Promise<NodeConnection | undefined> {
    const silentSinceMs = this.#clock.now() - this.#slowLinks.waitMs;
    for (;;) {
      const askedMs = this.#clock.now();
      const others = this.#alternatives().filter((other) => whyUnfit(other) === undefined);
      const witness = await Promise.any(
        others.map((other) => other.call.cluster.layout.query(undefined).then(() => other)),
      ).catch(() => undefined);
      const nowMs = this.#clock.now();
      const isAsSlow = SLOWER_TIMES * (nowMs - askedMs) > nowMs - silentSinceMs;
      if (witness === undefined || !connection.isSuspected || !isAsSlow) return witness;
    }
  }

  async #prove(connection: NodeConnection, graceMs = 0): Promise<void> {
    const latest = { avoidedFromMs: this.#clock.now() + graceMs };
    this.#unproven.set(connection, latest);
    await connection.call.cluster.layout.query(undefined).catch(() => {});
    if (this.#unproven.get(connection) === latest) this.#unproven.delete(connection);
  }
}
