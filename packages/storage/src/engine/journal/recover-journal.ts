/** Reads the journal when the engine opens, and decides whether acknowledged commits are missing. */

import type { Files } from '../ports/files.ts';
import {
  type JournalCommit,
  type JournalLayout,
  journalTitle,
  type ScannedFile,
  scanJournal,
} from './journal-format.ts';

export const JOURNAL_FILES = ['journal-0', 'journal-1'] as const;

export interface JournalFile {
  readonly name: string;
  /** The file's size. All of it is allocated. */
  bytes: number;
  /** The end offset and the sequence number of the file's last commit that may still be needed. */
  end: number;
  sequence: number;
}

export interface RecoveredJournal {
  /** Both journal files. The one with the latest commit comes first. */
  readonly files: readonly JournalFile[];
  readonly commits: readonly JournalCommit[];
  readonly sequence: number;
  readonly hasLoss: boolean;
  /** Whether a commit is missing although a later one exists. */
  readonly hasGap: boolean;
}

/** Commits that are missing from the journal, although no crash can explain it. */
export interface JournalGap {
  /** The journal is intact, but the database or the journal itself is from an earlier time. */
  readonly isOutdated: boolean;
  /** The intact commits before the first missing one. */
  readonly before: readonly JournalCommit[];
  /** The intact commits after the last missing one. Empty if the end of the journal may be missing. */
  readonly after: readonly JournalCommit[];
}

interface RecoveryOptions extends JournalLayout {
  /** The sequence number of the last commit that the database includes. */
  readonly checkpointed: number;
  /**
   * Whether the node has peers. An invalid last commit is either a torn write, or was acknowledged and is now corrupt.
   * With peers to recover from, it is treated as a loss.
   */
  readonly hasPeers: boolean;
  /** The sequence number of the last commit before a clean shutdown, if known. */
  readonly closedSequence?: number | undefined;
  /**
   * Called if acknowledged commits may be lost. It runs before the journal is repaired, so after a crash the loss is
   * detected again. `gap` is undefined if a torn write could explain the damage.
   */
  readonly onLoss: (what: string, gap: JournalGap | undefined) => void;
}

export function createJournal(files: Files, layout: JournalLayout): void {
  for (const name of JOURNAL_FILES)
    files.writeSync(name, 0, Buffer.concat([journalTitle(layout)], 2 * layout.pageBytes));
}

/** Reads the commits after a checkpoint, in order, without changing the files. */
export function readJournal(
  files: Files,
  checkpointed: number,
  layout: JournalLayout,
): { scans: (ScannedFile & Pick<JournalFile, 'name' | 'bytes'>)[]; commits: JournalCommit[] } {
  const sizes = files.list();
  const scans = JOURNAL_FILES.map((name) => {
    const bytes = sizes.get(name) ?? 0;
    return { name, bytes, ...scanJournal(files.read(name, 0, bytes), checkpointed, layout) };
  });
  return { scans, commits: scans.flatMap((scan) => scan.commits).sort(bySequence) };
}

/** Whether the journal has all the commands since this checkpoint. */
export function continuesFrom(files: Files, checkpointed: number, layout: JournalLayout): boolean {
  const { scans, commits } = readJournal(files, checkpointed, layout);
  return scans.every(({ isWhole }) => isWhole) && !isAnyMissing(commits, checkpointed);
}

function isAnyMissing(commits: readonly JournalCommit[], checkpointed: number): boolean {
  const last = commits.at(-1)?.sequence ?? checkpointed;
  return last - checkpointed > commits.filter(({ commands }) => commands.length > 0).length;
}

export function recoverJournal(files: Files, options: RecoveryOptions): RecoveredJournal {
  const { checkpointed, pageBytes } = options;
  const { scans, commits } = readJournal(files, checkpointed, options);
  const last = commits.at(-1)?.sequence ?? checkpointed;
  const begun = scans
    .flatMap(({ broken }) => broken)
    .flatMap((stamps) => stamps.filter((sequence) => sequence === last + 1 || stamps[0] === stamps[1]))
    .reduce((a, b) => Math.max(a, b), last);
  // @mutation journal-gap-unnoticed
  const hasGap = isAnyMissing(commits, checkpointed);
  const isWhole = scans.every((scan) => scan.isWhole);
  const isCutShort = !isWhole || begun - last > 1 || (options.closedSequence ?? 0) > last;
  const hasLoss = hasGap || isCutShort || (begun > last && options.hasPeers);
  if (hasLoss) {
    const intact = commits.filter(({ commands }) => commands.length > 0);
    const before = intact.filter(({ sequence }, i) => sequence === checkpointed + 1 + i);
    const isEndIntact = !isCutShort && begun === last;
    const after = intact.filter(
      ({ sequence }, i) => isEndIntact && sequence === last - (intact.length - 1 - i),
    );
    const isOutdated = isWhole && before.length === 0 && scans.every(({ broken }) => broken.length === 0);
    options.onLoss(
      `the journal is damaged or missing${isOutdated ? ', or data.mdb is outdated' : ''}: some of the last records may be lost`,
      hasGap || isCutShort ? { isOutdated, before, after } : undefined,
    );
  }

  const found = scans.map(({ name, bytes, bytesMin, isWhole, commits: own }): JournalFile => {
    if (bytes < bytesMin) files.writeSync(name, bytes, new Uint8Array(bytesMin - bytes));
    // Rewriting the title also flushes any commit that a killed process had written but not flushed.
    // @mutation replayed-commit-not-flushed
    if (!isWhole || own.length > 0) files.writeSync(name, 0, journalTitle(options));
    const { end = pageBytes, sequence = 0 } = own.at(-1) ?? {};
    return { name, bytes: Math.max(bytes - (bytes % pageBytes), bytesMin), end, sequence };
  });
  return {
    files: found.sort((a, b) => bySequence(b, a) || b.bytes - a.bytes),
    commits,
    hasLoss,
    hasGap,
    sequence: hasLoss ? begun : last,
  };
}

function bySequence(a: { sequence: number }, b: { sequence: number }): number {
  return a.sequence - b.sequence;
}
