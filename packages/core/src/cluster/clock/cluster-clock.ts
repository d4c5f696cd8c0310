/**
 * One node's view of cluster time. No single clock is trusted: each heartbeat carries the peer's wall-clock
 * time and its trusted time (trusted-time.ts).
 *
 *   node1  12:00:00  trusted 12:00:00     Cluster time is the latest that a majority trusts: 12:00:00.
 *   node2  12:00:00  trusted 12:00:00     Retention uses it.
 *   node3  +2 days   trusted 12:00:04     node3 is skewed, so it stamps records with the others' time.
 *
 * With two nodes the earlier time is used, since neither clock can be proved wrong. Clock readings are passed
 * in as arguments.
 */
import { majorityOf } from '../../quorum/consistency-levels.ts';
import { type ClockReading, type TrustedTime, trustedTimeAfter } from './trusted-time.ts';

/** The times that a node reports to its peers, in milliseconds since the Unix epoch. */
export interface ClockReport {
  readonly timeMs: number;
  readonly trustedMs: number;
  /** What the node adds to `timeMs` to get the common time (median-time.ts), once it knows. */
  readonly correctionMs?: number;
}

/** The clocks that are skewed. */
export interface ClocksApart {
  /** Per node, how far its clock is ahead of the others; negative if it is behind. */
  readonly aheadMs: ReadonlyMap<string, number>;
  /** A majority agrees that these clocks are wrong. If false, too few nodes agree to say which one is. */
  readonly isDecided: boolean;
}

interface Stamp {
  readonly timeMs: number;
  readonly isOfOthers: boolean;
}

/** The difference beyond which a clock counts as skewed. Clocks synchronised by NTP differ by only milliseconds. */
export const CLOCKS_APART_MS = 10_000;
/** The age beyond which a peer's clock report is ignored. */
const HEARD_MS = 5000;

export class ClusterClock {
  readonly #self: string;
  #majority = 1;
  /** How many other nodes there are. */
  #peers = 0;
  /** False for a gateway, whose clock does not count. */
  #isNode = false;
  readonly #reports = new Map<string, ClockReport & { readonly elapsedMs: number }>();
  #last: ClockReading;
  #trusted: TrustedTime;
  #apart: ClocksApart | undefined;
  /** The time for new records as of the last beat() call, and whether it came from other nodes' clocks. */
  #stamp: Stamp;
  /** The last time that a majority agreed on since this node started. */
  #agreed: (Stamp & { readonly elapsedMs: number }) | undefined;

  /** `trustedMs` is the node's last trusted time before it stopped. It defaults to the wall clock. */
  constructor(
    { self, nodes, trustedMs }: { self: string; nodes: readonly string[]; trustedMs?: number | undefined },
    reading: ClockReading,
  ) {
    const { wallMs, elapsedMs } = reading;
    this.#self = self;
    this.setNodes(nodes);
    this.#last = reading;
    this.#trusted = { trustedMs: Math.min(wallMs, trustedMs ?? wallMs), elapsedMs };
    this.#stamp = { timeMs: wallMs, isOfOthers: false };
  }

