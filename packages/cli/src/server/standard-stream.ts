/**
 * Standard output or error of a server, which never blocks and never fails. It writes in this thread: a write that is
 * blocked in another thread would keep the process from exiting.
 */
import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { LineBuffer, type LineCounts, type LineKind, type LineOutput } from './line-buffer.ts';

const RETRY_MS = 20;
/** The longest that an exit waits for a stream to take the last lines. */
const EXIT_WAIT_MS = 1000;

export class StandardStream {
  readonly #buffer: LineBuffer;
  #retry: NodeJS.Timeout | undefined;

  /** Also takes over what others write to `stream`, such as the warnings of Node.js. */
  constructor(stream: NodeJS.WriteStream & { readonly fd: number }, noticeOf: LineOutput['noticeOf']) {
    const fd = nonBlocking(stream.fd);
    this.#buffer = new LineBuffer({ write: (bytes) => writeSync(fd, bytes), noticeOf });
    stream.write = (text: string | Uint8Array, ...rest: unknown[]): boolean => {
      this.write('other', text);
      const onWritten = rest.at(-1);
      if (typeof onWritten === 'function') process.nextTick(onWritten);
      return true;
    };
    process.on('exit', () => this.#flushAtExit());
  }

  get dropped(): LineCounts {
    return this.#buffer.dropped;
  }

  write(kind: LineKind, text: string | Uint8Array): void {
    if (!this.#buffer.add(kind, Buffer.from(text))) this.#flushLater();
  }

  #flushLater(): void {
    this.#retry ??= setTimeout(() => {
      this.#retry = undefined;
      if (!this.#buffer.flush()) this.#flushLater();
    }, RETRY_MS).unref();
  }

  #flushAtExit(): void {
    const endMs = performance.now() + EXIT_WAIT_MS;
    const neverSet = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    while (!this.#buffer.flush() && performance.now() < endMs) Atomics.wait(neverSet, 0, 0, 1);
  }
}

/**
 * Returns a descriptor for the same output that does not block, where possible. Node.js makes its pipes and sockets
 * non-blocking, but not a terminal, and any process that shares the descriptor can undo that. On Linux, a pipe or terminal
 * can be opened again, with flags of its own.
 */
function nonBlocking(fd: number): number {
  try {
    // Without `bigint`, the status of a pipe makes Node.js ignore symbolic links when it resolves the next import.
    if (process.platform !== 'linux' || !(isatty(fd) || fstatSync(fd, { bigint: true }).isFIFO())) return fd;
    return openSync(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch {
    return fd;
  }
}
