// The descent of the catalog's digest tree, against a comparison of all entries.

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CATALOG_LEVELS, CatalogDigests } from '../../src/cluster/catalog/catalog-digests.ts';
import { oracleKernel } from '../support/oracle-kernel.ts';

const KEY = new Uint8Array(32);

function digestsOf(texts: ReadonlyMap<string, string>): CatalogDigests {
  const digests = new CatalogDigests(oracleKernel, KEY);
  for (const [name, text] of texts) digests.set(name, `${name} ${text}`);
  return digests;
}

function descend(here: CatalogDigests, there: CatalogDigests) {
  const found = { fetched: [] as string[], lacking: [] as (string | undefined)[], hashes: 0 };
  const due = [0];
  for (let level = 0; level < CATALOG_LEVELS; level++)
    for (const index of due.splice(0)) {
      const { row, listed } = here.describe(index);
      const { differing, unlisted, lacking } = there.compare(row);
      due.push(...differing);
      found.fetched.push(...unlisted);
      found.lacking.push(...lacking.map((hash) => listed.get(hash)));
      found.hashes += row.hashes.length;
    }
  expect(due).toEqual([]);
  return found;
}

const namesOnlyIn = (a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>) =>
  [...a.keys()].filter((name) => a.get(name) !== b.get(name)).sort();

test('catalog digests: a descent finds exactly the entries that differ (random catalogs)', () => {
  const catalog = fc
    .array(fc.tuple(fc.nat(150).map(String), fc.constantFrom('old', 'new')), { maxLength: 150, size: 'max' })
    .map((entries) => new Map(entries));
  const property = fc.property(catalog, catalog, (here, there) => {
    const { fetched, lacking } = descend(digestsOf(here), digestsOf(there));
    expect(fetched.sort()).toEqual(namesOnlyIn(there, here));
    expect(lacking.sort()).toEqual(namesOnlyIn(here, there));
  });
  fc.assert(property, { numRuns: 10 });
});

test('catalog digests: one difference among 1,000 entries costs a few rows, and a removal leaves no trace', () => {
  const texts = new Map(Array.from({ length: 1000 }, (_, i) => [`p${i}`, 'old']));
  const [here, there] = [digestsOf(texts), digestsOf(texts)];
  there.set('p7', 'p7 new');
  const { hashes, ...found } = descend(here, there);
  expect(found).toEqual({ fetched: ['p7'], lacking: ['p7'] });
  expect(hashes).toBeLessThanOrEqual(64);
  expect(descend(digestsOf(new Map()), there).fetched).toHaveLength(1000);
  for (const name of texts.keys()) there.set(name, undefined);
  expect(there.root).toEqual(new Uint8Array(24));
});
