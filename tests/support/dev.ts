// Extracts the token and the sample code from the output of `mendlog dev`.
import type { Command } from './command.ts';
import { untilPrinted } from './command.ts';

/** Resolves when the cluster is up. */
export async function shownBy(dev: Command): Promise<{ token: string; program: string; shell: string }> {
  await untilPrinted(dev, 'Press Ctrl-C to stop the nodes.\n');
  const after = (words: string) => dev.stdout.split(`${words}:\n\n`)[1]?.split('\n\n')[0]?.trim() ?? '';
  return { token: after('token'), program: after('notes.mjs'), shell: after('in a shell') };
}
