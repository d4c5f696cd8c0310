// Serving range requests: consistent pages and digests, in responses that fit in a message.

import { MemoryStore } from '@mendlog/engine/memory-store';
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import { rangeOfCounters } from '../../src/protocol/listing.ts';
import { packItems } from '../../src/protocol/packed.ts';
import {
  framesOf,
  PAGE_BYTES_MAX,
  pagesOf,
  provenRange,
  serveRangeRequest,
} from '../../src/quorum/range-reads/serve-range-request.ts';
import { encodeFrame, frameVersion } from '../../src/record/record.ts';
import { utf8, version } from '../support/bytes.ts';
import { oracleKernel } from '../support/oracle-kernel.ts';
import { EVERYTHING } from './held-range-ports.ts';

const record = (counter: number, value = '') =>
  encodeFrame({ version: version(counter), timeMs: 1, value: utf8(value) });

function storeOf(...frames: Uint8Array[]): MemoryStore {
  const tagKey = new Uint8Array(32).fill(3);
  const store = new MemoryStore({ storeId: 's', kernel: oracleKernel, tagKeyOf: () => tagKey });
  store.applyNow([packItems('p', frames)], []);
  return store;
}

const countersOf = (frames: readonly Uint8Array[]) => frames.map((frame) => frameVersion(frame).counter);

describe('range responses', () => {
  test('range responses: the next record is not returned in place of an unreadable one', () => {
    const store = storeOf(record(1), record(2), record(3));
    store.readVersions = () => [record(1), record(3)];
    const ranges = [1, 2, 3].map((counter) => rangeOfCounters({ from: counter, to: counter }));
    const pages = pagesOf(store, oracleKernel, { partition: 'p', ranges });
    expect(pages.map(({ frames }) => countersOf(frames))).toEqual([[1]]);
  });

  test.each([1, 64])(
    'range responses: a batched read by id returns the same as reading each range separately (limit=%i)',
    (limit) => {
      const existing = encodeFrame({ version: version(2, 9), timeMs: 1, value: utf8('twin') });
      const store = storeOf(record(1), record(2), existing, record(4));
      const ids = [4, 3, 2, 4, 1].map((counter) => ({
        ...rangeOfCounters({ from: counter, to: counter }),
        limit,
      }));
      const together = pagesOf(store, oracleKernel, { partition: 'p', ranges: ids });
      const oneByOne = pagesOf(store, oracleKernel, { partition: 'p', ranges: [...ids, EVERYTHING] });
      expect(together.map(({ frames }) => countersOf(frames))).toEqual([
        [4],
        [],
        [2, 2].slice(0, limit),
        [4],
        [1],
      ]);
      expect(together).toEqual(oneByOne.slice(0, -1));
    },
  );

  test('range responses: the digest of a page equals the digest of the range it covers, in both directions', () => {
    const store = storeOf(...[1, 2, 3, 4, 5].map((counter) => record(counter)));
    for (const descending of [false, true]) {
      const range = { ...EVERYTHING, limit: 2, descending };
      const [page] = pagesOf(store, oracleKernel, { partition: 'p', ranges: [range] });
      if (page === undefined) throw new Error('there is no page');
      expect(countersOf(page.frames)).toEqual(descending ? [5, 4] : [1, 2]);
      expect(page.truncated).toBe(true);
      const proven = provenRange(range, page);
      const other = storeOf(...page.frames, record(3));
      const question = { ask: 'digests', partition: 'p', ranges: [proven] } as const;
      const answer = serveRangeRequest(other, oracleKernel, question);
      expect(answer.ask === 'digests' && answer.digests[0]?.row).toEqual(page.digest.row);
      const more = serveRangeRequest(storeOf(...page.frames, record(3)), oracleKernel, {
        ...question,
        ranges: [{ ...EVERYTHING, limit: proven.limit }],
      });
      expect(more.ask === 'digests' && more.digests[0]?.truncated).toBe(true);
    }
  });

  test('range responses: a response holds as many pages as fit, and at least one (by bytes, by records)', () => {
    const large = 'x'.repeat(LIMITS.valueBytesMax);
    const store = storeOf(...[1, 2, 3, 4].map((counter) => record(counter, large)));
    const ranges = [1, 2, 3, 4].map((counter) => ({
      from: version(counter),
      to: version(counter),
      limit: 1,
    }));
    expect(pagesOf(store, oracleKernel, { partition: 'p', ranges })).toHaveLength(2);
    const [whole] = pagesOf(store, oracleKernel, { partition: 'p', ranges: [EVERYTHING] });
    expect(countersOf(whole?.frames ?? [])).toEqual([1, 2]);
    const small = storeOf(...Array.from({ length: 3000 }, (_, i) => record(i + 1)));
    const twice = [{ ...EVERYTHING, limit: 3000 }, { ...EVERYTHING, limit: 3000 }, EVERYTHING];
    const pages = pagesOf(small, oracleKernel, { partition: 'p', ranges: twice });
    expect(pages.map(({ frames }) => frames.length)).toEqual([3000, LIMITS.batchRecordsMax - 3000]);
    expect(pages[1]?.truncated).toBe(true);
  });

  test('range responses: a fetch by version reports the records that are stored but unreadable', () => {
    const store = storeOf(record(1), record(2), record(3));
    const spoilt = {
      list: store.list.bind(store),
      readRange: store.readRange.bind(store),
      readVersions: (...[partition, versions, bytesMax]: Parameters<MemoryStore['readVersions']>) =>
        store
          .readVersions(partition, versions, bytesMax)
          .filter((frame) => frameVersion(frame).counter !== 2),
    };
    const versions = [1, 2, 3, 4].map((counter) => version(counter));
    const { frames, unread, reached } = framesOf(spoilt, 'p', versions);
    expect(countersOf(frames)).toEqual([1, 3]);
    expect(unread).toEqual([version(2)]);
    expect(reached).toBe(4);
  });

  test('range responses: a truncated response reports how many of the requested versions it covers', () => {
    const large = 'x'.repeat(PAGE_BYTES_MAX / 2);
    const store = storeOf(...[1, 2, 4, 5].map((counter) => record(counter, large)));
    const versions = [1, 2, 3, 4, 5].map((counter) => version(counter));
    const { frames, unread, reached } = framesOf(store, 'p', versions);
    expect(countersOf(frames)).toEqual([1, 2]);
    expect(unread).toEqual([]);
    expect(reached).toBe(2);
  });
});
