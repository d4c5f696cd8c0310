/**
 * Decides which files to follow. Each scan
 *
 *   1. finds the followed files by their inodes, and checks their content;
 *   2. moves the position of a truncated or vanished file to its copy, or reports a possible loss;
 *   3. follows the remaining matches and rotations from their start, unless they are copies of a followed file.
 *
 * A rotation can happen in the middle of a scan, so a doubtful case is left to the next one.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { counted } from '../../terminal/format-numbers.js';
import { warn, warnRarely } from '../messages.js';
import { Candidate } from './candidate.js';
import { FollowedFile } from './followed-file.js';
import { type ListedFile, listFiles, matchingPaths, stampOf } from './list-files.js';
import { OpenFiles } from './open-files.js';
import { COMPRESSED, familyOf } from './rotated-names.js';
import type { Position, ShipState } from './state-directory.js';

const ABSENT_MAX = 1000;
/** Scans that look for a copy before its original is given up. */
const SEARCHES_MAX = 6;

export class FileTracker implements Disposable {
  /** The generations of a log are in order, oldest first. */
  files: FollowedFile[];
  filesMax = 10_000;
  possibleLosses = 0;
  /** Files that the last scan should have followed, but could not. */
  skipped = 0;
  readonly #patterns: readonly string[];
  readonly #sinceMs: number;
  readonly #signal: AbortSignal;
  readonly #openFiles = new OpenFiles();
  #absent: Position[];
  /** Kept from scan to scan, so that a file is decompressed only once. */
  #candidates = new Map<string, Candidate>();

  constructor(patterns: readonly string[], saved: ShipState, signal: AbortSignal) {
    this.#patterns = patterns;
    this.#sinceMs = saved.sinceMs;
    this.#signal = signal;
    const matches = matchingPaths(patterns);
    const current = new Set(patterns.map((pattern) => resolve(pattern)));
    const isNarrowed = saved.patterns.some((pattern) => !current.has(pattern));
    const isWanted = ({ path, origin }: Position): boolean =>
      !isNarrowed || matches.has(origin) || matches.has(path);
    this.files = saved.files.filter(isWanted).map((position) => new FollowedFile(position, this.#openFiles));
    this.#absent = [...saved.absent, ...saved.files.filter((position) => !isWanted(position))].slice(
      -ABSENT_MAX,
    );
  }

  get state(): ShipState {
    return {
      sinceMs: this.#sinceMs,
      patterns: this.#patterns.map((pattern) => resolve(pattern)),
      files: this.files.map(({ position }) => position),
      absent: this.#absent,
    };
  }

  async scan(): Promise<void> {
    const listed = listFiles(
      matchingPaths(this.#patterns),
      this.state.files,
      this.files.some(({ status }) => status !== 'listed'),
    );
    // The newest first: a missing file must not take back an inode that has been reused since.
    for (const file of this.files.toReversed()) {
      file.observe(listed.get(file.position.id));
      if (!file.needsCopy) listed.delete(file.position.id);
    }
    const candidates = this.#candidatesAmong([...listed.values()]);
    for (const file of this.files) if (file.status !== 'listed') await this.#findCopy(file, candidates);
    await this.#followNew([...candidates].filter(({ file }) => this.#isWanted(file)));
  }

  [Symbol.dispose](): void {
    for (const file of this.files) file.close();
  }

  #isWanted({ isMatch, isRotation, modifiedMs }: ListedFile): boolean {
    return isMatch || (isRotation && modifiedMs >= this.#sinceMs);
  }

  #candidatesAmong(files: readonly ListedFile[]): Set<Candidate> {
    const before = this.#candidates;
    this.#candidates = new Map();
    for (const file of files.toSorted(oldestFirst)) {
      const isBeingCompressed =
        COMPRESSED.test(file.path) &&
        file.path.replace(COMPRESSED, '') !== file.origin &&
        existsSync(file.path.replace(COMPRESSED, ''));
      if (isBeingCompressed || (file.isRotation && file.size === 0)) continue;
      const candidate = before.get(stampOf(file)) ?? new Candidate(file, this.#signal);
      candidate.file = file;
      this.#candidates.set(stampOf(file), candidate);
    }
    return new Set(this.#candidates.values());
  }

  async #findCopy(file: FollowedFile, candidates: Set<Candidate>): Promise<void> {
    const { position, needsCopy } = file;
    if (file.size === 0) {
      if (needsCopy) this.files = this.files.filter((other) => other !== file);
      return;
    }
    // An open file may still be written to. It is left only for a replacement, as an editor or rsync creates one.
    const eligible = [...candidates].filter(
      (one) => needsCopy || (!file.isRotated && one.file.path === position.path),
    );
    const whole = await firstOf(eligible, (one) => one.continues(position));
    const copy =
      whole ??
      (needsCopy && file.searches >= staleScans(file)
        ? await firstOf(
            eligible,
            async (one) => this.#isWanted(one.file) && (await one.isEarlyCopyOf(position)),
          )
        : undefined);
    const moved = await copy?.positionAt(position.acknowledged);
    if (this.#signal.aborted) return;
    if (copy !== undefined && moved !== undefined) {
      if (whole === undefined && file.status !== 'drained')
        this.#reportLoss(`${position.path} was still written to after it was copied to ${moved.path}`);
      candidates.delete(copy);
      file.continueIn(moved);
    } else if (needsCopy && ++file.searches >= SEARCHES_MAX) this.#giveUp(file);
  }

  #giveUp(file: FollowedFile): void {
    const { position, status, size, isRotated } = file;
    this.files = this.files.filter((other) => other !== file);
    if (status === 'missing' && !existsSync(position.origin))
      this.#absent = [...this.#absent, position].slice(-ABSENT_MAX);
    const unshipped = size - position.acknowledged;
    if (unshipped === 0 && (status === 'drained' || isRotated)) return;
    const event = status === 'truncated' ? 'truncated or replaced' : 'deleted or moved away';
    this.#reportLoss(
      `${position.path} was ${event}, and no readable copy was found; ${position.acknowledged} of at least ${counted(size, 'byte')} had been shipped`,
    );
  }

  #reportLoss(reason: string): void {
    this.possibleLosses++;
    warn(`possible loss: ${reason}`);
  }

