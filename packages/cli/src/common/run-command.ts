/** Runs a command, handles signals, prints any error as one line, and sets the exit status. */
import { type MendlogError, toMendlogError } from '@mendlog/core';
import { safeText } from '../terminal/terminal-text.ts';
import { Interrupted, outputFailure, untilSignal } from './signals.ts';

/** Resolves to the exit status, or to nothing for 0. */
export type CommandRun = (signal: AbortSignal) => Promise<number> | Promise<void>;

export interface Ending {
  /** Returns the exit status for an error. Defaults to 1. */
  readonly statusOf?: (error: MendlogError) => number;
  /** Exit status after a broken stdout pipe. Defaults to 141 (SIGPIPE). */
  readonly unreadStatus?: number;
}

export async function run(command: CommandRun, { statusOf, unreadStatus }: Ending = {}): Promise<void> {
  const signal = untilSignal();
  try {
    process.exitCode = (await command(signal)) ?? 0;
    const { errored } = process.stdout;
    if (errored) throw outputFailure('standard output', errored);
  } catch (thrown) {
    // Attribute any failure after a signal to that signal.
    const cause = signal.aborted ? signal.reason : thrown;
    if (cause instanceof Interrupted) {
      process.exitCode = (cause.isUnread ? unreadStatus : undefined) ?? cause.exitStatus;
      return;
    }
    const error = toMendlogError(cause);
    process.stderr.write(`mendlog: ${safeText(error.message)}\n`);
    process.exitCode = statusOf?.(error) ?? 1;
  }
}
