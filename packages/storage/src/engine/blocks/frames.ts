/** Consecutive frames in memory, with or without their record hashes. */

import { BufferViews, checkFrame, itemStart, MendlogError, type PackedGroup, TAG_BYTES } from '@mendlog/core';

export type Frames = Pick<PackedGroup, 'bytes' | 'ends'>;

export interface HashedFrames extends Frames {
  readonly tags: Uint8Array;
}

/** The frames from `from` up to `to`. */
export interface FrameSlice<Of extends Frames = HashedFrames> {
  readonly frames: Of;
  readonly from: number;
  readonly to: number;
}

/** A cache of DataViews, since the frame groups of one write usually share a buffer. */
const views = new BufferViews();

export function tagAt(tags: Uint8Array, index: number): Uint8Array {
  return tags.subarray(index * TAG_BYTES, (index + 1) * TAG_BYTES);
}

export function sliceBytes({ frames, from, to }: FrameSlice): number {
  return itemStart(frames, to) - itemStart(frames, from);
}

export function sliceView({ frames, from, to }: FrameSlice<Frames>): Uint8Array {
  return frames.bytes.subarray(itemStart(frames, from), itemStart(frames, to));
}

export function totalBytes(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, { length }) => sum + length, 0);
}

/** Allocates bytes without zeroing them. Returns a plain Uint8Array, because views of a Buffer are slower to create. */
export function uninitialized(length: number): Uint8Array {
  return plainView(Buffer.allocUnsafe(length));
}

const SLAB_BYTES = 32 * 1024;
let slab = { buffer: new ArrayBuffer(0) as ArrayBufferLike, used: 0 };

/**
 * Like `uninitialized`, for bytes that are kept until the next checkpoint. In the pool of Node.js, each small write could
 * keep 64 KiB of the application's garbage in memory.
 */
export function longLived(length: number): Uint8Array {
  if (length > SLAB_BYTES / 8) return plainView(Buffer.allocUnsafeSlow(length));
  if (slab.used + length > slab.buffer.byteLength)
    slab = { buffer: Buffer.allocUnsafeSlow(SLAB_BYTES).buffer, used: 0 };
  const bytes = new Uint8Array(slab.buffer, slab.used, length);
  slab.used += 8 * Math.ceil(length / 8);
  return bytes;
}

export function plainView({ buffer, byteOffset, length }: Uint8Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, length);
}

/** Concatenates the record hashes of slices. */
export function joinTags(slices: readonly FrameSlice[]): Uint8Array {
  const tags = uninitialized(countFrames(slices) * TAG_BYTES);
  let at = 0;
  for (const { frames, from, to } of slices) {
    // For a few records, a view costs more than a loop.
    if (to - from > 4) tags.set(frames.tags.subarray(from * TAG_BYTES, to * TAG_BYTES), at);
    else
      for (let i = 0; i < (to - from) * TAG_BYTES; i++)
        tags[at + i] = frames.tags[from * TAG_BYTES + i] as number;
    at += (to - from) * TAG_BYTES;
  }
  return tags;
}

/** Concatenates slices of frames. The result may share memory with the input. */
export function joinFrames(slices: readonly FrameSlice<Frames>[]): Frames {
  const chunks = slices.map(sliceView);
  return {
    bytes: chunks.length === 1 ? (chunks[0] as Uint8Array) : joinChunks(chunks),
    ends: joinEnds(slices),
  };
}

/** The end of each frame, once the slices are concatenated. */
export function joinEnds(slices: readonly FrameSlice<Frames>[]): Uint32Array {
  const ends = new Uint32Array(countFrames(slices));
  let [place, end] = [0, 0];
  for (const { frames, from, to } of slices) {
    const start = itemStart(frames, from);
    for (let i = from; i < to; i++) ends[place++] = end + (frames.ends[i] as number) - start;
    end += itemStart(frames, to) - start;
  }
  return ends;
}

function countFrames(slices: readonly FrameSlice<Frames>[]): number {
  return slices.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** Concatenates single frames. If there is only one, the result shares its memory. */
export function asFrames(frames: readonly Uint8Array[]): Frames {
  const ends = new Uint32Array(frames.length);
  for (let i = 0, end = 0; i < frames.length; i++) {
    end += (frames[i] as Uint8Array).length;
    ends[i] = end;
  }
  return { bytes: frames.length === 1 ? (frames[0] as Uint8Array) : joinChunks(frames), ends };
}

function joinChunks(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = uninitialized(totalBytes(chunks));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

/** Copies frames into one allocation. */
export function copyFrames(frames: readonly Uint8Array[]): Uint8Array[] {
  const bytes = joinChunks(frames);
  let end = 0;
  return frames.map((frame) => {
    end += frame.length;
    return bytes.subarray(end - frame.length, end);
  });
}

export function copyFrame(frame: Uint8Array): Uint8Array {
  const copy = uninitialized(frame.length);
  copy.set(frame);
  return copy;
}

/** Validates the frames, and returns their highest counter. Throws MALFORMED. */
export function checkFrames({ bytes, ends }: Frames): number {
  const view = views.of({ bytes });
  const base = bytes.byteOffset;
  let highest = 0;
  for (let i = 0, start = 0; i < ends.length; start = ends[i++] as number) {
    const end = ends[i] as number;
    if (i === ends.length - 1 ? end !== bytes.length : end > bytes.length)
      throw new MendlogError('MALFORMED', 'the frames of a group do not match its size');
    highest = Math.max(highest, checkFrame(view, base + start, base + end));
  }
  return highest;
}
