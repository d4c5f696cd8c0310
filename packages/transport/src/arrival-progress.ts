/**
 * Detects a message that is still arriving. On a slow network one message can take seconds and pings wait behind it, so
 * its incoming bytes serve as proof that the sender is alive.
 */
import type { Readable } from 'node:stream';
import type { WebSocket } from 'ws';
import { systemRuntime } from './system-runtime.ts';

const REPORT_MS = 100;
/** The smallest socket read that counts as progress. Smaller ones are pings, delivery receipts and the like. */
const READ_BYTES_MIN = 512;

/** The payload of the unsolicited pong (RFC 6455, section 5.5.3) with which a server reports progress. */
export const PROGRESS_PONG = Buffer.of(1);

/** Calls back, at most ten times a second, when bytes arrive that complete no message. */
export function watchArrivals(webSocket: WebSocket, stream: Readable | null, onProgress: () => void): void {
  let hasMessage = false;
  let reportedMs = Number.NEGATIVE_INFINITY;
  webSocket.on('message', () => {
    hasMessage = true;
  });
  // The WebSocket's own listener has parsed these bytes already.
  stream?.on('data', ({ length }: Buffer) => {
    if (!hasMessage && length >= READ_BYTES_MIN && systemRuntime.now() - reportedMs >= REPORT_MS) {
      reportedMs = systemRuntime.now();
      onProgress();
    }
    hasMessage = false;
  });
}
