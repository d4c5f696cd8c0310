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

/** A command's function. It takes the declared arguments, the options and a signal, and resolves like a CommandRun. */
type CommandFunction = (...args: never[]) => ReturnType<CommandRun>;

/** Returns an action for commander that loads a command's function only when it is needed, and runs it with `runner`. */
export function lazyAction(
  load: () => Promise<CommandFunction>,
  runner: (command: CommandRun) => Promise<void> = run,
): (...args: unknown[]) => Promise<void> {
  // Commander's last argument is the command itself.
  return (...args) => runner(async (signal) => Reflect.apply(await load(), undefined, args.with(-1, signal)));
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
