/**
 * One opening of an LMDB environment, which a failed commit ends: where LMDB could not write its meta page it refuses
 * everything from then on, reads too, until the environment is opened again.
 *
 * Two things of lmdb-js have to be reached beneath its types for that. It begins the next transaction while one is on its
 * way, which is not undone: where the first one fails that way, the second never ends, and keeps the lock that closing
 * needs. So here the next one begins when the last has ended, and takes all that came meanwhile. And its own close() waits
 * for commits that never end then; what lies beneath closes at once.
 *
 * With overlapping sync a commit may succeed and the flush behind it may not, which nobody is told: then it is found out here.
 */
import { withRealImmediates } from '@mendlog/transport/system-runtime';
import type { RootDatabase } from 'lmdb';

/** What a transaction that is under way says when readers see it, and not yet that it has ended. */
const IS_VISIBLE = 1;

/** What LMDB says of an environment that it has given up. */
const MDB_PANIC = -30_795;

/** What lmdb-js calls with the outcome of a transaction: 0, or a number of errno or of LMDB. */
type Told = (status: number) => unknown;

interface NativeEnvironment {
  startWriting(address: number, told: Told): void;
  info(): { readonly lastTxnId: number; readonly lastPageNumber: number };
  stat(): { readonly pageSize: number };
  close(): void;
}

/** A commit that the disk did not take. */
export class CommitFailure extends Error {
  /** Of errno, or of LMDB where it is negative. */
  readonly code: number;

  constructor(code: number) {
    super(`a commit of LMDB has failed with ${code}`);
    this.code = code;
  }
}

export class OpenedEnvironment {
  readonly root: RootDatabase;
  readonly #overlappingSync: boolean;
  readonly #native: NativeEnvironment;
  readonly #waiting: (() => void)[] = [];
  readonly #inFlight = new Set<(cause: CommitFailure) => void>();
  readonly #untilIdle: (() => void)[] = [];
  #isWriting = false;
  #isClosed = false;
  #failure: CommitFailure | undefined;
  /** The transaction before the one that began last. */
  #before = 0;

  constructor(root: RootDatabase, { overlappingSync }: { readonly overlappingSync: boolean }) {
    this.root = root;
    this.#overlappingSync = overlappingSync;
    this.#native = nativeOf(root);
    const start = this.#native.startWriting.bind(this.#native);
    const begin = (address: number, told: Told) => {
      this.#isWriting = true;
      this.#before = this.lastTransaction;
      start(address, (status) => (status === IS_VISIBLE ? told(status) : this.#ended(status, told)));
    };
    Object.defineProperty(this.#native, 'startWriting', {
      value: (address: number, told: Told) => {
        if (this.#failure !== undefined || this.#isClosed) return;
        if (this.#isWriting) this.#waiting.push(() => begin(address, told));
        else begin(address, told);
      },
    });
  }

  /** Why it is of no use any more. */
  get failure(): CommitFailure | undefined {
    return this.#failure;
  }

  /** The number of the last transaction that is there. */
  get lastTransaction(): number {
    return this.#native.info().lastTxnId;
  }

  /** Where the last page ends that was ever in use, in bytes of the file. */
  get end(): number {
    return (this.#native.info().lastPageNumber + 1) * this.#native.stat().pageSize;
  }

  /** The number of the last one that was there before the one that failed. */
  get lastBefore(): number {
    return this.#before;
  }

  /** All writes of `write` in one transaction. Rejects with a CommitFailure, or with what `write` throws. */
  write(write: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      // lmdb-js begins the transaction in the next turn.
      const batch = withRealImmediates(() => this.root.batch(write));
      this.#inFlight.add(reject);
      const written = () => {
        this.#inFlight.delete(reject);
        resolve();
      };
      // Of a failure #ended tells, with its cause.
      batch.then(written, () => undefined);
    });
  }

  /** Resolves when no transaction is under way: one that can be read may still have to be flushed. */
  async idle(): Promise<void> {
    if (this.#isWriting) await new Promise<void>((resolve) => this.#untilIdle.push(resolve));
  }

  /** Without a wait for what is under way: of that nothing must be left but what has not begun. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    // What reads is ended by a timer otherwise, which would meet a closed environment.
    this.root.resetReadTxn();
    Reflect.set(this.#native, 'address', 0);
    this.#native.close();
  }

  #ended(ending: number, told: Told): unknown {
    this.#isWriting = false;
    const status = ending === 0 && this.#overlappingSync && this.#isGivenUp() ? MDB_PANIC : ending;
    // First, since the disk has nothing to do meanwhile.
    if (status === 0) this.#waiting.shift()?.();
    // The commits know by now whether they have failed. Told of a failure, lmdb-js would print it, and close() and
    // `flushed` would never end.
    const answer = told(0);
    if (status !== 0) this.#fail(new CommitFailure(status));
    if (!this.#isWriting) for (const resolve of this.#untilIdle.splice(0)) resolve();
    return answer;
  }

  /** A transaction that begins to read is told so. */
  #isGivenUp(): boolean {
    try {
      this.root.resetReadTxn();
      this.root.doesExist('');
      return false;
    } catch {
      return true;
    }
  }

  /** What has not begun does not begin any more. */
  #fail(failure: CommitFailure): void {
    this.#failure = failure;
    this.#waiting.length = 0;
    for (const reject of this.#inFlight) reject(failure);
    this.#inFlight.clear();
  }
}

function nativeOf(root: RootDatabase): NativeEnvironment {
  const native: unknown = Reflect.get(root, 'env');
  if (!isNative(native)) throw new Error('this version of lmdb is not the one that Mendlog is made for');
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
