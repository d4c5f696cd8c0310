/**
 * Common time is the median of the nodes' clocks. It timestamps the healing history, verifications and scrubs. Ordering
 * those events across nodes needs far closer agreement than record timestamps do (cluster-clock.ts).
 *
 * Each clock is stored as its origin: the time that it showed when this process's monotonic clock showed 0. An origin
 * does not go stale, so the clock of a node that is down still counts.
 */
import { majorityOf } from '../../quorum/consistency-levels.ts';
import type { ClockReport } from './cluster-clock.ts';
import type { ClockReading } from './trusted-time.ts';

/** Clocks that are this close count as equal. */
export const COMMON_TIME_TOLERANCE_MS = 50;

interface PeerClock {
  readonly originMs: number;
  readonly correctionMs: number | undefined;
  aheadMs: number;
}

export class CommonTime {
  readonly #self: string;
  readonly #peers = new Map<string, PeerClock>();
  #nodes: readonly string[];
  #originMs: number | undefined;

  constructor(self: string, nodes: readonly string[]) {
    this.#self = self;
    this.#nodes = nodes;
  }

  /** Sets the nodes whose clocks count. */
  setNodes(nodes: readonly string[]): void {
    this.#nodes = nodes;
    for (const node of this.#peers.keys()) if (!nodes.includes(node)) this.#peers.delete(node);
  }

  /** Takes a peer's response to a request that was sent at the monotonic time `sentMs`. */
  observe(
    node: string,
    report: Omit<ClockReport, 'trustedMs'> & { sentMs: number },
    reading: ClockReading,
  ): void {
    if (!this.#nodes.includes(node)) return;
    const { timeMs, correctionMs, sentMs } = report;
    const ownMs = reading.wallMs - reading.elapsedMs;
    // The peer read its clock at some point in the round trip. The previous estimate moves only as far as needed to fit
    // that interval, so a slow round trip leaves it unchanged.
    const knownMs = this.#peers.get(node)?.originMs ?? ownMs;
    const originMs = clamped(knownMs, timeMs - reading.elapsedMs, timeMs - sentMs);
    const peer = { originMs, correctionMs, aheadMs: 0 };
    this.#peers.set(node, peer);
    const commonMs = ownMs + (this.correctionMs(reading) ?? 0);
    if (correctionMs === undefined) peer.aheadMs = significant(originMs - commonMs);
  }

  /**
   * The offset to add to the wall clock to get common time. Undefined until enough clocks have been compared to tell
   * which one is wrong.
   */
  correctionMs({ wallMs, elapsedMs }: ClockReading): number | undefined {
    const ownMs = wallMs - elapsedMs;
    const origins = [...this.#peers.values()].map(({ originMs }) => originMs);
    if (this.#nodes.includes(this.#self)) origins.push(ownMs);
    origins.sort((a, b) => a - b);
    // Whatever the clocks that have not reported show, the median is between `from` and `to`.
    const majority = majorityOf(this.#nodes.length);
    const from = origins[origins.length - majority] ?? Number.NEGATIVE_INFINITY;
    const to = origins[majority - 1] ?? Number.POSITIVE_INFINITY;
    const guessMs = to - from <= COMMON_TIME_TOLERANCE_MS ? ownMs : (this.#originMs ?? this.#originOfPeers());
    if (guessMs === undefined) return undefined;
    this.#originMs = clamped(guessMs, from, to);
    return significant(this.#originMs - ownMs);
  }

  /** How far a peer's timestamps are ahead of common time; 0 if the peer corrects them itself. */
  aheadMs(node: string): number {
    return this.#peers.get(node)?.aheadMs ?? 0;
  }

  #originOfPeers(): number | undefined {
    for (const { originMs, correctionMs } of this.#peers.values())
      if (correctionMs !== undefined) return originMs + correctionMs;
    return undefined;
  }
}

const clamped = (ms: number, from: number, to: number): number => Math.min(Math.max(ms, from), to);

const significant = (ms: number): number => (Math.abs(ms) > COMMON_TIME_TOLERANCE_MS ? Math.round(ms) : 0);
