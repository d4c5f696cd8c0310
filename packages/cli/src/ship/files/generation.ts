/**
 * A generation: the lines that a log received between two rotations, and how far they are shipped. Several files can
 * hold these lines. The main file holds all that have been seen, and is the only one that may grow. A copy holds all of
 * them, or a prefix.
 */
import { basename } from 'node:path';
import { Holes } from './holes.ts';
import type { ListedFile } from './list-files.ts';
import { type FileContext, LogFile } from './log-file.ts';
import { logName } from './partition-names.ts';
import type { Position } from './state-directory.ts';

/** How long a writer may take to finish with a file that was rotated or deleted. */
export const WRITER_IDLE_MS = 5000;
/** How many copies a generation remembers after their files are gone. */
const GONE_COPIES_MAX = 8;

/**
 * The state of a generation:
 *
 *   followed   Its main file exists, or is being searched for.
 *   absent     The main file is gone, but may return to its path.
 *   ended      The main file is gone, and will not return.
 */
type Phase = 'followed' | 'absent' | 'ended';

export class Generation {
  readonly name: string;
  readonly holes: Holes;
  origin: string;
  isOriginGuessed: boolean;
  main: LogFile;
  copies: LogFile[];
  phase: Phase = 'followed';
  acknowledged: number;
  /** The content before this offset is acknowledged or part of a batch. */
  offset: number;
  /** The number of scans that have found no replacement for the main file since it vanished. */
  searches = 0;
  /** What `--once` leaves for the next run: only white space and the punctuation of an array, or a partial record. */
  leftOver: 'padding' | 'record' | undefined;

  constructor(position: Position, context: FileContext) {
    const {
      origin,
      isOriginGuessed = false,
      name,
      acknowledged,
      copies = [],
      holes = [],
      hasEnded: _,
      ...main
    } = position;
    this.name = name ?? logName(basename(origin), origin);
    this.holes = new Holes(holes, acknowledged);
    this.origin = origin;
    this.isOriginGuessed = isOriginGuessed;
    this.main = new LogFile(main, context);
    this.copies = copies.map((copy) => new LogFile(copy, context));
    this.acknowledged = acknowledged;
    this.offset = acknowledged;
  }

  get position(): Position {
    const { origin, name, acknowledged } = this;
    const copies = this.copies.length > 0 ? this.copies.map(({ saved }) => saved) : undefined;
    return {
      origin,
      isOriginGuessed: this.isOriginGuessed || undefined,
      name,
      acknowledged,
      copies,
      holes: this.holes.ranges.length > 0 ? this.holes.ranges : undefined,
      hasEnded: this.phase === 'ended' || undefined,
      ...this.main.saved,
    };
  }

  get files(): LogFile[] {
    return [this.main, ...this.copies];
  }

  get isRotated(): boolean {
    return this.main.path !== this.origin || this.main.isGzip;
  }

  get isSearching(): boolean {
    return this.phase === 'followed' && this.main.isGone;
  }

  get longestCopy(): LogFile | undefined {
    return this.copies.filter(({ isGone }) => !isGone).sort((a, b) => b.size - a.size)[0];
  }

  /** The file to read. */
  get source(): LogFile | undefined {
    return this.phase === 'followed' ? this.main : this.longestCopy;
  }

  get hasUnread(): boolean {
    return this.offset < (this.source?.size ?? 0);
  }

  /** Brings the main file up to date. `listed` is the file that now has its inode. */
  observe(listed: ListedFile | undefined): void {
    const { main } = this;
    main.observe(listed);
    if (!main.isGone) this.searches = 0;
    if (main.status === 'listed' && listed?.isMatch && listed.origin === listed.path) {
      this.isOriginGuessed ||= this.origin !== listed.path;
      this.origin = listed.path;
    }
    if (main.status === 'deleted' && this.acknowledged >= main.size && main.idleMs >= WRITER_IDLE_MS)
      main.end('drained');
    this.prioritize();
  }

  /**
   * Sets the main file's priority for staying open (see OpenFiles): the more that closing it would risk, the higher.
   */
  prioritize(): void {
    const { main } = this;
    const isListed = main.status === 'listed';
    if (main.isDecompressing) main.priority = 4;
    else if (this.hasUnread) main.priority = isListed ? 2 : 3;
    else main.priority = isListed && !this.isRotated ? 1 : 0;
  }

  addCopy(file: LogFile): void {
    const gone = this.copies.filter(({ isGone }) => isGone).slice(-GONE_COPIES_MAX);
    this.copies = [...gone, ...this.copies.filter(({ isGone }) => !isGone), file];
  }

  continueIn(file: LogFile): void {
    this.close();
    this.main = file;
    this.copies = this.copies.filter((copy) => copy !== file);
    this.phase = 'followed';
    this.searches = 0;
    file.refresh();
  }

  giveUp(phase: 'absent' | 'ended'): void {
    this.phase = phase;
    this.main.end('missing');
  }

  /**
   * Moves an acknowledged offset that is beyond the content back to its end, and returns whether it did. A state file
   * from an earlier release can have such an offset, because it counts preallocated zeros as shipped.
   */
  rewind(): boolean {
    const { size, isGzip } = this.main;
    if (this.acknowledged <= size || isGzip) return false;
    [this.acknowledged, this.offset] = [size, size];
    return true;
  }

  close(): void {
    for (const file of this.files) file.close();
  }
}

export function byOrigin(generations: readonly Generation[]): Map<string, Generation[]> {
  return Map.groupBy(generations, ({ origin }) => origin);
}
