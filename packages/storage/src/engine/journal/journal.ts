/**
 * The write-ahead log: two files that are used alternately. While one is written, a checkpoint makes the other
 * unnecessary. They are filled with zeros ahead of the commits and then reused, so that a flush changes no file system
 * metadata.
 */

import { unknownOutcome } from '../../disk/disk-errors.ts';
import { totalBytes } from '../blocks/frames.ts';
import type { Files } from '../ports/files.ts';
import { encodeCommit, type JournalLayout, wholePages, zeros } from './journal-format.ts';
import type { JournalFile, RecoveredJournal } from './recover-journal.ts';

interface JournalOptions extends JournalLayout {
  readonly files: Files;
  readonly checkpointBytes: number;
  readonly checkpointed: number;
}

/** The pages that a commit with records must leave free in the file, so that trims can be journaled on a full disk. */
const SPARE_PAGES = 16;
/**
 * How far trims may grow a journal file while the disk is too full for a checkpoint, as a multiple of
 * `checkpointBytes`.
 */
const OVERRUN_MAX = 4;
const IDLE_PAGES = 2 * SPARE_PAGES;

export class Journal {
  /** The sequence number of the last commit that the database includes. */
  checkpointed: number;
  readonly #options: JournalOptions;
  #active: JournalFile;
  #other: JournalFile;
  #sequence: number;
  /**
   * The last sequence number of a journal that was found damaged, or 0. No commit may be written until a checkpoint
   * includes it, or the next replay would find the same damage again.
   */
  readonly #damagedTo: number;
  /** Whether a failed commit may have reached the disk, so that the next commit has to overwrite it. */
  #isInDoubt = false;
  #shrinking: Promise<void> | undefined;
  /** During a wipe, the part of each file that may still hold commits from before it. */
  readonly #toZero = new Map<JournalFile, { from: number; readonly to: number }>();

  constructor({ files, sequence, hasLoss }: RecoveredJournal, options: JournalOptions) {
    this.checkpointed = options.checkpointed;
    this.#options = options;
    this.#active = files[0] as JournalFile;
    this.#other = files[1] as JournalFile;
    this.#sequence = sequence;
    this.#damagedTo = hasLoss ? sequence : 0;
  }

