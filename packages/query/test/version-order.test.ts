// Sorts, minimums, maximums and comparisons put versions in the order of compareVersions().
import { compareVersions, formatVersion, originFromBits, packItems } from '@mendlog/core';
import { ALL_TIME } from '@mendlog/query';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import { SEED } from '@mendlog/test-support/seed';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { columnsOf, onColumns, onRows, searchesOf } from './column-search.ts';

const version = fc.record({
  counter: fc.oneof(fc.integer({ min: 1, max: 12 }), fc.integer({ min: 1, max: 3000 }), fc.maxSafeNat()),
  origin: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }).map(originFromBits),
});
const versions = fc.uniqueArray(version, { minLength: 2, maxLength: 30, selector: formatVersion });

test.for(MATCHERS)('versions: are in version order ($kind)', async ({ matcher }) => {
  await fc.assert(
    fc.property(versions, version, (versions, other) => {
      const frames = packItems(
        'p',
        versions.map((version) => frameOf(`{"cause":"${formatVersion(version)}"}`, { version })),
      );
      const expectRows = (query: string, rows: unknown[]) => {
        const goal = { kind: 'aggregate', window: ALL_TIME } as const;
        const start = searchesOf(matcher, { partition: 'p', query, goal, detection: { name: 'p' } });
        expect(onRows(start(goal), frames), query).toMatchObject({ rows });
        expect(onColumns(start(goal), columnsOf(matcher, frames)).answer, query).toMatchObject({ rows });
      };
      const sorted = versions.toSorted(compareVersions).map(formatVersion);
      const [bound = other] = versions;
      for (const field of ['_version', 'cause']) {
        const rows = sorted.map((text) => ({ [field]: text }));
        expectRows(`* | sort by (${field})`, rows);
        expectRows(`* | sort by (${field} desc) limit 2`, rows.toReversed().slice(0, 2));
        expectRows(`* | stats by (${field}) count()`, rows);
        expectRows(`* | stats min(${field}) a, max(${field}) b`, [{ a: sorted[0], b: sorted.at(-1) }]);
        for (const edge of [bound, other])
          expectRows(`${field}:>${formatVersion(edge)} | stats count() n`, [
            { n: versions.filter((one) => compareVersions(one, edge) > 0).length },
          ]);
      }
      expectRows(`_version:[2 TO ${bound.counter}] | stats count() n`, [
        { n: versions.filter(({ counter }) => counter >= 2 && counter <= bound.counter).length },
      ]);
    }),
    { seed: SEED, numRuns: 50 },
  );
});
