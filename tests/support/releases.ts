// Loads an earlier release, from a bundle that scripts/bundle-release.mjs has made of its commit.
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import type { createClient } from '@mendlog/client';
import type { createGateway, createNode } from '@mendlog/node';
import { afterAll } from 'vitest';
import type { LmdbStore } from '../../packages/storage/src/index.ts';
import { temporaryFolder } from './temporary-folder.ts';

export interface Release {
  readonly createClient: typeof createClient;
  readonly createNode: typeof createNode;
}

interface Bundle extends Release {
  /** Missing before 4378b67. */
  readonly LmdbStore: typeof LmdbStore;
  /** Missing before d24c9eb. */
  readonly createGateway: typeof createGateway;
}

/** The release whose nodes, gateways and clients work with this build. */
export const PREVIOUS_RELEASE = 'ff76e69';

/** Call at the top of a test file. */
export async function loadRelease(commit: string): Promise<Bundle> {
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
