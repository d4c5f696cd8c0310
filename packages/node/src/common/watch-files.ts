/** Notices changes of files that are replaced while a server runs, such as certificates. */
import { unwatchFile, watchFile } from 'node:fs';

const POLL_MS = 5000;

/** Calls `onChange` within a few seconds of each change. Returns a function that stops watching. */
export function watchFiles(paths: readonly (string | undefined)[], onChange: () => void): () => void {
  const given = paths.filter((path) => path !== undefined);
  for (const path of given) watchFile(path, { interval: POLL_MS, persistent: false }, onChange);
  return () => {
    for (const path of given) unwatchFile(path, onChange);
  };
}
