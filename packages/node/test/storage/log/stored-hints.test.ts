// Hints on disk: any corruption is detected, and hints of earlier releases remain readable.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { checkHint, type StoredHintBatch } from '@mendlog/core';
import { asBinary } from 'lmdb';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../../../../tests/support/temporary-folder.js';
import { Environment } from '../../../src/storage/lmdb/environment.js';
import { ArrivalLog } from '../../../src/storage/log/arrival-log.js';
import { HintTable } from '../../../src/storage/log/hint-table.js';
import { EntryWriter } from '../../../src/storage/log/log-entry.js';
import { MirroredTable } from '../../../src/storage/log/mirrored-table.js';
import { frame, groupOf, hintFor } from '../../support/records.js';
import { kernel } from '../../support/test-store.js';

const writer = new EntryWriter(kernel, 'a log');
const payments = groupOf('payments', [frame(7, 'pay 1000')]);

/** As many copies of a hint as its bytes have bits, and of each copy another bit changed. */
async function changedHints(
  hint: StoredHintBatch,
  withoutChecksums = false,
): Promise<readonly StoredHintBatch[]> {
  using folder = temporaryFolder();
  const env = new Environment(join(folder.path, 'log'), {
    lmdb: { maxDbs: 16, overlappingSync: false, eventTurnBatching: false },
    afterFailure: 'undone',
    touch: () => undefined,
  });
  try {
    const table = new HintTable(env, new MirroredTable(env, 'counters'), {
      writer,
      commit: (write) => env.commit(write),
    });
    const stored = env.table<object, [string, number]>({ name: 'hints' });
    const { target, sequence: _, ...value } = hint;
    const bytesAt = (sequence: number) => {
      const bytes = stored.getBinary([target, sequence]);
      if (bytes === undefined) throw new Error(`there is no hint ${sequence}`);
      return bytes;
    };
    const put = (count: number) =>
      env.commit(() => {
        if (!withoutChecksums) table.add(Array.from({ length: count }, () => hint));
        else for (let i = 1; i <= count; i++) stored.put([target, i], value);
      });
    await put(1);
    const bits = bytesAt(1).length * 8;
    await put(withoutChecksums ? bits : bits - 1);
    await env.commit(() => {
      for (let bit = 0; bit < bits; bit++) {
        const bytes = bytesAt(bit + 1);
        bytes[bit >> 3] = (bytes[bit >> 3] as number) ^ (1 << (bit & 7));
        stored.put([target, bit + 1], asBinary(bytes));
      }
    });
    return table.read({ target, limit: bits + 1 });
  } finally {
    await env.close();
  }
}

describe('stored hints', () => {
  test.each([
    ['versions', false],
    ['records that it carries', true],
  ])('stored hints: a changed bit is known, whichever it is (%s)', async (_, carried) => {
    const hint = { ...hintFor('n2', payments, { carried }), sequence: 1 };
    const changed = await changedHints(hint);
    expect(changed.length).toBeGreaterThan(1000);
    const sound = changed.filter(({ isDamaged }) => isDamaged !== true);
    // Some bits mean nothing, such as those of the numbers that msgpack gives its records.
    expect(sound.length).toBeLessThan(100);
    for (const { sequence, ...one } of sound) expect({ ...one, sequence: 1 }).toEqual(hint);
    const withRecordsChanged = changed.filter(
      ({ isDamaged, groups }) => isDamaged === true && groups.length > 0,
    );
    expect(withRecordsChanged.length > 0).toBe(carried);
    for (const { groups } of withRecordsChanged) expect(groups).toEqual(hint.groups);
  });

  test('stored hints: one without checksums is taken if it can be replayed, whatever bit is changed', async () => {
    const hint = { ...hintFor('n2', payments, { carried: true }), sequence: 1 };
    const changed = await changedHints(hint, true);
    expect(changed.filter(({ isDamaged }) => isDamaged === true).length).toBeGreaterThan(1000);
    for (const one of changed) if (one.isDamaged !== true) expect(() => checkHint(one)).not.toThrow();
  });

  test('stored hints: a changed key costs its own hint and hides no other one, whichever bit it is', async () => {
    using folder = temporaryFolder();
    const path = join(folder.path, 'log');
    let log = new ArrivalLog(path, kernel);
    const targets = ['node-1', 'node-2', 'node-3', 'node-2', 'node-3'];
    await log.commit(() => log.side.hints.add(targets.map((target) => hintFor(target, payments))));
    await log.close();
    const file = readFileSync(join(path, 'data.mdb'));
    const keyBytes = 'node-2'.length + 8;
    for (let bit = 0; bit < keyBytes * 8; bit += 5) {
      const changed = Buffer.from(file);
      // The later one of this node comes first. LMDB leaves older copies of a page in the file.
      const at = changed.indexOf('node-2') + (bit >> 3);
      changed[at] = (changed[at] as number) ^ (1 << (bit & 7));
      writeFileSync(join(path, 'data.mdb'), changed);
      log = new ArrivalLog(path, kernel);
      const found = log.side.hints.targets().flatMap((target) => log.side.hints.read({ target, limit: 10 }));
      const sound = found.filter(({ isDamaged }) => isDamaged !== true).map(({ sequence }) => sequence);
      expect({ bit, found: found.length, sound }).toEqual({ bit, found: 5, sound: [1, 2, 3, 5] });
      await log.side.hints.delete(found);
      expect(log.side.hints.targets()).toEqual([]);
      await log.close();
    }
  });

  test('stored hints: those of an earlier release come as they were put, also once they are changed', async () => {
    using folder = temporaryFolder();
    const path = join(folder.path, 'log');
    mkdirSync(path);
    // Made by the store of commit 1efed09.
    const file = readFileSync(new URL('../../fixtures/hints-without-checksum.mdb.gz', import.meta.url));
    writeFileSync(join(path, 'data.mdb'), gunzipSync(file));
    const createdAtMs = 1_700_000_000_000;
    const orders = groupOf('orders', [frame(1), frame(2)]);
    const paid = { versions: hintFor('n2', groupOf('payments', [frame(7)])).groups, createdAtMs };
    let log = new ArrivalLog(path, kernel);
    const hints = log.side.hints.read({ limit: 10 });
    expect(hints).toMatchObject([
      {
        ...hintFor('n2', orders, { createdAtMs, attempts: 1, nextAttemptAtMs: createdAtMs + 1000 }),
        sequence: 1,
      },
      { target: 'n2', sequence: 2, createdAtMs, groups: paid.versions },
      { target: 'n3', sequence: 3, createdAtMs, groups: paid.versions },
    ]);
    for (const { payload } of hints.slice(1))
      expect(Buffer.from(payload ?? []).toString('latin1')).toContain('pay 1000 to account 7');
    for (const hint of hints) await log.side.hints.replace(hint);
    await log.close();
    log = new ArrivalLog(path, kernel);
    expect(log.side.hints.read({ limit: 10 })).toEqual(hints);
    await log.close();
  });
});
