/** A module load hook that adds every planted bug to the production code, each behind a switch. */
import type { LoadHookSync } from 'node:module';
import { withBugs } from './apply-mutation.js';
import { MUTATIONS } from './mutation-list.js';

export const load: LoadHookSync = (url, context, nextLoad) => {
  const loaded = nextLoad(url, context);
  return loaded.format === 'module'
    ? { ...loaded, source: withBugs(String(loaded.source), MUTATIONS) }
    : loaded;
};
