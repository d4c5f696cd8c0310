// All peer calls share one namespace on the wire, so a name that is declared twice would hide one of the two calls.
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import { expect, test } from 'vitest';
import { binaryCalls } from '../../src/process/all-calls.js';

test('peer calls: every subject and extension is served, and no two declare the same name', async () => {
  const cwd = fileURLToPath(new URL('../../src', import.meta.url));
  const names: string[] = [];
  for (const file of globSync(['protocol/peer-calls/*-calls.ts', 'extensions/*/peer-calls.ts'], {
    cwd,
    absolute: true,
  })) {
    const subjects: Record<string, object> = await import(file);
    names.push(...Object.values(subjects).flatMap((calls) => Object.keys(calls)));
  }
  expect(names.sort()).toEqual(Object.keys(binaryCalls.peer).sort());
});
