/**
 * Exposes process signals, and a broken stdout pipe (`mendlog ... | head -1`), as an AbortSignal. Repeats are
 * ignored: under npm, Ctrl-C arrives more than once.
 */
import { codeOf, MendlogError, messageOf } from '@mendlog/core';

const NUMBERS = { SIGHUP: 1, SIGINT: 2, SIGPIPE: 13, SIGTERM: 15, SIGBREAK: 21 } as const;

const PARENT_POLL_MS = 200;

export class Interrupted extends Error {
  readonly signal: keyof typeof NUMBERS;
  /** The conventional exit status: 128 plus the signal number. */
  readonly exitStatus: number;
  /** Whether the reader closed stdout (SIGPIPE). */
  readonly isUnread: boolean;

  constructor(signal: keyof typeof NUMBERS) {
    super(`interrupted by ${signal}`);
    this.signal = signal;
    this.exitStatus = 128 + NUMBERS[signal];
    this.isUnread = signal === 'SIGPIPE';
  }
}

/** Returns a signal that aborts with an Interrupted error when the process is asked to terminate. */
export function untilSignal(): AbortSignal {
  const controller = new AbortController();
  // SIGBREAK is Ctrl-Break on Windows, which service managers also send.
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM', 'SIGBREAK'] as const) {
    process.on(signal, () => controller.abort(new Interrupted(signal)));
  }
  whenNpxEnds(() => controller.abort(new Interrupted('SIGTERM')));
  process.stdout.on('error', (cause) => {
    // Only a broken pipe stops the command. Other errors are reported when it ends.
    const failure = outputFailure('standard output', cause);
    if (failure instanceof Interrupted) controller.abort(failure);
  });
  return controller.signal;
}

/**
 * Under npx, calls `onEnd` when the parent process exits. npx passes SIGTERM to the shell that runs the command, which
 * exits without passing it on.
 */
function whenNpxEnds(onEnd: () => void): void {
  const { npm_command: command, npm_lifecycle_script: script = '' } = process.env;
  if (command !== 'exec' || !/^['"]?mendlog['"]?$/.test(script)) return;
  const parent = process.ppid;
  setInterval(() => process.ppid !== parent && onEnd(), PARENT_POLL_MS).unref();
}

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EDQUOT: 'the disk is full',
  ENOENT: 'no such directory',
  ENOSPC: 'the disk is full',
};

/** Returns the error for a failed write of a command's output. */
export function outputFailure(what: string, cause: unknown): Error {
  const code = codeOf(cause);
  if (code === 'EPIPE') return new Interrupted('SIGPIPE');
  const reason = REASONS[String(code)] ?? messageOf(cause);
  return new MendlogError('BAD_CONFIG', `cannot write ${what}: ${reason}`, { cause });
}

/** Settles like `work`, or rejects with the signal's reason if the signal aborts first. */
export async function unlessAborted<Result>(signal: AbortSignal, work: Promise<Result>): Promise<Result> {
  const over = new AbortController();
  const aborted = new Promise<never>((_, reject) => {
    if (signal.aborted) reject(signal.reason);
    signal.addEventListener('abort', () => reject(signal.reason), { signal: over.signal });
  });
  try {
    return await Promise.race([work, aborted]);
  } finally {
    over.abort();
  }
}

/** Resolves when the signal aborts or, with `withStdin`, when stdin closes. */
export async function untilStopped(signal: AbortSignal, options: { withStdin: boolean }): Promise<void> {
  if (signal.aborted) return;
  await new Promise<void>((resolve) => {
    signal.addEventListener('abort', () => resolve(), { once: true });
    if (!options.withStdin) return;
    process.stdin.on('end', resolve);
    process.stdin.on('error', resolve);
    process.stdin.resume();
  });
  process.stdin.destroy();
}
