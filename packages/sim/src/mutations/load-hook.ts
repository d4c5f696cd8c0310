/** A module load hook that adds every planted bug to the production code, each behind a switch. */
import type { LoadHook } from 'node:module';
import { withBugs } from './apply-mutation.js';
import { MUTATIONS } from './mutation-list.js';

export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(url, context);
  return loaded.format === 'module'
    ? { ...loaded, source: withBugs(String(loaded.source), MUTATIONS) }
    : loaded;
};
