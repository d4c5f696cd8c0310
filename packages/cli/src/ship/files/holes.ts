/**
 * Tracks holes: runs of zero bytes that the shipper has read past. A logger that fills its preallocated space out of
 * order may still write there.
 */
import { warnRarely } from '../messages.ts';
import { SAMPLE_BYTES } from './fingerprint.ts';
import type { LogFile } from './log-file.ts';
import { type Range, SHORTEST_HOLE } from './reserved-space.ts';

const HOLES_MAX = 256;
/**
 * The minimum time between two full searches of the holes for new content. In between, a scan reads only the start of
 * each hole.
 */
const SEARCH_MS = 10_000;
/**
 * The pause after a full search, as a multiple of its duration. A hole can be gigabytes long, so searches are limited
 * to a hundredth of the time.
 */
const PAUSE_FACTOR = 100;

export class Holes {
  /** The byte ranges of the holes, in ascending order. */
  ranges: Range[];
  #searchAtMs = 0;

  constructor(saved: readonly Range[], acknowledged: number) {
    this.ranges = saved
      .filter(([from]) => from < acknowledged)
      .map(([from, to]) => [from, Math.min(to, acknowledged)]);
  }

  /** Records the holes found in `bytes`, which were read at `offset` of the file. */
  note(bytes: Buffer, offset: number, path: string): void {
    for (let from = bytes.indexOf(SHORTEST_HOLE); from !== -1;) {
      let to = from;
      while (to < bytes.length && bytes[to] === 0) to++;
      const adjacent = this.ranges.at(-1)?.[1] === offset + from ? this.ranges.pop() : undefined;
      this.ranges.push([adjacent?.[0] ?? offset + from, offset + to]);
      from = bytes.indexOf(SHORTEST_HOLE, to);
    }
    if (this.ranges.length <= HOLES_MAX) return;
    this.ranges = this.ranges.slice(-HOLES_MAX);
    warnRarely(
      `${path} has over ${HOLES_MAX} runs of zero bytes; lines written into the earlier ones would be missed`,
    );
  }

  /** Returns the holes that have been written to, and forgets them. */
  async takeFilled(file: LogFile): Promise<Range[]> {
    const beganMs = performance.now();
    const isSearch = file.isGzip || file.status !== 'listed' || beganMs >= this.#searchAtMs;
    const filled = await file.filledAmong(this.ranges, isSearch ? Infinity : SAMPLE_BYTES);
    if (filled === undefined) return [];
    if (isSearch)
      this.#searchAtMs = beganMs + Math.max(SEARCH_MS, PAUSE_FACTOR * (performance.now() - beganMs));
    this.ranges = file.isGzip ? [] : this.ranges.filter((range) => !filled.includes(range));
    return filled;
  }
}
