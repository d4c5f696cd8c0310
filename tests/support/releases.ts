// Loads an earlier release, from a bundle that scripts/bundle-release.mjs has made of its commit.
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import type { createClient } from '@mendlog/client';
import type { createNode } from '@mendlog/node';
import { afterAll } from 'vitest';
import type { LmdbStore } from '../../packages/storage/src/index.js';
import { temporaryFolder } from './temporary-folder.js';

export interface Release {
  readonly createClient: typeof createClient;
  readonly createNode: typeof createNode;
}

/** Call at the top of a test file. The bundles before 4378b67 do not export their store. */
export async function loadRelease(commit: string): Promise<Release & { LmdbStore: typeof LmdbStore }> {
  const folder = temporaryFolder();
  afterAll(() => folder[Symbol.dispose]());
  symlinkSync(
    resolve(import.meta.dirname, '../../packages/node/node_modules'),
    join(folder.path, 'node_modules'),
  );
  const name = `released-${commit}.mjs`;
  writeFileSync(
    join(folder.path, name),
    gunzipSync(readFileSync(resolve(import.meta.dirname, `../fixtures/${name}.gz`))),
  );
  return await import(pathToFileURL(join(folder.path, name)).href);
}
