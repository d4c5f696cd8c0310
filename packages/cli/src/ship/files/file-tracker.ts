/**
 * Tracks which files hold each generation, which is the lines that a log received between two rotations. Each scan
 *
 *   1. finds the known files by their inodes, and checks their content;
 *   2. classifies each other file by its content: as the successor of a generation's main file (such as its gzipped
 *      form), as a copy, or as a new generation;
 *   3. continues reading in a copy if a generation's main file is gone, or reports a possible loss.
 *
 * A rotation can happen in the middle of a scan, so a doubtful case is left to the next scan.
 */
import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { counted } from '../../terminal/format-numbers.ts';
import { warn } from '../../terminal/standard-error.ts';
import { warnRarely } from '../messages.ts';
import { type Candidate, Examiner } from './candidate.ts';
import { byOrigin, Generation } from './generation.ts';
import { isShippedArchive, TIME_SLACK_MS } from './identity-rules.ts';
import { type ListedFile, Listing } from './list-files.ts';
import type { FileContext } from './log-file.ts';
import { type Matches, matchPatterns } from './match-patterns.ts';
import { OpenFiles } from './open-files.ts';
import { logName } from './partition-names.ts';
import { Recognizer } from './recognizer.ts';
import { firstWord, unpacked } from './rotated-names.ts';
import type { Position, ShipState } from './state-directory.ts';
import { Unreadable } from './unreadable.ts';

/** How many generations without a file are remembered. The limit applies separately to `absent` and `ended` ones. */
const REMEMBERED_MAX = 1000;
/** How many scans look for a file with the content of a vanished main file, before the search is given up. */
const SEARCHES_MAX = 6;

export class FileTracker implements Disposable {
  /** All tracked generations. Those of one log are in order, oldest first. */
  generations: Generation[];
  filesMax = 10_000;
  possibleLosses = 0;
  readonly #patterns: readonly string[];
  readonly #sinceMs: number;
  readonly #context: FileContext;
  readonly #examiner: Examiner;
  #hasPostponed = false;

