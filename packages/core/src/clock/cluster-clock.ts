/**
 * The time by the clocks of all nodes, as one of them sees it. No single clock is believed: with each heartbeat a peer tells
 * what its clock says, and of which time it is sure (trusted-time.ts).
 *
 *   node1  12:00:00  sure 12:00:00        a time has come when a majority of the nodes is sure of it: 12:00:00.
 *   node2  12:00:00  sure 12:00:00        Records are removed by that.
 *   node3  +2 days   sure 12:00:04        node3 is off: it stamps its records with the time of the others.
 *
 * With two nodes the earlier time counts, and nobody can tell whose clock is wrong. Pure: readings are arguments.
 */
import { majorityOf } from '../consistency.js';
import { type ClockReading, type TrustedTime, trustedTimeAfter } from './trusted-time.js';

/** What a node tells its peers, in milliseconds since 1970. */
export interface ClockNote {
  readonly timeMs: number;
  readonly sureMs: number;
}

/** Which clocks are off. */
export interface ClocksApart {
  /** By node, how far its clock is ahead of the others'; below 0 where it is behind. */
  readonly aheadMs: ReadonlyMap<string, number>;
  /** A majority agrees that it is these which are wrong; else one of them is, and too few are there to tell which. */
  readonly isDecided: boolean;
}

interface Stamp {
  readonly timeMs: number;
  readonly isOfOthers: boolean;
}

/** Clocks that are kept by NTP differ by milliseconds. */
export const CLOCKS_APART_MS = 10_000;
/** What a peer told longer ago does not count. */
const HEARD_MS = 5000;

export class ClusterClock {
  readonly #self: string;
  readonly #majority: number;
  /** How many other nodes there are. */
  readonly #peers: number;
  /** A gateway's clock has no say. */
  readonly #isNode: boolean;
  readonly #told = new Map<string, ClockNote & { readonly elapsedMs: number }>();
  #last: ClockReading;
  #sure: TrustedTime;
  #apart: ClocksApart | undefined;
  /** The time that records are stamped with, at the last beat, and whether it is not that of this node's clock. */
  #stamp: Stamp;
  /** The time by which a majority agreed last, since this node started. */
  #agreed: (Stamp & { readonly elapsedMs: number }) | undefined;

  /** `sureMs`: the last time of which this node was sure before it stopped; its clock's where nobody knows. */
  constructor(
    { self, nodes, sureMs }: { self: string; nodes: readonly string[]; sureMs?: number | undefined },
    reading: ClockReading,
  ) {
    const { wallMs, elapsedMs } = reading;
    this.#self = self;
    this.#majority = majorityOf(nodes.length);
    this.#peers = nodes.filter((node) => node !== self).length;
    this.#isNode = nodes.includes(self);
    this.#last = reading;
    this.#sure = { sureMs: Math.min(wallMs, sureMs ?? wallMs), elapsedMs };
    this.#stamp = { timeMs: wallMs, isOfOthers: false };
  }

  /** A peer told this when so much time had passed here. */
  told(node: string, note: ClockNote, elapsedMs: number): void {
    this.#told.set(node, { ...note, elapsedMs });
  }

  /** Compares all clocks: to be called several times a second. */
  beat(reading: ClockReading): void {
    const { wallMs, elapsedMs } = reading;
    // Either this clock jumped, or time stood still here: then what the others told is of an earlier time than it seems.
    const jumpMs = wallMs - this.#last.wallMs - (elapsedMs - this.#last.elapsedMs);
    if (jumpMs > CLOCKS_APART_MS) this.#told.clear();
    const { sureMs } = trustedTimeAfter(this.#sure, reading);
    const common = this.sureMs(reading) ?? sureMs;
    this.#sure = { sureMs: Math.max(sureMs, Math.min(wallMs, common)), elapsedMs };
    this.#compare(reading);
    this.#last = reading;
  }

  /** The time that has come: a majority of the nodes is sure of it. Undefined while fewer are heard. */
  sureMs(reading: ClockReading): number | undefined {
    const sure = this.#heard(reading, ({ sureMs }) => sureMs);
    if (this.#isNode) sure.set(this.#self, this.ownTrustedMs(reading));
    return [...sure.values()].sort((a, b) => b - a)[this.#majority - 1];
  }

  /** The time of which this node is sure, by its own clock and what it heard. */
  ownTrustedMs(reading: ClockReading): number {
    return trustedTimeAfter(this.#sure, reading).sureMs;
  }

  /** What this node stamps its records with: its clock's time, or that of the others where it is off. */
  stampMs(reading: ClockReading): number {
    // The first record may come before the first beat that knows of the others.
    if (this.#agreed === undefined) this.beat(reading);
    const { wallMs, elapsedMs } = reading;
    const timeMs = this.#stamp.timeMs + elapsedMs - this.#last.elapsedMs;
    // A clock that was set back since the last beat is not believed before it is compared.
    return this.#stamp.isOfOthers || wallMs < timeMs - CLOCKS_APART_MS ? Math.round(timeMs) : wallMs;
  }

  /** As of the last beat; undefined where too few were heard to compare. */
  get apart(): ClocksApart | undefined {
    return this.#apart;
  }

  /** What of the peers' notes counts, as it is by now. */
  #heard({ elapsedMs }: ClockReading, of: (note: ClockNote) => number): Map<string, number> {
    const times = new Map<string, number>();
    for (const [node, note] of this.#told) {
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
    // A majority says that it is `from` or later, and one that it is `to` or earlier.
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
      // One that is off is so until it is well within the bound: the log does not change its mind with each heartbeat.
      const boundMs = this.#apart?.aheadMs.has(node) === true ? CLOCKS_APART_MS / 2 : CLOCKS_APART_MS;
      const [beyond, behind] = isDecided ? [timeMs - to, from - timeMs] : [timeMs - from, to - timeMs];
      if (Math.max(beyond, behind) > boundMs) aheadMs.set(node, beyond > behind ? beyond : -behind);
    }
    this.#apart = { aheadMs, isDecided };
    if (!isDecided) {
      this.#stamp = this.#undecidedStamp(reading);
      return;
    }
    const isOfOthers = aheadMs.has(this.#self);
    const timeMs = isOfOthers ? Math.min(Math.max(wallMs, from), to) : wallMs;
    this.#stamp = { timeMs, isOfOthers };
    this.#agreed = { timeMs, isOfOthers, elapsedMs };
  }

  /**
   * No majority says what time it is. What one said last goes on until this clock is right; and a node that has started since
   * then, while others are away, stamps with no earlier time than it, or any other, is sure of: its records would be old when they are
   * back.
   */
  #undecidedStamp(reading: ClockReading): Stamp {
    const { wallMs, elapsedMs } = reading;
    if (this.#agreed !== undefined) {
      const timeMs = this.#agreed.timeMs + elapsedMs - this.#agreed.elapsedMs;
      // One that is ahead now may be right: while a machine sleeps, no time seems to pass.
      const isAhead = this.#agreed.isOfOthers && wallMs > timeMs + CLOCKS_APART_MS;
      const isOfOthers = isAhead || wallMs < timeMs - CLOCKS_APART_MS;
      return { timeMs: isOfOthers ? timeMs : wallMs, isOfOthers };
    }
    const told = this.#heard(reading, ({ sureMs }) => sureMs);
    const sureMs = Math.max(this.ownTrustedMs(reading), ...(told.size < this.#peers ? told.values() : []));
    const isOfOthers = wallMs < sureMs - CLOCKS_APART_MS;
    return { timeMs: isOfOthers ? sureMs : wallMs, isOfOthers };
  }
}
