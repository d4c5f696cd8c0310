// Finding the planted bugs takes minutes. This notices at once when one does not fit its code.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'acorn';
import { expect, test } from 'vitest';
import { mutated } from '../src/mutations/apply-mutation.js';
import type { Change } from '../src/mutations/mutation.js';
import { MUTATIONS } from '../src/mutations/mutation-list.js';

const modules = ['client', 'core', 'node', 'query', 'storage', 'transport'].flatMap((name) => {
  const dist = join(import.meta.dirname, '../..', name, 'dist');
  return readdirSync(dist, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.js'))
    .map((file) => readFileSync(join(dist, file), 'utf8'))
    .filter((source) => source.includes('@mutation'));
});

test('mutations: each has one anchor, and each anchor a mutation', () => {
  const anchors = modules.flatMap((source) => source.match(/(?<=@mutation )\S+/g));
  expect(anchors.sort()).toEqual(MUTATIONS.map(({ name }) => name).sort());
});

test('mutations: each changes the built code in exactly one place, and leaves it valid', () => {
  for (const mutation of MUTATIONS) {
    const changed = modules
      .map((source) => mutated(source, mutation))
      .filter((source, i) => source !== modules[i]);
    expect(changed.length, mutation.name).toBe(1);
    expect(
      () => parse(changed.join(), { ecmaVersion: 'latest', sourceType: 'module' }),
      mutation.name,
    ).not.toThrow();
  }
});

test('mutations: a mutation changes only the marked statement', () => {
  const around = (code: string) => `if (a) b();\n// @mutation bug\n${code}\nif (a) b();`;
  const plant = (code: string, change: Change) =>
    mutated(around(code), { name: 'bug', breaks: '', invariants: [], change });
  expect(plant('if (a &&\n c) b();', { condition: 'false' })).toBe(around('if (false) b();'));
  expect(plant('const n = f();', { value: '$& - 1' })).toBe(around('const n = f() - 1;'));
  expect(plant('if (a) b();', { find: 'b()', replace: 'c()' })).toBe(around('if (a) c();'));
  expect(plant('b();', { statement: '' })).toBe(around(';'));
  expect(() => plant('b();', { condition: 'false' })).toThrow('does not fit');
});
