/**
 * Multiplexes one socket into three lanes (priority classes), so that a slow network delays only what can wait. Both
 * ends of a connection between nodes use it. Messages stay in order within a lane.
 *
 *   control --------------------------------------------------------> socket
 *   call    --fits the send window-------------------------------->
 *           --otherwise--> queue --> chunks, compressed if slow --\ alternately,
 *   bulk    -------------> queue --> chunks, compressed ----------/  as the window allows
 *
 * The queues have no limit of their own: the calling side bounds them by its in-flight limits (connection-limits.ts),
 * and the serving side by checking `bufferedBytes`.
 */
import type { Clock } from '../runtime.ts';
import type { Lane, MessageSocket } from '../socket.ts';
import {
  CHUNK_BYTES_MAX,
  chunkFrame,
  controlFrame,
  decodeFrame,
  type Frame,
  MARK_FRAME,
  RECEIPT_FRAME,
  type StreamLane,
} from './frames.ts';
import { LaneReader, LaneWriter } from './lane-stream.ts';
import { SendWindow } from './send-window.ts';

/** The rate (200 Mbit/s) from which calls are never compressed, as that would take about as long as it saves. */
const FAST_BYTES_PER_MS = 25_000;
/**
 * How long a call must have been queued before calls are compressed on a link above 20 Mbit/s. A shorter wait may only
 * mean that the receiver is busy.
 */
const WAIT_MS = 50;
const SLOW_BYTES_PER_MS = 2500;
/**
 * Calls are sent uncompressed again once none has been queued for over WAIT_MS during this period. Compressed traffic
 * is too small to reveal that a link is fast.
 */
const RETRY_PLAIN_MS = 2000;
/**
 * The highest compression ratio assumed when sizing a chunk. It limits how far a chunk overshoots the send window if it
 * compresses worse than the previous one.
 */
const RATIO_MAX = 8;

export class Link implements MessageSocket {
  readonly #socket: MessageSocket;
  readonly #clock: Clock;
  readonly #onMessage: (bytes: Uint8Array, lane: Lane) => void;
  readonly #window = new SendWindow();
  readonly #writers = { call: new LaneWriter(), bulk: new LaneWriter() };
  readonly #readers = { call: new LaneReader(), bulk: new LaneReader() };
  /** Everything in which a message can wait. */
  readonly #queues = [this.#window, ...Object.values(this.#writers), ...Object.values(this.#readers)];
  /** The compression ratio of each lane's last chunk. */
  readonly #ratios = { call: 1, bulk: 1 };
  #lastLane: StreamLane = 'bulk';
  /** When a call was last found queued for over WAIT_MS or, if none was, when the first queued call was sent. */
  #waitedMs: number | undefined;
  #peakBacklogMs = 0;
  #progressMs = Number.NEGATIVE_INFINITY;

  constructor(socket: MessageSocket, clock: Clock, onMessage: (bytes: Uint8Array, lane: Lane) => void) {
    this.#socket = socket;
    this.#clock = clock;
    this.#onMessage = onMessage;
  }

  get isOpen(): boolean {
    return this.#socket.isOpen;
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedBytes + this.#writers.call.queuedBytes + this.#writers.bulk.queuedBytes;
  }