  get needsCheckpoint(): boolean {
    return Math.max(this.#other.sequence, this.#damagedTo) > this.checkpointed;
  }

  /** Whether a commit fits without a checkpoint. */
  hasRoom(hasRecords: boolean): boolean {
    if (this.#damagedTo > this.checkpointed) return false;
    const { checkpointBytes, pageBytes } = this.#options;
    return (
      !this.needsCheckpoint ||
      this.#active.end < (hasRecords ? checkpointBytes : this.#active.bytes - pageBytes)
    );
  }

  /** Whether a commit may make the file grow although a checkpoint is due. */
  get mayOverrun(): boolean {
    return (
      this.#damagedTo <= this.checkpointed && this.#active.end < OVERRUN_MAX * this.#options.checkpointBytes
    );
  }

  /**
   * Writes and flushes a commit, and resolves to its sequence number. Calls must not overlap. Rejects with
   * WRITE_TIMEOUT if the write failed but may still be replayed after a crash.
   */
  async write(commands: readonly Uint8Array[], hasRecords: boolean): Promise<number> {
    const { files, pageBytes } = this.#options;
    if (this.#shrinking !== undefined) await this.#shrinking;
    if (this.#toZero.size > 0) await this.#zeroStep();
    const file = this.#nextFile();
    // Erase the failed commit first. If the disk still fails, this commit is then known not to have been written.
    if (this.#isInDoubt) await files.write(file.name, file.end, zeros(pageBytes));
    const chunks = encodeCommit(this.#sequence + 1, commands, this.#options);
    const end = file.end + totalBytes(chunks);
    const bytesMin = end + pageBytes * (hasRecords ? SPARE_PAGES : 1);
    if (file.bytes < bytesMin) await this.#grow(file, bytesMin);
    this.#isInDoubt = true;
    try {
      await files.write(file.name, file.end, chunks);
    } catch (cause) {
      // @mutation failed-commit-not-erased
      await files.write(file.name, file.end, zeros(pageBytes)).catch(() => {
        throw unknownOutcome(cause);
      });
      this.#isInDoubt = false;
      throw cause;
    }
    this.#isInDoubt = false;
    file.end = end;
    file.sequence = ++this.#sequence;
    return file.sequence;
  }

  /**
   * Truncates the files to free disk space, if a checkpoint includes all commits. Must not be called during a write.
   * Never rejects.
   */
  async shrink(): Promise<void> {
    if (this.#isInDoubt || this.#toZero.size > 0 || this.#sequence > this.checkpointed) return;
    this.#shrinking ??= this.#truncate()
      .catch(() => {})
      .then(() => {
        this.#shrinking = undefined;
      });
    await this.#shrinking;
  }

  /**
   * Starts overwriting both files with zeros, for a wipe, until the result is disposed of. Each following commit zeroes
   * a part of the inactive file, once a checkpoint has made that file unnecessary. The files then switch, and the other
   * is zeroed too. A crash leaves old commits partly overwritten, as reusing a file does.
   */
  async beginZeroing(): Promise<Disposable> {
    const { files, pageBytes } = this.#options;
    while (this.#shrinking !== undefined) await this.#shrinking;
    const sizes = files.list();
    for (const file of [this.#active, this.#other])
      this.#toZero.set(file, {
        from: pageBytes,
        to: wholePages(Math.max(file.bytes, sizes.get(file.name) ?? 0), this.#options),
      });
    return { [Symbol.dispose]: () => this.#toZero.clear() };
  }

  get filesToZero(): number {
    return this.#toZero.size;
  }

  async #zeroStep(): Promise<void> {
    const { files, checkpointBytes } = this.#options;
    const range = this.#toZero.get(this.#other);
    // @mutation journal-zeroed-before-checkpoint
    if (this.needsCheckpoint) return;
    if (range === undefined) return;
    const bytes = Math.min(range.to - range.from, wholePages(checkpointBytes / 8, this.#options));
    await files.write(this.#other.name, range.from, zeros(bytes));
    range.from += bytes;
    if (range.from === range.to && this.#toZero.get(this.#other) === range) this.#toZero.delete(this.#other);
  }

  async #truncate(): Promise<void> {
    const { files, pageBytes } = this.#options;
    const bytes = IDLE_PAGES * pageBytes;
    // An empty commit keeps the last sequence number, so that recovery notices a database that has reverted to an
    // earlier checkpoint.
    const marker = encodeCommit(this.#sequence, [], this.#options);
    for (const file of [this.#active, this.#other]) {
      if (file.bytes <= bytes) continue;
      // Overwrite the old commits first: one that the truncation cuts in two would look like damage.
      await files.write(file.name, pageBytes, [...marker, ...zeros(bytes - 2 * pageBytes)]);
      file.bytes = bytes;
      await files.truncate(file.name, bytes);
    }
  }

  #nextFile(): JournalFile {
    const { checkpointBytes, pageBytes } = this.#options;
    if (this.#isInDoubt) return this.#active;
    if (this.#active.sequence <= this.checkpointed) this.#active.end = pageBytes;
    const isNextToZero = this.#toZero.has(this.#active) && !this.#toZero.has(this.#other);
    if ((this.#active.end >= checkpointBytes || isNextToZero) && !this.needsCheckpoint) {
      [this.#active, this.#other] = [this.#other, this.#active];
      this.#active.end = pageBytes;
    }
    return this.#active;
  }

  async #grow(file: JournalFile, bytesMin: number): Promise<void> {
    const { files, checkpointBytes } = this.#options;
    const bytes = wholePages(bytesMin + Math.min(file.bytes, checkpointBytes / 8), this.#options);
    await files.write(file.name, file.bytes, zeros(bytes - file.bytes));
    file.bytes = bytes;
  }
}
