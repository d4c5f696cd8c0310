// A quick check that every planted bug (mutation) still matches the code that it changes. The tests that find the
// bugs take minutes.
import { readdirSync, readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { parse } from 'acorn';
import { expect, test } from 'vitest';
import { withBugs } from '../src/mutations/apply-mutation.ts';
import type { Change } from '../src/mutations/mutation.ts';
import { MUTATIONS } from '../src/mutations/mutation-list.ts';
import { SCRIPTS } from '../src/scripts/script-list.ts';

const modules = ['client', 'core', 'engine', 'node', 'query', 'storage', 'transport'].flatMap((name) => {
  const src = join(import.meta.dirname, '../..', name, 'src');
  return readdirSync(src, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(join(src, file), 'utf8'))
    .filter((source) => source.includes('@mutation'))
    .map((source) => stripTypeScriptTypes(source));
});

test('mutations: each has one anchor, and each anchor a mutation', () => {
  const anchors = modules.flatMap((source) => source.match(/(?<=@mutation )\S+/g));
  expect(anchors.sort()).toEqual(MUTATIONS.map(({ name }) => name).sort());
});

test('mutations: each script stages a bug, which shows that it can fail', () => {
  const staged = new Set(MUTATIONS.flatMap(({ script }) => script ?? []));
  expect([...staged].sort()).toEqual(Object.keys(SCRIPTS).sort());
});

test('mutations: each fits the code, and leaves it valid', () => {
  for (const source of modules)
    parse(withBugs(source, MUTATIONS), { ecmaVersion: 'latest', sourceType: 'module' });
});

test.each<[string, Change, number]>([
  ['if (n > 0 &&\n n < 9) n += 10;', { condition: 'false' }, 1],
  ['const m = n + 10; n = m;', { value: '$& - 1' }, 10],
  ['if (n > 0) n += 10;', { find: '10', replace: '20' }, 21],
  ['n += 10;', { statement: '' }, 1],
  ['n += 10;', { statement: 'n *= 3; $&' }, 13],
])('mutations: a bug in %j takes effect only while it is planted', (code, change, planted) => {
  const source = withBugs(`let n = 1;\n// @mutation bug\n${code}\nn;`, [{ name: 'bug', change }]);
  expect(runInNewContext(source, { plantedBug: 'bug' })).toBe(planted);
  expect(runInNewContext(source, { plantedBug: 'another' })).toBe(11);
});

test('mutations: a change that does not fit its code is an error', () => {
  const bugs = [{ name: 'bug', change: { condition: 'false' } }];
  expect(() => withBugs('// @mutation bug\nb();', bugs)).toThrow('does not fit');
});