  constructor(patterns: readonly string[], saved: ShipState, signal: AbortSignal) {
    this.#patterns = patterns;
    this.#sinceMs = saved.sinceMs;
    this.#context = { openFiles: new OpenFiles(), unreadable: new Unreadable(), signal };
    this.#examiner = new Examiner(this.#context);
    const current = new Set(patterns.map((pattern) => resolve(pattern)));
    const isNarrowed = saved.patterns.some((pattern) => !current.has(pattern));
    const matches = isNarrowed ? matchPatterns(patterns, this.#context.unreadable).names : undefined;
    const restore = (position: Position, isAbsent: boolean): Generation => {
      const generation = new Generation(position, this.#context);
      const isDropped = matches !== undefined && !matches.has(position.origin) && !matches.has(position.path);
      if (isDropped) for (const copy of generation.copies) copy.end('missing');
      if (isDropped || isAbsent) generation.giveUp(position.hasEnded ? 'ended' : 'absent');
      return generation;
    };
    this.generations = [
      ...saved.absent.map((position) => restore(position, true)),
      ...saved.files.map((position) => restore(position, false)),
    ];
  }

  get followed(): Generation[] {
    return this.generations.filter(({ phase }) => phase === 'followed');
  }

  get state(): ShipState {
    return {
      sinceMs: this.#sinceMs,
      patterns: this.#patterns.map((pattern) => resolve(pattern)),
      files: this.followed.map(({ position }) => position),
      absent: this.generations.filter(({ phase }) => phase !== 'followed').map(({ position }) => position),
    };
  }

  /** Whether all that can be read has been read. */
  get isCaughtUp(): boolean {
    const { paths } = this.#context.unreadable;
    const isDone = ({ isSearching, hasUnread, leftOver, source }: Generation): boolean =>
      !isSearching && (!hasUnread || leftOver !== undefined || paths.has(source?.path ?? ''));
    return !this.#hasPostponed && this.generations.every(isDone);
  }

  /** Whether any lines were reported as possibly lost, or any file as cut off or, in the last scan, as unreadable. */
  get isIncomplete(): boolean {
    const isCutOff = this.generations.some(({ leftOver }) => leftOver === 'record');
    return isCutOff || this.possibleLosses + this.#context.unreadable.paths.size > 0;
  }

  async scan(): Promise<void> {
    const { unreadable, signal } = this.#context;
    unreadable.paths.clear();
    const matches = matchPatterns(this.#patterns, unreadable);
    const known = this.generations.flatMap(({ files, origin, isSearching }) =>
      files
        .filter(({ isGone }) => isSearching || !isGone)
        .map(({ saved: { path, id } }) => ({ path, id, origin })),
    );
    const listing = new Listing(matches, known, unreadable);
    const claimed = this.#observe(listing.files);
    const mayBeSuccessor = this.#successorFilter(listing);
    const unknown = [...listing.files.values()].filter(
      (file) =>
        !claimed.has(file.id) &&
        !(file.isRotation && file.size === 0) &&
        (this.#isWanted(file) || mayBeSuccessor(file)),
    );
    for (const { main } of this.generations) if (main.content === undefined) await main.learnContent();
    const { candidates, failures, postponed } = await this.#examiner.examine(unknown, listing.files.values());
    this.#hasPostponed = postponed.length > 0;
    if (candidates.length > 0) await this.#recognize(candidates, matches, claimed.size);
    if (signal.aborted) return;
    if (failures.size > 0) this.#reportFailures(failures);
    this.#settleSearches();
    await this.#reportFilledHoles();
  }

  [Symbol.dispose](): void {
    for (const generation of this.generations) generation.close();
  }

  /** Updates the known files from a listing, and returns the IDs of those that still belong to their generations. */
  #observe(listed: ReadonlyMap<string, ListedFile>): Set<string> {
    const claimed = new Set<string>();
    const find = (id: string) => (claimed.has(id) ? undefined : listed.get(id));
    // Handle missing files last, so that none takes back an inode that another tracked file has reused since.
    const missing = this.followed.filter(({ main }) => main.status === 'missing');
    const present = this.followed.filter(({ main }) => !main.isGone).reverse();
    const dropped = new Set<Generation>();
    for (const generation of [...present, ...missing]) {
      const { main } = generation;
      const { size, path } = main;
      const file = find(main.saved.id);
      generation.observe(file);
      // Drop the generation of an empty file that now has content, so that it is examined again: it may be a copy.
      const isFilled = main.size > 0 && file?.path === path && file.isMatch;
      if (size === 0 && (main.isGone || isFilled)) dropped.add(generation);
      else if (!main.isGone) claimed.add(main.saved.id);
      if (generation.rewind())
        this.#reportLoss(
          `an earlier release did not read what was written into the reserved space of ${path}`,
        );
    }
    for (const generation of dropped) generation.close();
    this.generations = this.generations.filter((generation) => !dropped.has(generation));
    for (const copy of this.generations.flatMap(({ copies }) => copies)) {
      if (!copy.isGone) copy.observeAsCopy(find(copy.saved.id));
      if (!copy.isGone) claimed.add(copy.saved.id);
    }
    return claimed;
  }

  #isWanted({ isMatch, path, origin, modifiedMs }: ListedFile): boolean {
    return isMatch || (path !== origin && modifiedMs >= this.#sinceMs);
  }

  /**
   * Returns a test for files that would not be shipped otherwise, but that may hold the content of a main file that has
   * left its path, judging by name or inode and by modification time.
   */
  #successorFilter(listing: Listing): (file: ListedFile) => boolean {
    const sinceMs = new Map<string, number>();
    for (const { main } of this.followed.filter(({ main }) => main.status !== 'listed'))
      for (const key of [main.saved.id, firstWord(main.path)])
        sinceMs.set(key, Math.min(sinceMs.get(key) ?? Infinity, main.saved.modifiedMs - TIME_SLACK_MS));
    if (sinceMs.size > 0) listing.addOthers();
    return ({ id, path, modifiedMs }) =>
      modifiedMs >= (sinceMs.get(firstWord(path)) ?? sinceMs.get(id) ?? Infinity);
  }

  async #recognize(candidates: readonly Candidate[], matches: Matches, knownFiles: number): Promise<void> {
    const { unreadable, signal } = this.#context;
    const recognizer = new Recognizer(this.generations);
    const names = new Map(this.generations.map(({ origin, name }) => [origin, name]));
    const left = await recognizer.assignSuccessors(candidates);
    const added: Generation[] = [];
    let count = knownFiles + candidates.length - left.length;
    for (const candidate of left.filter((one) => this.#isWanted(one))) {
      const { path, origin, file } = candidate;
      if (count++ >= this.filesMax) {
        unreadable.paths.add(path);
        warnRarely(
          `more than ${this.filesMax} files match, and the others are not read; use several shippers`,
        );
        continue;
      }
      // A comparison that was interrupted, or whose file has changed, proves nothing.
      const verdict = file.isGone ? 'in doubt' : await recognizer.assignCopy(candidate);
      if (signal.aborted) break;
      this.#hasPostponed ||= verdict === 'in doubt';
      if (verdict !== 'new') continue;
      const name =
        (path === origin ? undefined : names.get(origin)) ??
        logName(matches.names.get(origin) ?? matches.vacant.get(origin) ?? basename(origin), origin);
      const generation = new Generation(
        {
          origin,
          isOriginGuessed: file.isGzip && unpacked(path) === origin,
          name,
          acknowledged: 0,
          ...file.saved,
        },
        this.#context,
      );
      generation.observe(candidate);
      recognizer.add(generation);
      added.push(generation);
    }
    this.generations = this.generations.concat(added.sort(oldestFirst));
  }

  #reportFailures(failures: ReadonlyMap<ListedFile, unknown>): void {
    const logs = byOrigin(this.generations);
    for (const [file, cause] of failures) {
      const log = logs.get(file.origin) ?? [];
      const shipped = log.findIndex((generation) => isShippedArchive(file, generation));
      // An unreadable archive of a shipped generation is no loss, but each generation explains only one such archive.
      if (shipped !== -1) log.splice(shipped, 1);
      else if (this.#isWanted(file)) this.#context.unreadable.report(file.path, cause);
    }
  }

  #settleSearches(): void {
    const gone = new Set<Generation>();
    for (const generation of this.generations.filter(({ isSearching }) => isSearching)) {
      const { main, longestCopy, origin } = generation;
      // Switch to a copy only from the second scan on. The scan that first misses a file may not have listed its
      // successor, which can be longer than a known copy.
      if (++generation.searches > 1 && longestCopy?.size === main.size) generation.continueIn(longestCopy);
      else if (generation.searches >= SEARCHES_MAX) {
        const loss = lossOf(generation);
        if (loss !== undefined) this.#reportLoss(loss);
        generation.giveUp(main.status === 'missing' && !existsSync(origin) ? 'absent' : 'ended');
        if (longestCopy === undefined) gone.add(generation);
      }
    }
    // Of the generations without a file, forget first those that have been gone the longest.
    const counts = { followed: 0, absent: 0, ended: 0 };
    this.generations = [...this.generations.filter((generation) => !gone.has(generation)), ...gone]
      .reverse()
      .filter(({ source, phase }) => source !== undefined || ++counts[phase] <= REMEMBERED_MAX)
      .reverse();
  }

