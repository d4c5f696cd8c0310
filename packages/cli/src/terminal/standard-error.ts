/** Prints messages on stderr, so that they stay out of a command's output. */
import { safeText } from './terminal-text.ts';

/** Prints a line unchanged. */
export function say(message: string): void {
  process.stderr.write(`${message}\n`);
}

/** Prints a warning. Control characters are escaped, because it may quote a file name or stored text. */
export function warn(message: string): void {
  say(safeText(message));
}
