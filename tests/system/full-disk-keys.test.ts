// Keys on a disk that is really full. A checkpoint copies a page for each key that is written or trimmed.

import { statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf } from '@mendlog/core';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { openStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { smallDisk } from './support/small-disk.ts';

const MIB = 1024 * 1024;
const PATIENCE = { timeout: 15_000 };

/** Consecutive numbers have keys that are far apart. */
const keyOf = (n: number, bytes: number) => String(Math.imul(n, 0x9e3779b1) >>> 0).padEnd(bytes, '.');

test.each([
  { mib: 16, keys: 20_000, keyBytes: 12, batch: 100, leftMib: 0.5 },
  { mib: 64, keys: 16_000, keyBytes: 330, batch: 400, leftMib: 3 },
  { mib: 64, keys: 8000, keyBytes: 900, batch: 20, leftMib: 1 },
  { mib: 192, keys: 50_000, keyBytes: 330, batch: 1000, leftMib: 10 },
])(
  'full disk: after key updates, no checkpoint fails, and trims make room ($mib MiB, keys of $keyBytes bytes)',
  async ({ mib, keys, keyBytes, batch, leftMib }) => {
    using disk = smallDisk(mib * MIB);
    const failures: string[] = [];
    const open = () =>
      openStore(join(disk.path, 'data'), { onFailure: (cause) => failures.push(String(cause)) });
    let [store, head] = [open(), 0];
    const put = (count: number, valueBytes: number) => {
      const frames = counters(head + 1, head + count).map((n) =>
        frameOf(n, 'v'.repeat(valueBytes), { key: keyOf(n % keys, keyBytes) }),
      );
      head += count;
      return store.apply([groupOf('keys', frames)], []).then(() => 'ok', codeOf);
    };
    try {
      while (head < keys) expect(await put(1000, 1)).toBe('ok');
      // Closing shrinks a small data.mdb, which leaves it no free pages.
      await store.close();
      store = open();
      await store.checkpoint();
      const { bavail, bsize } = statfsSync(disk.path);
      writeFileSync(join(disk.path, 'other'), Buffer.alloc(bavail * bsize - leftMib * MIB));
      let outcome = await put(batch, 500);
      while (outcome === 'ok' && head < 3 * keys) outcome = await put(batch, 500);
      expect(outcome).toBe('DISK_FULL');
      disk.fill();

      for (const counter of counters(1, 300)) await store.trim('keys', counter);
      await store.trim('keys', head - keys / 4);
      await store.cleaned();
      await store.checkpoint();
      await expect
        .poll(() => store.apply([groupOf('new', [frame(1)])], []), PATIENCE)
        .toMatchObject({ added: 1 });
      expect(failures).toEqual([]);
      await store.close();
      store = open();
      expect(await store.verify()).toMatchObject({ findings: [], records: keys / 4 - batch + 1 });
    } finally {
      await store.close();
    }
  },
);