  async #reportFilledHoles(): Promise<void> {
    for (const { main, holes } of this.generations.filter(({ holes }) => holes.ranges.length > 0))
      for (const [from, to] of await holes.takeFilled(main))
        this.#reportLoss(
          `${main.path} was written out of order, so its bytes ${from} to ${to} are not shipped`,
        );
  }

  #reportLoss(reason: string): void {
    this.possibleLosses++;
    warn(`possible loss: ${reason}`);
  }
}

function lossOf({ main, longestCopy, acknowledged, isRotated }: Generation): string | undefined {
  const { path, size, status } = main;
  if (acknowledged >= size && (status === 'drained' || isRotated || size === 0)) return undefined;
  if (longestCopy !== undefined)
    return `${path} was still written to after it was copied to ${longestCopy.path}`;
  const event = status === 'truncated' ? 'truncated or replaced' : 'deleted or moved away';
  return `${path} was ${event}, and no readable copy was found; ${acknowledged} of at least ${counted(size, 'byte')} had been shipped`;
}

/** Orders generations by modification time. Among files with the same time, app.log.2 is older than app.log.1. */
function oldestFirst({ main: a }: Generation, { main: b }: Generation): number {
  return a.saved.modifiedMs - b.saved.modifiedMs || (a.path < b.path ? 1 : -1);
}
