/**
 * A partition counter that bounds deleted records (trim), rejected writes (fence) or removed tombstones
 * (purge). It only rises, always in this sequence:
 *
 *   reject incoming records up to it --> prepare --> write it to the log --flush--> committed
 *
 * A failed raise is rolled back, unless another commit has already written it with its partition, in which
 * case it would take effect at the next start.
 */
interface RaiseSteps {
  /** Work that must finish before the watermark is written to the log. */
  readonly prepare?: () => Promise<void>;
  /** Resolves when the watermark, and everything submitted before it, is in the log. */
  readonly write: () => Promise<unknown>;
  /** Other replicas may have committed it, so records are rejected even if it fails here. */
  readonly isDecided?: boolean;
}

export class Watermark {
  /** The committed value. */
  to = 0;
  /** Incoming records at or below this are rejected. */
  refusedTo = 0;
  /** The value that any commit of the partition writes to the log. */
  loggedTo = 0;
  /** Resolves when the last change is committed, and rejects if it failed. */
  settled: Promise<void> = Promise.resolve();
  #isWrittenElsewhere = false;

  /** Loads the value stored in the log. */
  load(counter: number): void {
    this.to = counter;
    this.refusedTo = counter;
    this.loggedTo = counter;
  }

  /** Runs `change` once the pending changes of these watermarks have settled. */
  async change(after: readonly Watermark[], change: () => Promise<void>): Promise<void> {
    this.settled = Promise.allSettled(after.map(({ settled }) => settled)).then(change);
    await this.settled;
  }

  /** Call inside `change`, one at a time. */
  async raise(counter: number, { prepare, write, isDecided }: RaiseSteps): Promise<void> {
    const before = this.loggedTo;
    const to = Math.max(before, counter);
    this.refusedTo = Math.max(this.refusedTo, to);
    try {
      if (prepare !== undefined) await prepare();
      this.loggedTo = to;
      this.#isWrittenElsewhere = false;
      await write();
    } catch (cause) {
      if (!this.#isWrittenElsewhere) this.loggedTo = before;
      if (isDecided !== true) this.refusedTo = this.loggedTo;
      throw cause;
    }
    this.to = to;
  }

  /** Notes that an unrelated commit writes `loggedTo` to the log. */
  writtenElsewhere(): void {
    this.#isWrittenElsewhere = true;
  }
}
