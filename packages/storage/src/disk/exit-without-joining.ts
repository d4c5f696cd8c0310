/** Ends the process without waiting for its thread pool, which `process.exit()` does wait for. */
import { koffi } from './koffi.ts';

/** Runs the `exit` listeners first, and exits with `process.exitCode`. On Windows, it is a plain exit. */
export function exitWithoutJoining(): never {
  if (process.platform !== 'win32') process.on('exit', koffi.load(null).func('void _exit(int status)'));
  process.exit(process.exitCode ?? 0);
}
