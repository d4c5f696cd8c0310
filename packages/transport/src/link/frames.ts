/**
 * The frames of a Link (link.ts). The sender measures delivery with marks, which the receiver acknowledges with
 * receipts. Each frame is one WebSocket message, which begins with a byte for its kind and one for flags:
 *
 *   1  mark      asks for a receipt
 *   2  receipt   everything up to the oldest open mark has arrived
 *   3  control   a whole message of the control lane follows
 *   4  chunk     the next bytes of a lane's stream follow; the flags are 1 for the bulk lane and 2 for Brotli
 *
 * Any other frame is a whole message of the call lane. Messages are MessagePack arrays, which begin with none of these.
 */
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { Lane } from '../socket.ts';

export type StreamLane = Exclude<Lane, 'control'>;

export type Frame =
  | { readonly kind: 'mark' }
  | { readonly kind: 'receipt' }
  | { readonly kind: 'message'; readonly lane: Lane; readonly bytes: Uint8Array }
  | { readonly kind: 'chunk'; readonly lane: StreamLane; readonly bytes: Uint8Array };

const [MARK, RECEIPT, CONTROL, CHUNK] = [1, 2, 3, 4];
const [IS_BULK, IS_COMPRESSED] = [1, 2];

/** The maximum size of a chunk before compression. It bounds how long one frame blocks the event loop, at both ends. */
export const CHUNK_BYTES_MAX = 256 * 1024;
const COMPRESSED_BYTES_MIN = 256;
const BROTLI = { params: { [constants.BROTLI_PARAM_QUALITY]: 2, [constants.BROTLI_PARAM_LGWIN]: 18 } };

export const MARK_FRAME: Uint8Array = Buffer.of(MARK, 0);
export const RECEIPT_FRAME: Uint8Array = Buffer.of(RECEIPT, 0);

export function controlFrame(message: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.of(CONTROL, 0), message]);
}

/** Encodes a chunk frame, compressed if `mayCompress` is set and compression makes it smaller. */
export function chunkFrame(lane: StreamLane, bytes: Uint8Array, mayCompress: boolean): Uint8Array {
  const packed =
    mayCompress && bytes.length >= COMPRESSED_BYTES_MIN ? brotliCompressSync(bytes, BROTLI) : bytes;
  const isCompressed = packed.length < bytes.length;
  const flags = (lane === 'bulk' ? IS_BULK : 0) | (isCompressed ? IS_COMPRESSED : 0);
  return Buffer.concat([Buffer.of(CHUNK, flags), isCompressed ? packed : bytes]);
}

/** Decodes a frame. Throws if a compressed chunk is corrupt or too large. */
export function decodeFrame(frame: Uint8Array): Frame {
  switch (frame[0]) {
    case MARK:
      return { kind: 'mark' };
    case RECEIPT:
      return { kind: 'receipt' };
    case CONTROL:
      return { kind: 'message', lane: 'control', bytes: frame.subarray(2) };
    case CHUNK: {
      const [flags, body] = [frame[1] ?? 0, frame.subarray(2)];
      const bytes =
        flags & IS_COMPRESSED ? brotliDecompressSync(body, { maxOutputLength: CHUNK_BYTES_MAX }) : body;
      return { kind: 'chunk', lane: flags & IS_BULK ? 'bulk' : 'call', bytes };
    }
    default:
      return { kind: 'message', lane: 'call', bytes: frame };
  }
}
