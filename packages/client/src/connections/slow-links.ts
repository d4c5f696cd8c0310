/**
 * Finds a link on which this client's requests queue although its link to another node is much faster. If the
 * bottleneck is the client's own, the other link fails the comparison, and nothing moves.
 */
import { toMendlogError } from '@mendlog/core';
import { FlapDamper } from '@mendlog/core/cluster';
import type { NodeCalls } from '@mendlog/node';
import type { Connection } from '@mendlog/transport/connection';
import type { Clock } from '@mendlog/transport/runtime';

type NodeConnection = Connection<NodeCalls>;

/** The bytes in flight below which a link is not checked, because so little data delays nothing for long. */
const QUEUED_BYTES_MIN = 32 * 1024;
const PADDING_BYTES_MAX = 4 * 1024 * 1024;
const AVOIDED_MS = 10_000;
/**
 * The first pause after a comparison that did not find the link slow. It grows with each repeat, because the padding of
 * the probes uses up bandwidth.
 */
const PAUSE_MS = 250;

export class SlowLinks {
  readonly #clock: Clock;
  /** How long a request may queue, or a ping stay unanswered. */
  readonly waitMs: number;
  readonly #slow = new WeakMap<NodeConnection, FlapDamper>();
  readonly #checking = new WeakSet<NodeConnection>();
  readonly #pause = new FlapDamper(PAUSE_MS);
  #latest: NodeConnection | undefined;

  constructor(clock: Clock, waitMs: number) {
    this.#clock = clock;
    this.waitMs = waitMs;
  }

  has(connection: NodeConnection): boolean {
    return this.#slow.get(connection)?.observe(false, this.#clock.now()) ?? false;
  }

  /** The link that was last found slow, while it is avoided. */
  get latest(): NodeConnection | undefined {
    return this.#latest !== undefined && this.has(this.#latest) ? this.#latest : undefined;
  }

  /** Probes a link and compares it with `other`. Resolves to true if the link is slow, in which case it is avoided. */
  async check(connection: NodeConnection, other: NodeConnection): Promise<boolean> {
    const { pendingBytes, arrivals } = connection;
    if (pendingBytes < QUEUED_BYTES_MIN || this.#checking.has(connection)) return false;
    if (this.#pause.observe(false, this.#clock.now())) return false;
    this.#checking.add(connection);
    try {
      if ((await probe(connection, 0, this.waitMs)) !== 'late') return false;
      // A slow link keeps reporting progress. A busy process does not.
      if (connection.arrivals < arrivals + 2) return false;
      // Probe with half the backlog. If both connections share a bottleneck, each gets half its bandwidth, so the probe
      // takes twice as long and misses its timeout.
      const bytes = Math.min(PADDING_BYTES_MAX, Math.ceil(pendingBytes / 2));
      const isSlow =
        (await probe(other, bytes, this.waitMs / 2)) === 'prompt' && connection.pendingBytes >= bytes;
      if (isSlow) this.#avoid(connection);
      else this.#pause.observe(true, this.#clock.now());
      return isSlow;
    } finally {
      this.#checking.delete(connection);
    }
  }

  #avoid(connection: NodeConnection): void {
    const hold = this.#slow.getOrInsertComputed(connection, () => new FlapDamper(AVOIDED_MS));
    hold.observe(true, this.#clock.now());
    this.#latest = connection;
  }
}

/** Sends `bytes` of padding, and returns whether the response came in time. */
async function probe(
  connection: NodeConnection,
  bytes: number,
  timeoutMs: number,
): Promise<'prompt' | 'late' | 'refused'> {
  try {
    await connection.call.batches.probe.query({ padding: new Uint8Array(bytes) }, { timeoutMs });
    return 'prompt';
  } catch (thrown) {
    return connection.isOpen && toMendlogError(thrown).code === 'CONNECTION_LOST' ? 'late' : 'refused';
  }
}
