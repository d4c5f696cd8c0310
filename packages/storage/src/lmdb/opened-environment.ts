/**
 * One open instance of an LMDB environment, which a failed commit ends: after failing to write its meta page,
 * LMDB rejects everything, even reads, until the environment is reopened.
 *
 * This needs two workarounds that reach into the internals of lmdb-js. First, it starts the next transaction
 * while one is in flight; if the first fails this way, the second never ends and keeps the lock that closing
 * needs. So here a transaction starts only after the previous one has ended, and includes all writes queued
 * meanwhile. Second, its close() waits for those stuck commits, so the native close is called directly.
 */

import { readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { withRealImmediates } from '@mendlog/transport/system-runtime';
import type { RootDatabase } from 'lmdb';

/** The status of a transaction that is visible to readers but has not ended yet. */
const IS_VISIBLE = 1;

/** The callback that lmdb-js gets a transaction's outcome with: 0, an errno, or an LMDB error code. */
type StatusCallback = (status: number) => unknown;

interface NativeEnvironment {
  startWriting(address: number, onStatus: StatusCallback): void;
  info(): { readonly lastTxnId: number; readonly lastPageNumber: number };
  stat(): { readonly pageSize: number };
  close(): void;
}

/** A commit that the disk rejected. */
export class CommitFailure extends Error {
  /** An errno, or an LMDB error code if negative. */
  readonly code: number;

  constructor(code: number) {
    super(`LMDB commit failed with code ${code}`);
    this.code = code;
  }
}

export class OpenedEnvironment {
  readonly root: RootDatabase;
  readonly #native: NativeEnvironment;
  readonly #waiting: (() => void)[] = [];
  readonly #inFlight = new Set<(cause: CommitFailure) => void>();
  readonly #beforeNext: (() => void)[] = [];
  readonly #untilIdle: (() => void)[] = [];
  #isWriting = false;
  #isClosed = false;
  #failure: Error | undefined;
  /** The ID of the transaction before the most recently started one. */
  #before: number | undefined;

  constructor(root: RootDatabase) {
    this.root = root;
    this.#native = nativeOf(root);
    const start = this.#native.startWriting.bind(this.#native);
    const begin = (address: number, onStatus: StatusCallback) => {
      this.#isWriting = true;
      this.#before = this.lastTransaction;
      start(address, (status) => (status === IS_VISIBLE ? onStatus(status) : this.#ended(status, onStatus)));
    };
    Object.defineProperty(this.#native, 'startWriting', {
      value: (address: number, onStatus: StatusCallback) => {
        if (this.#failure !== undefined || this.#isClosed) return;
        if (this.#isWriting) this.#waiting.push(() => begin(address, onStatus));
        else begin(address, onStatus);
      },
    });
  }

  /** The failure that made this instance unusable. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** The ID of the last committed transaction. */
  get lastTransaction(): number {
    return this.#native.info().lastTxnId;
  }

  /** The end offset, in bytes, of the highest page ever used. */
  get end(): number {
    return (this.#native.info().lastPageNumber + 1) * this.pageBytes;
  }

  get pageBytes(): number {
    return this.#native.stat().pageSize;
  }

  /** The ID of the last transaction before the failed one. Undefined if there is none to undo. */
  get lastBefore(): number | undefined {
    return this.#before;
  }

  /** Runs `write` in one transaction. Rejects with a CommitFailure, or with the error that `write` throws. */
  write(write: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      // lmdb-js starts the transaction in the next event-loop iteration.
      const batch = withRealImmediates(() => this.root.batch(write));
      this.#inFlight.add(reject);
      const written = () => {
        this.#inFlight.delete(reject);
        resolve();
      };
      // #ended reports failures, with their cause.
      batch.then(written, () => undefined);
    });
  }

  /** Runs `read` before the next transaction starts. Rejects with a CommitFailure if the current one fails. */
  betweenTransactions<Result>(read: () => Result): Promise<Result> {
    return new Promise((resolve, reject) => {
      const run = () => {
        this.#inFlight.delete(reject);
        try {
          resolve(read());
        } catch (thrown) {
          reject(thrown);
        }
      };
      if (this.#failure !== undefined) reject(this.#failure);
      else if (!this.#isWriting) run();
      else {
        this.#inFlight.add(reject);
        this.#beforeNext.push(run);
      }
    });
  }

  /** Resolves when no transaction is in progress. A visible one may still be flushing. */
  async idle(): Promise<void> {
    if (this.#isWriting) await new Promise<void>((resolve) => this.#untilIdle.push(resolve));
  }

  /** Closes without waiting. The only pending transactions must be ones that have not started. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    // End the read transaction now. Otherwise a timer would end it after the environment is closed.
    this.root.resetReadTxn();
    Reflect.set(this.#native, 'address', 0);
    this.#native.close();
  }

  /** Closes an idle instance, which then has to be reopened like a failed one. */
  retire(): void {
    this.close();
    this.#before = undefined;
    this.#failure = new Error('the file is being replaced');
  }

  #ended(status: number, onStatus: StatusCallback): unknown {
    this.#isWriting = false;
    for (const read of this.#beforeNext.splice(0)) if (status === 0) read();
    // Start the next transaction first, to keep the disk busy.
    if (status === 0) this.#waiting.shift()?.();
    // Always report success, and reject failed commits below. Given a failure, lmdb-js would print it, and
    // close() and `flushed` would never resolve.
    const result = onStatus(0);
    if (status !== 0) this.#fail(new CommitFailure(status));
    if (!this.#isWriting) for (const resolve of this.#untilIdle.splice(0)) resolve();
    return result;
  }

  /** Rejects the commits in flight, and drops the transactions that have not started. */
  #fail(failure: CommitFailure): void {
    this.#failure = failure;
    this.#waiting.length = 0;
    for (const reject of this.#inFlight) reject(failure);
    this.#inFlight.clear();
  }
}

function nativeOf(root: RootDatabase): NativeEnvironment {
  const native: unknown = Reflect.get(root, 'env');
  if (!isNative(native)) throw new Error('the installed version of lmdb is not supported by Mendlog');
  return native;
}

function isNative(native: unknown): native is NativeEnvironment {
  const parts = ['startWriting', 'info', 'stat', 'close'];
  return (
    typeof native === 'object' &&
    native !== null &&
    parts.every((part) => typeof Reflect.get(native, part) === 'function')
  );
}

const META_PAGES = 2;
const CHUNK_BYTES = 4 * 1024 ** 2;

/**
 * Copies a snapshot of an environment, as mdb_env_copy does: the meta pages between two transactions, then the other
 * pages while a reader keeps them from being reused. The copy function of lmdb-js is not used, because it cannot be
 * cancelled, and aborts the whole process if a worker thread ends during it.
 */
export async function copyEnvironment(
  opened: OpenedEnvironment,
  { from, to, signal }: { from: string; to: string; signal: AbortSignal | undefined },
): Promise<void> {
  await using source = await open(join(from, 'data.mdb'), 'r');
  await using target = await open(join(to, 'data.mdb'), 'wx');
  const { metas, end, reader } = await opened.betweenTransactions(() => {
    const metas = Buffer.alloc(META_PAGES * opened.pageBytes);
    readSync(source.fd, metas, { position: 0 });
    opened.root.resetReadTxn();
    return { metas, end: opened.end, reader: opened.root.useReadTransaction() };
  });
  try {
    await target.appendFile(metas);
    const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    for (let at = metas.length; at < end;) {
      signal?.throwIfAborted();
      const { bytesRead } = await source.read(chunk, 0, Math.min(CHUNK_BYTES, end - at), at);
      // The last pages may be free, and never have been written.
      if (bytesRead === 0) return;
      await target.appendFile(chunk.subarray(0, bytesRead));
      at += bytesRead;
    }
  } finally {
    reader.done();
  }
}
