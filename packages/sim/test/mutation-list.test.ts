// Finding the planted bugs takes minutes. This notices at once when a change has moved the code of one.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { mutated } from '../src/mutations/load-hook.js';
import { MUTATIONS } from '../src/mutations/mutation-list.js';

test('mutations: each changes the built code in exactly one place', () => {
  for (const mutation of MUTATIONS) {
    const file = new URL(`../../${mutation.file.replace('/', '/dist/')}.js`, import.meta.url);
    const source = readFileSync(file, 'utf8');
    expect(mutated(source, mutation), mutation.name).not.toBe(source);
  }
});
