/**
 * Splits validated frames into runs of consecutive records, and checks and indexes each run as a whole.
 */

import {
  APPEND_KEY_BYTES,
  DIGEST_LAYOUT,
  FRAME_HEADER_BYTES,
  FRAME_TIME_AT,
  FRAME_VERSION_AT,
  itemStart,
  readCounter,
  readVersion,
} from '@mendlog/core';
import { hasPutKey, kindOfFrame, partOfRun, type Run } from '../blocks/block.ts';
import { type FrameSlice, type HashedFrames, sliceBytes, tagAt } from '../blocks/frames.ts';
import { BUCKET_BYTES, type KeyRun, SUFFIX_AT, SUFFIX_BYTES } from '../indexes/append-key-runs.ts';
import { type SegmentRow, segmentOf, sumOfTags } from '../indexes/digest-tree.ts';
import type { Partition } from '../indexes/partition.ts';
import { keyNameOf } from '../indexes/put-index.ts';

/**
 * Consecutive records with the same digest segment, append key prefix (bucket) and write time. A record with a put key
 * is a run of its own.
 */
export interface FrameRun extends FrameSlice {
  readonly run: Run;
  readonly timeMs: number;
  readonly putName: string | undefined;
  readonly appends: { readonly bucket: string; readonly keys: KeyRun } | undefined;
}

const COUNTER_LOW_AT = FRAME_VERSION_AT + 4;
const ATTEMPT_AT = FRAME_HEADER_BYTES;
const KEY_AT = ATTEMPT_AT + 1;

export class FrameRuns {
  /**
   * Makes V8 store the numbers of all runs as doubles from the start. If it changed their type later, code that is
   * already optimized would keep creating runs of the old shape, and each would be converted on its first use.
   */
  static readonly WIDEST_RUN: Run = {
    counter: Number.MAX_SAFE_INTEGER,
    origin: '',
    position: Number.MAX_SAFE_INTEGER,
    kind: 'plain',
    records: 1,
    placeholder: undefined,
  };

  readonly #frames: HashedFrames;
  readonly #view: DataView;
  readonly #text: Buffer;
  readonly #positions: readonly number[];
  readonly #arePlaceholders: boolean;

  constructor(frames: HashedFrames, positions: readonly number[], arePlaceholders = false) {
    const { buffer, byteOffset, length } = frames.bytes;
    this.#frames = frames;
    this.#view = new DataView(buffer, byteOffset, length);
    this.#text = Buffer.from(buffer, byteOffset, length);
    this.#positions = positions;
    this.#arePlaceholders = arePlaceholders;
  }

