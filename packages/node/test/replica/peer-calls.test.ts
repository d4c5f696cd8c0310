import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { peer } from '../../src/protocol/peer-procedures.js';

test('peer calls: every subject is served, and no two subjects declare the same name', async () => {
  const folder = new URL('../../src/protocol/peer-calls/', import.meta.url);
  const names: string[] = [];
  for (const file of readdirSync(folder).filter((name) => name.endsWith('-calls.ts'))) {
    const subjects: Record<string, object> = await import(new URL(file, folder).href);
    names.push(...Object.values(subjects).flatMap((calls) => Object.keys(calls)));
  }
  expect(names.sort()).toEqual(Object.keys(peer).sort());
});
