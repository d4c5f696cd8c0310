// Imports into a partition that already has other values for the same keys: which value is kept, and what is
// reported.
import { decodeFrame, encodeFrame, type LogRecord, putKey } from '@mendlog/core';
import { groupOf, version } from '@mendlog/test-support/records';
import { spoilFrames } from '@mendlog/test-support/spoil-frame';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { openStore } from '@mendlog/test-support/test-store';
import { describe, expect, test } from 'vitest';
import { exportPartition, importPartition } from '../../src/offline/index.ts';

/** A value of a key by its writer; none where it was deleted. */
interface Written {
  readonly key: string;
  readonly counter: number;
  readonly by: number;
  readonly timeMs?: number;
  readonly value?: string;
}

const LAST_YEAR = { key: 'bread', counter: 51, by: 1, value: '1 euro, of last year' };
const TODAY = { key: 'bread', counter: 1, by: 2, value: '3 euro, of today' };

function recordOf({ key, counter, by, timeMs = 1, value }: Written): LogRecord {
  const stored = { version: version(counter, by), timeMs, key, value: Buffer.from(value ?? '') };
  return value === undefined ? { ...stored, tombstone: true } : stored;
}

class Prices implements AsyncDisposable {
  readonly #folder = temporaryFolder();
  store = openStore(this.#folder.path, { compresses: false });

  static async of(...written: readonly Written[]): Promise<Prices> {
    const prices = new Prices();
    await prices.write(...written);
    return prices;
  }

  async write(...written: readonly Written[]): Promise<void> {
    const frames = written.map((one) => encodeFrame(recordOf(one)));
    if (frames.length > 0) await this.store.apply([groupOf('prices', frames)], []);
  }

  async corrupt(written: Written): Promise<void> {
    await this.store.close();
    spoilFrames(this.#folder.path, [encodeFrame(recordOf(written))], 40);
    this.store = openStore(this.#folder.path);
  }

  async exported(): Promise<string> {
    let text = '';
    for await (const chunk of exportPartition(this.store, 'prices')) text += chunk;
    return text;
  }

  /** Undefined where there is none; of a deleted key the word for that. */
  value(key: string): string | undefined {
    const [frame] = this.store.readKeys('prices', [putKey(key)], 1);
    if (frame === undefined) return undefined;
    const { tombstone, value } = decodeFrame(frame);
    return tombstone ? 'deleted' : Buffer.from(value).toString();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.store.close();
    this.#folder[Symbol.dispose]();
  }
}

async function exportOf(...written: readonly Written[]): Promise<string> {
  await using source = await Prices.of(...written);
  return await source.exported();
}

describe('import', () => {
  test.each([
    ['its intact copy mends it', TODAY, false, TODAY.value, { kept: 0, replaced: 0 }],
    ['another value is left out', LAST_YEAR, false, undefined, { kept: 1, replaced: 0 }],
    ['overwrite replaces it', LAST_YEAR, true, LAST_YEAR.value, { added: 1, kept: 0 }],
  ])('import: a corrupt value on a member of a cluster: %s', async (_, given, overwrite, value, counts) => {
    await using prices = await Prices.of(TODAY);
    await prices.store.putLayout({ nodes: ['n1', 'n2', 'n3'], replicationFactor: 3 });
    await prices.corrupt(TODAY);
    const result = await importPartition(prices.store, [await exportOf(given)], { overwrite });
    expect([prices.value('bread'), result]).toMatchObject([value, counts]);
  });

  test.each([
    ['another key', { ...TODAY, key: 'milk' }],
    ['another value', { ...TODAY, value: '4 euro' }],
  ])('import: a different record with the same version is refused (%s)', async (_, other) => {
    const text = await exportOf(other);
    await using prices = await Prices.of(TODAY);
    await expect(importPartition(prices.store, [text], { overwrite: true })).rejects.toThrow(
      'prices has a different record with the version',
    );
    expect([prices.value('bread'), prices.value('milk')]).toEqual([TODAY.value, undefined]);
  });

  test.each<[what: string, exported: readonly Written[], present: readonly Written[], stays: string]>([
    ['another cluster, higher counters', [LAST_YEAR], [TODAY], '3 euro, of today'],
    ['deleted today', [LAST_YEAR], [{ key: 'bread', counter: 1, by: 2 }], 'deleted'],
    ['deleted last year', [{ key: 'bread', counter: 51, by: 1 }], [TODAY], '3 euro, of today'],
    ['a later version here', [{ ...LAST_YEAR, counter: 1 }], [{ ...TODAY, counter: 2 }], '3 euro, of today'],
  ])(
    'import: an existing value unknown to the export is kept unless overwrite is set (%s)',
    async (_, exported, present, stays) => {
      const text = await exportOf(...exported);
      await using prices = await Prices.of(...present);
      for (let time = 1; time <= 2; time++)
        expect(await importPartition(prices.store, [text])).toMatchObject({ added: 0, kept: 1, replaced: 0 });
      expect(prices.value('bread')).toBe(stays);

      const { value = 'deleted' } = exported[0] as Written;
      const overwritten = await importPartition(prices.store, [text], { overwrite: true });
      expect(overwritten).toMatchObject({ added: 1, kept: 0, replaced: 1 });
      expect(prices.value('bread')).toBe(value);
      for (const overwrite of [true, false])
        expect(await importPartition(prices.store, [text], { overwrite })).toMatchObject({
          ...{ records: 1, added: 0, kept: 0, replaced: 0 },
        });
      expect(prices.value('bread')).toBe(value);
    },
  );

  test("import: a newer export of the same source replaces that source's older values", async () => {
    await using prices = await Prices.of(
      { key: 'bread', counter: 1, by: 1, value: 'old' },
      { key: 'milk', counter: 2, by: 1, value: 'old' },
      { key: 'tea', counter: 7, by: 3, value: 'of here' },
    );
    const text = await exportOf(
      { key: 'milk', counter: 2, by: 1, value: 'old' },
      { key: 'bread', counter: 3, by: 2, value: 'new' },
      { key: 'tea', counter: 9, by: 2, value: 'new' },
    );
    expect(await importPartition(prices.store, [text])).toMatchObject({ added: 1, kept: 1, replaced: 1 });
    expect(['bread', 'milk', 'tea'].map((key) => prices.value(key))).toEqual(['new', 'old', 'of here']);
  });

  test('import: the more recent write wins, even if it comes from a different writer', async () => {
    await using prices = await Prices.of(
      { key: 'bread', counter: 1, by: 1, value: 'old' },
      { key: 'milk', counter: 2, by: 1, value: 'same' },
    );
    const text = await exportOf(
      { key: 'bread', counter: 3, by: 2, timeMs: 2, value: 'new' },
      { key: 'milk', counter: 4, by: 2, timeMs: 2, value: 'same' },
    );
    expect(await importPartition(prices.store, [text])).toMatchObject({ added: 2, kept: 0, replaced: 1 });
    expect(prices.value('bread')).toBe('new');
    await prices.store.trim('prices', 2);
    expect(prices.value('milk')).toBe('same');
  });

  test('import: rewritten records get versions above all existing ones, including the fence', async () => {
    const text = await exportOf({ key: 'bread', counter: 3, by: 1, value: 'of the export' });
    await using prices = await Prices.of(TODAY);
    await prices.store.fence('prices', 20, 0);
    expect(await importPartition(prices.store, [text], { overwrite: true })).toMatchObject({
      ...{ added: 1, replaced: 1, fencedTo: 0 },
    });
    expect(prices.value('bread')).toBe('of the export');
    expect(prices.store.head('prices')).toBe(21);
  });

  test('import: on a cluster member, a key that may be newer on another node requires overwrite', async () => {
    const appended = '{"version":"50-0000000000001","timeMs":1,"value":""}';
    const lines = (await exportOf(LAST_YEAR)).split('\n');
    const text = [lines[0], appended, lines[1], '{"end":true,"records":2}'].join('\n');
    await using prices = new Prices();
    await prices.store.putLayout({ nodes: ['n1', 'n2', 'n3'], replicationFactor: 3 });
    await expect(importPartition(prices.store, [text])).rejects.toEqual(
      expect.objectContaining({
        code: 'BAD_REQUEST',
        message: expect.stringMatching(/\(n1, n2, n3\), and another node may have .* "bread" .*--overwrite/),
      }),
    );
    expect(prices.store.summary('prices')).toBeUndefined();
    expect(await importPartition(prices.store, [text], { overwrite: true })).toMatchObject({ added: 2 });
    // Nothing is left to be decided.
    expect(await importPartition(prices.store, [text])).toMatchObject({ added: 0, kept: 0 });
    await prices.write({ ...TODAY, counter: 52 });
    expect(await importPartition(prices.store, [text])).toMatchObject({ added: 0, kept: 1 });
    await prices.store.trim('prices', 60);
    await expect(importPartition(prices.store, [text])).rejects.toMatchObject({
      details: { added: 0, trimmedTo: 60 },
    });
  });
});