  /** Sets the nodes whose clocks count. */
  setNodes(nodes: readonly string[]): void {
    this.#majority = majorityOf(nodes.length);
    this.#peers = nodes.filter((node) => node !== this.#self).length;
    this.#isNode = nodes.includes(this.#self);
    for (const node of this.#reports.keys()) if (!nodes.includes(node)) this.#reports.delete(node);
  }

  /** Records a peer's report, received at local monotonic time `elapsedMs`. */
  observe(node: string, { timeMs, trustedMs }: ClockReport, elapsedMs: number): void {
    this.#reports.set(node, { timeMs, trustedMs, elapsedMs });
  }

  /** Compares all clocks. Call it several times a second. */
  beat(reading: ClockReading): void {
    const { wallMs, elapsedMs } = reading;
    // The clock jumped or the process was suspended, so the peers' reports may be older than they seem.
    const jumpMs = wallMs - this.#last.wallMs - (elapsedMs - this.#last.elapsedMs);
    if (jumpMs > CLOCKS_APART_MS) this.#reports.clear();
    const { trustedMs } = trustedTimeAfter(this.#trusted, reading);
    const common = this.trustedMs(reading) ?? trustedMs;
    this.#trusted = { trustedMs: Math.max(trustedMs, Math.min(wallMs, common)), elapsedMs };
    this.#compare(reading);
    this.#last = reading;
  }

  /** The latest time that a majority of the nodes trusts; undefined if too few have reported. */
  trustedMs(reading: ClockReading): number | undefined {
    const trusted = this.#heard(reading, ({ trustedMs }) => trustedMs);
    if (this.#isNode) trusted.set(this.#self, this.ownTrustedMs(reading));
    // @mutation latest-clock-believed
    return [...trusted.values()].sort((a, b) => b - a)[this.#majority - 1];
  }

  /** This node's trusted time, from its own clock and the peers' reports. */
  ownTrustedMs(reading: ClockReading): number {
    return trustedTimeAfter(this.#trusted, reading).trustedMs;
  }

  /** The timestamp for new records: the local wall clock, or the others' time if it is skewed. */
  stampMs(reading: ClockReading): number {
    // The first record may arrive before any beat has seen the peers' reports.
    // @mutation stamped-before-compared
    if (this.#agreed === undefined) this.beat(reading);
    const { wallMs, elapsedMs } = reading;
    const timeMs = this.#stamp.timeMs + elapsedMs - this.#last.elapsedMs;
    // A clock that was set back since the last beat is not trusted until it has been compared.
    return this.#stamp.isOfOthers || wallMs < timeMs - CLOCKS_APART_MS ? Math.round(timeMs) : wallMs;
  }

  /** The skewed clocks as of the last beat() call; undefined if too few nodes had reported. */
  get apart(): ClocksApart | undefined {
    return this.#apart;
  }

  /** The peers' recent reports, advanced by the time since they arrived. */
  #heard({ elapsedMs }: ClockReading, of: (note: ClockReport) => number): Map<string, number> {
    const times = new Map<string, number>();
    for (const [node, note] of this.#reports) {
      const agoMs = elapsedMs - note.elapsedMs;
      if (agoMs <= HEARD_MS) times.set(node, of(note) + agoMs);
    }
    return times;
  }

  #compare(reading: ClockReading): void {
    const { wallMs, elapsedMs } = reading;
    const times = this.#heard(reading, ({ timeMs }) => timeMs);
    if (this.#isNode) times.set(this.#self, wallMs);
    const ascending = [...times.values()].sort((a, b) => a - b);
    // One majority reports `from` or later, and one reports `to` or earlier.
    const from = ascending[ascending.length - this.#majority];
    const to = ascending[this.#majority - 1];
    if (from === undefined || to === undefined) {
      this.#apart = undefined;
      this.#stamp = this.#undecidedStamp(reading);
      return;
    }
    const isDecided = to - from <= CLOCKS_APART_MS;
    const aheadMs = new Map<string, number>();
    for (const [node, timeMs] of times) {
      // Hysteresis: a skewed clock must get well within the bound, so that the log does not flap.
      const boundMs = this.#apart?.aheadMs.has(node) === true ? CLOCKS_APART_MS / 2 : CLOCKS_APART_MS;
      const [beyond, behind] = isDecided ? [timeMs - to, from - timeMs] : [timeMs - from, to - timeMs];
      if (Math.max(beyond, behind) > boundMs) aheadMs.set(node, beyond > behind ? beyond : -behind);
    }
    this.#apart = { aheadMs, isDecided };
    if (!isDecided) {
      this.#stamp = this.#undecidedStamp(reading);
      return;
    }
    const isOfOthers = this.#isNode
      ? aheadMs.has(this.#self)
      : Math.max(wallMs - to, from - wallMs) > CLOCKS_APART_MS;
    const timeMs = isOfOthers ? Math.min(Math.max(wallMs, from), to) : wallMs;
    this.#stamp = { timeMs, isOfOthers };
    this.#agreed = { timeMs, isOfOthers, elapsedMs };
  }

  /**
   * The timestamp when no majority agrees. The last agreed time is extrapolated until the local clock matches
   * it. Without one (after a restart), it is no earlier than this node's trusted time or, while some peers
   * are down, any peer's. Otherwise its records would look old when those peers return.
   */
  #undecidedStamp(reading: ClockReading): Stamp {
    const { wallMs, elapsedMs } = reading;
    if (this.#agreed !== undefined) {
      const timeMs = this.#agreed.timeMs + elapsedMs - this.#agreed.elapsedMs;
      // A clock that has only now moved ahead may be right, since monotonic time stops during suspend.
      const isAhead = this.#agreed.isOfOthers && wallMs > timeMs + CLOCKS_APART_MS;
      const isOfOthers = isAhead || wallMs < timeMs - CLOCKS_APART_MS;
      return { timeMs: isOfOthers ? timeMs : wallMs, isOfOthers };
    }
    const reported = this.#heard(reading, ({ trustedMs }) => trustedMs);
    const trustedMs = Math.max(
      this.ownTrustedMs(reading),
      ...(reported.size < this.#peers ? reported.values() : []),
    );
    const isOfOthers = wallMs < trustedMs - CLOCKS_APART_MS;
    return { timeMs: isOfOthers ? trustedMs : wallMs, isOfOthers };
  }
}
