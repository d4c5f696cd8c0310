import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';

/** The directory in which this user's programs keep their state. Throws if the user has no home directory. */
export function stateHome(): string {
  if (process.env.XDG_STATE_HOME) return process.env.XDG_STATE_HOME;
  if (!isAbsolute(homedir())) throw new Error('there is no home directory');
  return join(homedir(), '.local', 'state');
}
