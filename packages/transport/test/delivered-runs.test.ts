// The runs of consecutive versions in which a tail remembers the records that it has delivered.
import { LIMITS } from '@mendlog/core';
import { expect, test } from 'vitest';
import { hasVersion, runsBelow, type VersionRun, withVersion } from '../src/tail/delivered-runs.ts';

const COUNT = 211;

test.each([1, 2, 37, 100, 210])(
  'delivered runs: hold only what was delivered, within their limit (stride %i)',
  (stride) => {
    const delivered = new Set<number>();
    let runs: readonly VersionRun[] = [];
    for (let i = 1; i < COUNT; i++) {
      const counter = (i * stride) % COUNT;
      delivered.add(counter);
      runs = withVersion(runs, { counter, origin: 'a' }, 0);
      const held = [...Array(COUNT).keys()].filter((one) => hasVersion(runs, { counter: one, origin: 'a' }));
      expect(held).toContain(counter);
      expect(held.filter((one) => !delivered.has(one))).toEqual([]);
      expect(hasVersion(runs, { counter, origin: 'b' })).toBe(false);
      expect(runs.length).toBeLessThanOrEqual(LIMITS.deliveredRunsMax);
      expect(runsBelow(runs, counter).filter(({ to }) => to >= counter)).toEqual([]);
    }
    if (stride === 1 || stride === COUNT - 1) expect(runs).toEqual([{ origin: 'a', from: 1, to: COUNT - 1 }]);
  },
);