  /** How long the oldest undelivered message has been on its way, in either direction, beyond a few round trips. */
  get backlogMs(): number {
    const nowMs = this.#clock.now();
    let oldestMs = nowMs;
    for (const { sinceMs = nowMs } of this.#queues) oldestMs = Math.min(oldestMs, sinceMs);
    return Math.max(0, nowMs - oldestMs - 3 * this.#window.baseMs);
  }

  /** Returns the highest `backlogMs` that a receipt has found since the last call. */
  takePeakBacklogMs(): number {
    const peakMs = this.#peakBacklogMs;
    this.#peakBacklogMs = 0;
    return peakMs;
  }

  /** When the bulk lane last moved a chunk and had more to move, in either direction. */
  get bulkProgressMs(): number {
    return this.#progressMs;
  }

  /** Sends a message in a lane, or queues it until the send window allows. `callId` identifies it for `withdraw()`. */
  send(bytes: Uint8Array, lane: Lane = 'call', callId?: number): void {
    if (lane === 'control') {
      this.#socket.send(controlFrame(bytes));
      // The first heartbeat finds the link empty, which is the time to measure its round trip.
      this.#markIfDue(this.#clock.now());
      return;
    }
    const nowMs = this.#clock.now();
    const freeBytes = this.#window.freeBytes(nowMs);
    this.#markIfDue(nowMs);
    if (lane === 'call' && this.#writers.call.queuedBytes === 0 && bytes.length <= freeBytes) {
      this.#transmit(bytes, nowMs);
      return;
    }
    this.#writers[lane].add(bytes, callId, nowMs);
    this.#pump();
  }

  /** Removes the queued message of a cancelled call. Returns false if it is not queued, or was already sent in part. */
  withdraw(callId: number): boolean {
    return this.#writers.call.withdraw(callId) || this.#writers.bulk.withdraw(callId);
  }

  /** Whether any part of a call's message is still to be sent. */
  isQueued(callId: number): boolean {
    return this.#writers.call.has(callId) || this.#writers.bulk.has(callId);
  }

  /** Processes a frame received from the socket, and returns its kind. Throws if the frame is malformed. */
  receive(bytes: Uint8Array): Frame['kind'] {
    const frame = decodeFrame(bytes);
    switch (frame.kind) {
      case 'message':
        this.#onMessage(frame.bytes, frame.lane);
        break;
      case 'chunk':
        this.#readChunk(frame.bytes, frame.lane);
        break;
      case 'mark':
        this.#socket.send(RECEIPT_FRAME);
        break;
      case 'receipt':
        this.#peakBacklogMs = Math.max(this.#peakBacklogMs, this.backlogMs);
        this.#window.receiptArrived(this.#clock.now());
        this.#markIfDue(this.#clock.now());
        this.#pump();
    }
    return frame.kind;
  }

  ping(): void {
    this.#socket.ping();
  }

  close(code: number, reason: string): void {
    for (let lane = this.#nextLane(); lane !== undefined; lane = this.#nextLane()) this.#sendChunk(lane);
    this.#socket.close(code, reason);
  }

  terminate(): void {
    this.#socket.terminate();
  }

  #readChunk(chunk: Uint8Array, lane: StreamLane): void {
    const nowMs = this.#clock.now();
    const messages = this.#readers[lane].read(chunk, nowMs);
    if (lane === 'bulk' && this.#readers.bulk.sinceMs !== undefined) this.#progressMs = nowMs;
    for (const message of messages) this.#onMessage(message, lane);
  }

  #pump(): void {
    for (let lane = this.#nextLane(); lane !== undefined; lane = this.#nextLane()) {
      // @mutation send-window-ignored
      if (this.#window.freeBytes(this.#clock.now()) <= 0) break;
      this.#sendChunk(lane);
    }
    this.#markIfDue(this.#clock.now());
  }

  #nextLane(): StreamLane | undefined {
    const other = this.#lastLane === 'call' ? 'bulk' : 'call';
    if (this.#writers[other].queuedBytes > 0) return other;
    return this.#writers[this.#lastLane].queuedBytes > 0 ? this.#lastLane : undefined;
  }

  #sendChunk(lane: StreamLane): void {
    const writer = this.#writers[lane];
    const compresses = lane === 'bulk' || this.#limitsCalls();
    const share = (compresses ? this.#ratios[lane] : 1) / 4;
    const chunk = writer.takeChunk(
      Math.min(CHUNK_BYTES_MAX, Math.floor(share * this.#window.sizeAt(this.#clock.now()))),
    );
    const frame = chunkFrame(lane, chunk, compresses);
    const nowMs = this.#clock.now();
    this.#lastLane = lane;
    // Skip the last chunk of a queue, which may be too short to give a representative compression ratio.
    if (writer.queuedBytes > 0) {
      this.#ratios[lane] = Math.min(RATIO_MAX, chunk.length / frame.length);
      if (lane === 'bulk') this.#progressMs = nowMs;
    }
    this.#transmit(frame, nowMs);
  }

  #limitsCalls(): boolean {
    const nowMs = this.#clock.now();
    const hasWaited = nowMs - (this.#writers.call.sinceMs ?? 0) > WAIT_MS;
    if (hasWaited || this.#waitedMs === undefined) this.#waitedMs = nowMs;
    if (nowMs - this.#waitedMs > RETRY_PLAIN_MS) return false;
    return this.#window.bytesPerMs < (hasWaited ? FAST_BYTES_PER_MS : SLOW_BYTES_PER_MS);
  }

  #transmit(frame: Uint8Array, nowMs: number): void {
    this.#socket.send(frame);
    this.#window.sent(frame.length, nowMs);
    this.#markIfDue(nowMs);
  }

  #markIfDue(nowMs: number): void {
    if (this.#window.takeMark(nowMs)) this.#socket.send(MARK_FRAME);
  }
}
