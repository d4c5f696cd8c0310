// The cache of which partitions match a filter, which saves most queries the extra search for their warnings.
import { expect, test } from 'vitest';
import { Findings } from '../../../../src/extensions/search/diagnosis/findings.ts';

const searched = { key: 'k', window: { fromMs: 10, toMs: 20 }, head: 10_000 };

test.each([
  [true, { window: { fromMs: 0, toMs: 30 }, head: 20_000 }, true],
  [true, { window: { fromMs: 11, toMs: 20 } }, undefined],
  [false, { window: { fromMs: 11, toMs: 20 }, head: 10_001 }, false],
  [false, { window: { fromMs: 0, toMs: 30 } }, undefined],
  [false, { head: 10_100 }, undefined],
])('findings: the finding %s, requested with %o, is %s', (hasMatch, change, expected) => {
  const findings = new Findings({ now: () => 0 });
  findings.set(searched, hasMatch);
  expect(findings.get({ ...searched, ...change })).toBe(expected);
});

test('findings: they are bounded in age and size', () => {
  let nowMs = 0;
  const findings = new Findings({ now: () => nowMs });
  findings.set(searched, true);
  nowMs = 60_001;
  expect(findings.get(searched)).toBeUndefined();
  findings.set(searched, true);
  for (let i = 0; i < 11_000; i++) findings.set({ ...searched, key: String(i) }, true);
  expect(findings.get(searched)).toBeUndefined();
});
