/**
 * Lets a reader page through the end of a serial partition's log as it was at one head, while writes continue.
 *
 * Replicas keep no old values. So while a head is pinned, the owner reads each record that it is about to replace, and
 * keeps those that the reader still needs. Appends and new keys cost no memory. A pin may end at any time, and its
 * reader then continues from the same counter towards a later head.
 */
import {
  compareVersions,
  encodeItems,
  frameCounter,
  frameIsEraser,
  framePutKey,
  frameVersion,
  itemsOf,
  LIMITS,
  type PackedGroup,
  putKey,
  rangeOfCounters,
} from '@mendlog/core';
import { cutPage } from '@mendlog/core/quorum';
import type { Timer } from '@mendlog/transport/runtime';
import { KEYS_BYTES_MAX } from '../../protocol/packed-writes.ts';
import type { LastRecords, LastRecordsRequest, Uses } from '../../replica/extension-host.ts';

interface Pin {
  readonly id: string;
  readonly partition: string;
  readonly head: number;
  /** Rejects once another ballot has started, whose writes this node may not have seen. */
  readonly confirm: () => Promise<void>;
  /** The replaced records, by key. */
  readonly kept: Map<string, Uint8Array>;
  /** The reader has the records up to this counter. */
  after: number;
  bytes: number;
  timer?: Timer;
}

type PinOptions = Uses<'runtime' | 'incarnation' | 'records' | 'keyReads'>;

/** The pins of a node, the memory of all their records, and how long a pin waits for its reader's next request. */
const PIN_LIMITS = { pinsMax: 256, bytesMax: 256 * 1024 * 1024, idleMsMax: 30_000 };
/** The reads that a write waits for. If they do not cover the records that it replaces, the pins end. */
const READS_MAX = 16;
/** The memory that a kept record takes beside its bytes. */
const RECORD_OVERHEAD_BYTES = 512;

export class PinnedHeads {
  readonly #options: PinOptions;
  readonly #limits: typeof PIN_LIMITS;
  readonly #pins = new Map<string, Pin>();
  #count = 0;
  #bytes = 0;

  constructor(options: PinOptions, limits = PIN_LIMITS) {
    this.#options = options;
    this.#limits = limits;
  }

  /** Pins a ballot's head, unless the node has too many pins. Call it between two batches. */
  add({ partition, after }: LastRecordsRequest, ballot: Pick<Pin, 'head' | 'confirm'>): LastRecords {
    const { head } = ballot;
    if (this.#pins.size >= this.#limits.pinsMax) return { head };
    const id = `${this.#options.incarnation}/${++this.#count}`;
    const pin = { id, partition, head, confirm: () => ballot.confirm(), kept: new Map(), after, bytes: 0 };
    this.#pins.set(id, pin);
    return this.#continued(pin, after, []);
  }

  /** Reads the next page of a pin. Resolves to undefined if there is no such pin, or it has ended. */
  async read({ partition, after, pin: id }: LastRecordsRequest): Promise<LastRecords | undefined> {
    const pin = this.#pins.get(String(id));
    if (pin?.partition !== partition || after < pin.after) return undefined;
    pin.after = after;
    const range = { ...rangeOfCounters({ from: after + 1, to: pin.head }), withErasers: true };
    const scanned = await this.#options.records
      .scan(partition, range, 'QUORUM')
      .then((page) => pin.confirm().then(() => page))
      .catch(() => undefined);
    if (scanned === undefined || !this.#pins.has(pin.id)) return void this.#end(pin);
    const isInPage = (frame: Uint8Array, end = scanned.next?.counter ?? pin.head + 1) =>
      frameCounter(frame) > after && frameCounter(frame) < end;
    const order = (a: Uint8Array, b: Uint8Array) =>
      frameCounter(a) - frameCounter(b) || compareVersions(frameVersion(a), frameVersion(b));
    const all = [...scanned.frames, ...pin.kept.values()].filter((frame) => isInPage(frame)).sort(order);
    const distinct = all.filter((frame, i) => i === 0 || order(all[i - 1] as Uint8Array, frame) !== 0);
    const { page, next } = cutPage(distinct, scanned.next);
    const frames = page.filter((frame) => isInPage(frame, next?.counter));
    if (next !== undefined && next.counter > after + 1) return this.#continued(pin, next.counter - 1, frames);
    this.#end(pin);
    return next === undefined ? { head: pin.head, packed: encodeItems(partition, frames) } : undefined;
  }

  /** Keeps the records that a run replaces. Call it before the run is published. Never rejects. */
  async keepReplaced(run: PackedGroup): Promise<void> {
    const { partition } = run;
    if (this.#pinsOf(partition).length === 0) return;
    const frames = [...itemsOf(run)];
    // An erased append cannot be kept, so the reader must continue to a head that includes its eraser.
    if (frames.some((frame) => frameIsEraser(frame))) return this.endAll(partition);
    const isNeeded = (key: string) => this.#pinsOf(partition).some(({ kept }) => !kept.has(key));
    let keys = [...new Set(frames.flatMap((frame) => framePutKey(frame) ?? []))].filter(isNeeded);
    for (let reads = 0; keys.length > 0; reads++) {
      if (reads === READS_MAX) return this.endAll(partition);
      const queries = keys.slice(0, LIMITS.rangesMax).map((key) => ({ partition, key: putKey(key) }));
      const how = { repair: 'off', bytesMax: KEYS_BYTES_MAX, isAdmitted: true } as const;
      const outcomes = await this.#options.keyReads.read(queries, 'QUORUM', how);
      for (const [i, outcome] of outcomes.entries()) {
        if (!outcome.ok && outcome.error.code !== 'TOO_LARGE') return this.endAll(partition);
        // @mutation pin-keeps-nothing
        if (outcome.ok && outcome.frame) this.#keep(partition, keys[i] as string, outcome.frame);
      }
      keys = keys.filter((key, i) => !outcomes[i]?.ok && isNeeded(key));
    }
  }

  endAll(partition: string): void {
    for (const pin of this.#pinsOf(partition)) this.#end(pin);
  }

  #keep(partition: string, key: string, frame: Uint8Array): void {
    const [counter, bytes] = [frameCounter(frame), frame.length + key.length + RECORD_OVERHEAD_BYTES];
    let copy: Uint8Array | undefined;
    for (const pin of this.#pinsOf(partition)) {
      if (counter <= pin.after || counter > pin.head || pin.kept.has(key)) continue;
      // A view would keep a whole message in memory.
      copy ??= new Uint8Array(frame);
      pin.kept.set(key, copy);
      pin.bytes += bytes;
      this.#bytes += bytes;
      if (this.#bytes > this.#limits.bytesMax) this.#end(pin);
    }
  }

  #continued(pin: Pin, after: number, frames: readonly Uint8Array[]): LastRecords {
    const { runtime } = this.#options;
    runtime.clearTimeout(pin.timer);
    pin.timer = runtime.setTimeout(() => this.#end(pin), this.#limits.idleMsMax).unref();
    return { head: pin.head, packed: encodeItems(pin.partition, frames), rest: { after, pin: pin.id } };
  }

  #pinsOf(partition: string): Pin[] {
    return [...this.#pins.values()].filter((pin) => pin.partition === partition);
  }

  #end(pin: Pin): void {
    this.#options.runtime.clearTimeout(pin.timer);
    if (this.#pins.delete(pin.id)) this.#bytes -= pin.bytes;
  }
}