  async #followNew(candidates: readonly Candidate[]): Promise<void> {
    this.skipped = 0;
    // Live logs come first, so that their copies are recognized.
    for (const candidate of candidates.toSorted(
      (a, b) => Number(a.file.isRotation) - Number(b.file.isRotation),
    )) {
      const { origin, isRotation } = candidate.file;
      if (isRotation && (await this.#mayBeCopy(candidate))) continue;
      const position = await this.#firstPosition(candidate);
      const file = position && new FollowedFile(position, this.#openFiles);
      if (!file?.refresh()) {
        file?.close();
        this.skipped++;
        continue;
      }
      const live = isRotation
        ? this.files.findIndex((other) => other.status === 'listed' && other.position.path === origin)
        : -1;
      this.files.splice(live === -1 ? this.files.length : live, 0, file);
    }
  }

  async #firstPosition(candidate: Candidate): Promise<Position | undefined> {
    if (this.files.length >= this.filesMax) {
      warnRarely(`more than ${this.filesMax} files match, and the others are not read; use several shippers`);
      return undefined;
    }
    const returned = await firstOf(
      this.#absent.filter(({ origin }) => origin === candidate.file.origin),
      (position) => candidate.continues(position),
    );
    if (this.#signal.aborted) return undefined;
    this.#absent = this.#absent.filter((position) => position !== returned);
    return await candidate.positionAt(returned?.acknowledged ?? 0);
  }

  /** A copy exists before its original is truncated or deleted, and has to wait for that position. */
  async #mayBeCopy(candidate: Candidate): Promise<boolean> {
    const contents = await candidate.contents();
    if (contents === undefined) return false;
    const family = familyOf(candidate.file.path);
    return this.files.some((file) => {
      if (familyOf(file.position.origin) !== family) return false;
      if (file.needsCopy) return file.searches <= staleScans(file);
      const { path, origin } = file.position;
      const mayBeOriginal =
        file.status === 'detached' ||
        (file.isRotated ? !existsSync(path) : origin === candidate.file.origin || contents.isGzip);
      // The refresh comes last: a truncation before the comparison would make a copy look new.
      return mayBeOriginal && (file.startsWith(contents.content) || !file.refresh());
    });
  }
}

/** The scan that notices a truncation may have listed the copy before it was complete. */
function staleScans({ status, isRotated }: FollowedFile): number {
  return status === 'truncated' && !isRotated ? 1 : 0;
}

/** Among files with the same time, app.log.2 is older than app.log.1. */
function oldestFirst(a: ListedFile, b: ListedFile): number {
  return a.modifiedMs - b.modifiedMs || (a.path < b.path ? 1 : -1);
}

async function firstOf<Item>(
  items: readonly Item[],
  accepts: (item: Item) => Promise<boolean>,
): Promise<Item | undefined> {
  for (const item of items) if (await accepts(item)) return item;
  return undefined;
}
