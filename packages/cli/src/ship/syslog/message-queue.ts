/**
 * Queues syslog messages until the cluster acknowledges them. TCP and TLS connections are paused when the queue is half
 * full, and UDP datagrams may use the rest.
 */
import { EventEmitter } from 'node:events';
import { BATCH } from '../batch-writer.ts';

const BYTES_MAX = 32 * 1024 * 1024;
/** The approximate memory of a message apart from its bytes. */
const OVERHEAD_BYTES = 128;

export class MessageQueue extends EventEmitter<{ pressure: [] }> {
  /** Datagrams that arrived while the queue was full. */
  dropped = 0;
  readonly #messages: Buffer[] = [];
  #bytes = 0;

  get length(): number {
    return this.#messages.length;
  }

  /** Whether TCP and TLS connections must pause. The queue emits `pressure` when this changes. */
  get pausesStreams(): boolean {
    return this.#bytes >= BYTES_MAX / 2;
  }

  /** Queues a copy of the message, because the original may be a small part of a large buffer. */
  add(message: Buffer): void {
    if (message.length === 0) return;
    this.#messages.push(Buffer.from(message));
    this.#resize(message.length + OVERHEAD_BYTES);
  }

  addOrDrop(message: Buffer): void {
    if (this.#bytes >= BYTES_MAX) this.dropped++;
    else this.add(message);
  }

  /** Returns the oldest messages, which stay queued until they are removed. */
  nextBatch(): Buffer[] {
    let bytes = 0;
    return this.#messages.slice(0, BATCH.records).filter(({ length }) => {
      bytes += length;
      return bytes <= BATCH.bytes;
    });
  }

  remove(count: number): void {
    this.#resize(
      -this.#messages.splice(0, count).reduce((sum, { length }) => sum + length + OVERHEAD_BYTES, 0),
    );
  }

  #resize(bytes: number): void {
    const before = this.pausesStreams;
    this.#bytes += bytes;
    if (this.pausesStreams !== before) this.emit('pressure');
  }
}
