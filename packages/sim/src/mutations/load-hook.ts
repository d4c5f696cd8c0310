/** A module load hook that adds every planted bug to the production code, each behind a switch. */
import { type LoadHookSync, stripTypeScriptTypes } from 'node:module';
import { withBugs } from './apply-mutation.ts';
import { MUTATIONS } from './mutation-list.ts';

export const load: LoadHookSync = (url, context, nextLoad) => {
  const loaded = nextLoad(url, context);
  const source = String(loaded.source);
  return loaded.format === 'module-typescript' && source.includes('// @mutation ')
    ? { format: 'module', source: withBugs(stripTypeScriptTypes(source), MUTATIONS) }
    : loaded;
};