  /** The longest run that starts at `from` and ends by `end`. */
  at(from: number, end: number): FrameRun {
    const [frames, view] = [this.#frames, this.#view];
    const start = itemStart(frames, from);
    const { counter, origin } = readVersion(view, start + FRAME_VERSION_AT);
    const kind = kindOfFrame(frames.bytes, start);
    const placeholder = this.#arePlaceholders ? tagAt(frames.tags, from) : undefined;
    const run = { counter, origin, position: this.#positions[from] as number, kind, records: 1, placeholder };
    const { segmentSize } = DIGEST_LAYOUT;
    const recordsMax =
      hasPutKey(run) || placeholder ? 1 : Math.min(end - from, segmentSize - (counter % segmentSize));
    for (; run.records < recordsMax; run.records++) {
      const next = itemStart(frames, from + run.records);
      if (this.#positions[from + run.records] !== run.position + run.records) break;
      if (!this.#continuesHeader(start, next, run.records)) break;
      if (kind === 'append' && !this.#continuesKey(start, next, run.records)) break;
    }
    const timeMs = readCounter(view, start + FRAME_TIME_AT);
    const appends = kind === 'append' ? this.#appendsOf(run, from) : undefined;
    const putName = hasPutKey(run) ? keyNameOf(this.#text, start) : undefined;
    return { frames, from, to: from + run.records, run, timeMs, putName, appends };
  }

  #appendsOf({ counter, origin, records: keys }: Run, from: number): FrameRun['appends'] {
    const text = this.#text;
    const keyAt = itemStart(this.#frames, from) + KEY_AT;
    const suffixAt = (i: number): number => itemStart(this.#frames, from + i) + KEY_AT + SUFFIX_AT;
    let isShared = true;
    for (let i = 1; i < keys && isShared; i++) isShared = this.#isSame64(keyAt + SUFFIX_AT, suffixAt(i));
    const key = text.toString('latin1', keyAt, keyAt + APPEND_KEY_BYTES);
    let suffixes = key.slice(SUFFIX_AT);
    for (let i = 1; i < keys && !isShared; i++)
      suffixes += text.toString('latin1', suffixAt(i), suffixAt(i) + SUFFIX_BYTES);
    const [attempt, number] = [text[keyAt - 1] as number, key.charCodeAt(BUCKET_BYTES)];
    return { bucket: key.slice(0, BUCKET_BYTES), keys: { counter, origin, number, keys, attempt, suffixes } };
  }

  #continuesHeader(first: number, next: number, distance: number): boolean {
    const view = this.#view;
    return (
      view.getUint32(next + COUNTER_LOW_AT) === view.getUint32(first + COUNTER_LOW_AT) + distance &&
      view.getUint16(next) === view.getUint16(first) &&
      view.getInt32(next + FRAME_VERSION_AT) === view.getInt32(first + FRAME_VERSION_AT) &&
      this.#isSame64(first + FRAME_VERSION_AT + 8, next + FRAME_VERSION_AT + 8) &&
      this.#isSame64(first + FRAME_TIME_AT, next + FRAME_TIME_AT)
    );
  }

  /**
   * Whether the append key of the frame at `next` continues that of the frame at `first`. Its number must be `distance`
   * higher, and the eight bytes before the number, which are the attempt and the bucket, must be equal.
   */
  #continuesKey(first: number, next: number, distance: number): boolean {
    const numberAt = KEY_AT + BUCKET_BYTES;
    const isNext = this.#view.getUint8(next + numberAt) === this.#view.getUint8(first + numberAt) + distance;
    return isNext && this.#isSame64(first + ATTEMPT_AT, next + ATTEMPT_AT);
  }

  #isSame64(a: number, b: number): boolean {
    const view = this.#view;
    return view.getInt32(a) === view.getInt32(b) && view.getInt32(a + 4) === view.getInt32(b + 4);
  }
}

export function storeRun(partition: Partition, added: FrameRun): void {
  const { frames, run, to } = added;
  const row = indexRun(partition, added);
  for (let { from } = added; from < to;) {
    const rest = partOfRun(run, from - added.from, to - from);
    const appended = partition.storage.memtable.append(partition, rest, { frames, from, to });
    linkBlock(row, appended.block);
    from = appended.added.to;
  }
  partition.row.lastPosition = run.position + run.records - 1;
}

/**
 * Adds a run of records to the digest tree and the key indexes. Returns the row of its digest segment, which the caller
 * must link to the run's block.
 */
export function indexRun(partition: Partition, added: FrameRun): SegmentRow {
  const { frames, from, run, timeMs, putName, appends } = added;
  const { counter, origin } = run;
  const bytes = run.placeholder ? 0 : sliceBytes(added);
  const row = partition.digests.add(segmentOf(counter), sumOfTags(frames.tags, added, bytes), {
    fromMs: timeMs,
    toMs: timeMs,
  });
  row.hasHadTombstones ||= run.kind === 'tombstone';
  if (appends !== undefined)
    for (const name of partition.appends.add(appends.bucket, appends.keys))
      if (row.buckets.lastIndexOf(name) < 0) row.buckets.push(name);
  if (putName !== undefined)
    partition.puts.set(putName, {
      counter,
      origin,
      tag: tagAt(frames.tags, from),
      bytes,
    });
  return row;
}

export function linkBlock({ blocks }: SegmentRow, id: number): void {
  const last = blocks.at(-1) ?? 0;
  if (id > last) blocks.push(id);
  else if (id < last && !blocks.includes(id))
    blocks.splice(
      blocks.findIndex((other) => other > id),
      0,
      id,
    );
}
