// The fingerprints that a store updates with each commit equal those of a store that received the same records by
// another sequence of writes.

import { counters, frameOf, groupOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { openStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

test.each([1, 249, 250, 63_999, 64_000, 70_000])(
  'fingerprints: overwrites and the progress of a trim make no difference (trim=%d)',
  async (trimmedTo) => {
    using a = temporaryFolder();
    using b = temporaryFolder();
    const [stepwise, direct] = [openStore(a.path), openStore(b.path)];
    const old = counters(1, 5000).map((i) => frameOf(i * 15, 'old', { key: `k${i}` }));
    const fresh = counters(1, 50).map((i) => frameOf(2 ** 33 + i, 'new', { key: `k${i * 100}` }));
    await direct.trim('p', trimmedTo);
    await direct.apply([groupOf('p', [...old, ...fresh])], []);
    const expected = direct.changeTracking.fingerprints.current('p');

    await stepwise.apply([groupOf('p', old)], []);
    const first = stepwise.changeTracking.fingerprints.current('p') ?? 0;
    await stepwise.apply([groupOf('p', fresh.slice(0, 25))], []);
    await stepwise.trim('p', trimmedTo);
    expect(stepwise.changeTracking.fingerprints.current('p')).not.toBe(expected);
    await stepwise.apply([groupOf('p', fresh.slice(25))], []);
    // A store has no fingerprint while it removes trimmed records.
    expect([expected, undefined]).toContain(stepwise.changeTracking.fingerprints.current('p'));
    await stepwise.cleaned();
    expect(stepwise.changeTracking.fingerprints.current('p')).toBe(expected);
    expect(
      [stepwise, direct].map(({ changeTracking: { fingerprints } }) => fingerprints.unknown([first]).size),
    ).toEqual([0, 1]);
    await Promise.all([stepwise.close(), direct.close()]);
  },
);
