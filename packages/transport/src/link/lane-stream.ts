/**
 * The writer and reader of a lane's byte stream, in which each message is prefixed with its length (u32,
 * little-endian). The stream is sent in chunks, which can end anywhere except within a length prefix. A chunk may
 * therefore hold many small messages or a part of a large one.
 */
import { LIMITS, MendlogError } from '@mendlog/core';
import { asBuffer } from '../messages.ts';

const LENGTH_BYTES = 4;

interface Queued {
  readonly callId: number | undefined;
  readonly bytes: Uint8Array;
  readonly queuedMs: number;
  takenBytes: number;
}

export class LaneWriter {
  readonly #queue: Queued[] = [];
  #bytes = 0;

  get queuedBytes(): number {
    return this.#bytes;
  }

  /** When the oldest message was queued. */
  get sinceMs(): number | undefined {
    return this.#queue[0]?.queuedMs;
  }

  add(bytes: Uint8Array, callId: number | undefined, nowMs: number): void {
    this.#queue.push({ callId, bytes, queuedMs: nowMs, takenBytes: 0 });
    this.#bytes += bytes.length;
  }

  /** Removes a call's message, unless a part of it was sent. Returns whether it did. */
  withdraw(callId: number): boolean {
    const at = this.#queue.findIndex((queued) => queued.callId === callId && queued.takenBytes === 0);
    if (at >= 0) this.#bytes -= this.#queue.splice(at, 1)[0]?.bytes.length ?? 0;
    return at >= 0;
  }

  has(callId: number): boolean {
    return this.#queue.some((queued) => queued.callId === callId);
  }

  takeChunk(bytesMax: number): Uint8Array {
    const chunk = Buffer.allocUnsafe(Math.min(bytesMax, this.#bytes + LENGTH_BYTES * this.#queue.length));
    let [end, finished] = [0, 0];
    for (const queued of this.#queue) {
      if (end + LENGTH_BYTES >= chunk.length) break;
      if (queued.takenBytes === 0) end = chunk.writeUInt32LE(queued.bytes.length, end);
      const part = queued.bytes.subarray(queued.takenBytes, queued.takenBytes + chunk.length - end);
      chunk.set(part, end);
      end += part.length;
      queued.takenBytes += part.length;
      this.#bytes -= part.length;
      if (queued.takenBytes === queued.bytes.length) finished++;
    }
    this.#queue.splice(0, finished);
    return chunk.subarray(0, end);
  }
}

export class LaneReader {
  #partial: { readonly bytes: Buffer; readonly sinceMs: number; filled: number } | undefined;

  /** When the first part of an incomplete message arrived. */
  get sinceMs(): number | undefined {
    return this.#partial?.sinceMs;
  }

  /** Returns the messages that this chunk completes. Throws if the stream is malformed. */
  read(bytes: Uint8Array, nowMs: number): Uint8Array[] {
    const chunk = asBuffer(bytes);
    const messages: Uint8Array[] = [];
    for (let at = 0; at < chunk.length;) {
      if (this.#partial === undefined) {
        const length = chunk.readUInt32LE(at);
        if (length === 0 || length > LIMITS.messageBytesMax)
          throw new MendlogError('MALFORMED', `a lane announces a message of ${length} bytes`);
        this.#partial = { bytes: Buffer.allocUnsafe(length), sinceMs: nowMs, filled: 0 };
        at += LENGTH_BYTES;
      }
      const partial = this.#partial;
      const copied = chunk.copy(partial.bytes, partial.filled, at);
      at += copied;
      partial.filled += copied;
      if (partial.filled < partial.bytes.length) break;
      messages.push(partial.bytes);
      this.#partial = undefined;
    }
    return messages;
  }
}
