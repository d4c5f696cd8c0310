// Checks that no two peer calls have the same name. They share one namespace on the wire, so one would hide the
// other.
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { binaryCalls } from '../../src/process/all-calls.ts';

test('peer calls: every subject and extension is served, and no two declare the same name', async () => {
  const folder = new URL('../../src/', import.meta.url);
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const names: string[] = [];
  for (const file of files.filter((name) => /peer-calls(\W[\w-]+-calls)?\.ts$/.test(name))) {
    const subjects: Record<string, object> = await import(new URL(file, folder).href);
    names.push(...Object.values(subjects).flatMap((calls) => Object.keys(calls)));
  }
  expect(names.sort()).toEqual(Object.keys(binaryCalls.peer).sort());
});
