/** A module load hook that applies one mutation. */

import type { InitializeHook, LoadHook } from 'node:module';
import { mutated } from './apply-mutation.js';
import type { Mutation } from './mutation.js';

let mutation: Mutation | undefined;

export const initialize: InitializeHook<Mutation> = (given) => {
  mutation = given;
};

export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(url, context);
  if (mutation === undefined || loaded.format !== 'module') return loaded;
  return { ...loaded, source: mutated(String(loaded.source), mutation) };
};
