// The scan checker: valid scans, and each kind of violation.
import type { Version } from '@mendlog/core';
import { describe, expect, test } from 'vitest';
import { ScanJudge, type ScannedRecord } from '../src/checkers/scan-judge.ts';

const at = (counter: number): Version => ({ counter, origin: '0000000000001' });
const append = (value: string, counter: number): ScannedRecord => ({
  version: at(counter),
  key: null,
  value,
});
const record = (key: string, value: string, counter: number): ScannedRecord => ({
  version: at(counter),
  key,
  value,
});
const WHOLE = { isWhole: true, isOnePage: true };
const IN_PAGES = { isWhole: true, isOnePage: false };
const PART = { isWhole: false, isOnePage: true };

class TestJudge extends ScanJudge {
  begun(key: string | null, value: string | null, isRetried = true): void {
    this.issue('p', { key, value, isRetried });
  }

  acknowledged(key: string | null, value: string | null, counter: number): void {
    this.begun(key, value);
    this.acknowledge('p', { key, value, version: at(counter) });
  }

  scan(records: readonly ScannedRecord[]): void {
    this.judge(this.begin('p', undefined), records, WHOLE);
  }

  /** The violation messages. */
  get found(): string[] {
    return this.reports().flatMap(({ violations }) => violations.map(({ message }) => message));
  }
}

describe('scan judge', () => {
  test('scan judge: a scan with all acknowledged writes is valid, with or without pending ones', () => {
    const judge = new TestJudge();
    judge.acknowledged(null, 'x', 1);
    judge.acknowledged('k', 'y', 2);
    judge.acknowledged('d', 'z', 3);
    judge.acknowledged('d', null, 4);
    judge.begun(null, 'pending');
    judge.scan([append('x', 1), record('k', 'y', 2)]);
    judge.scan([append('x', 1), record('k', 'y', 2), append('pending', 5)]);
    expect(judge.found).toEqual([]);
    expect(judge.reports().every(({ checked }) => checked === 2)).toBe(true);
  });

  test('scan judge: an acknowledged append that is missing or has another version is a violation', () => {
    const judge = new TestJudge();
    judge.acknowledged(null, 'x', 1);
    judge.scan([]);
    judge.scan([append('x', 2)]);
    expect(judge.found).toEqual([
      expect.stringMatching(/^a scan missed x, acknowledged earlier at 1-/),
      expect.stringMatching(/^a scan returned x at 2-.*, acknowledged at 1-/),
    ]);
  });

  test('scan judge: writes acknowledged during the scan may be missing', () => {
    const judge = new TestJudge();
    const start = judge.begin('p', undefined);
    judge.acknowledged(null, 'x', 1);
    judge.acknowledged('k', 'y', 2);
    judge.judge(start, [], WHOLE);
    expect(judge.found).toEqual([]);
  });

  test('scan judge: a partial scan is checked only within its range', () => {
    const judge = new TestJudge();
    for (let i = 1; i <= 5; i++) judge.acknowledged(null, `x${i}`, i);
    const from = judge.recent('p', 4);
    judge.judge(judge.begin('p', from), [append('x2', 2), append('x3', 3)], PART);
    expect(judge.found).toEqual([]);
    judge.judge(judge.begin('p', from), [append('x2', 2), append('x4', 4)], PART);
    expect(judge.found).toEqual([expect.stringMatching(/^a scan missed x3/)]);
  });

  test('scan judge: a key that is missing or older than its acknowledged write is a violation', () => {
    const judge = new TestJudge();
    judge.acknowledged('k', 'old', 1);
    judge.acknowledged('k', 'new', 2);
    judge.scan([record('k', 'old', 1)]);
    judge.scan([]);
    judge.acknowledged('k', null, 3);
    judge.scan([record('k', 'new', 2)]);
    expect(judge.found).toEqual([
      expect.stringMatching(/^a scan returned old at 1-.*, replaced earlier at 2-/),
      'a scan missed this key, written earlier at 2-0000000000001',
      expect.stringMatching(/^a scan returned new at 2-.*, deleted earlier at 3-/),
    ]);
  });

  test('scan judge: a delete of unknown outcome explains a missing key, a rejected one does not', () => {
    const judge = new TestJudge();
    judge.acknowledged('k', 'x', 1);
    judge.begun('k', null);
    judge.end('p', { key: 'k', value: null }, 'fail');
    judge.scan([]);
    expect(judge.found).toHaveLength(1);
    judge.begun('k', null);
    judge.end('p', { key: 'k', value: null }, 'unknown');
    judge.scan([]);
    expect(judge.found).toHaveLength(1);
  });

  test('scan judge: two records of a key are a violation in a whole scan, or if the newer one was already acknowledged', () => {
    const judge = new TestJudge();
    judge.acknowledged('k', 'old', 1);
    const start = judge.begin('p', undefined);
    judge.acknowledged('k', 'new', 2);
    const both = [record('k', 'old', 1), record('k', 'new', 2)];
    judge.judge(start, both, WHOLE);
    expect(judge.found).toEqual(['a whole scan returned old and new']);
    judge.scan(both);
    expect(judge.found).toEqual([
      expect.stringMatching(/^a scan returned old at 1-.* and new at 2-/),
      'a whole scan returned old and new',
    ]);
  });

  test('scan judge: duplicate appends and decreasing versions are violations', () => {
    const judge = new TestJudge();
    judge.acknowledged(null, 'x', 2);
    judge.scan([append('x', 1), append('x', 2)]);
    judge.acknowledged(null, 'y', 3);
    judge.scan([append('y', 3), append('x', 2)]);
    expect(judge.found).toEqual([
      expect.stringMatching(/^a scan returned x at 1-.* and x at 2-/),
      expect.stringMatching(/^a scan returned 2-.* after 3-/),
    ]);
  });

  test('scan judge: a record that disappears between scans is a violation, even if unacknowledged', () => {
    const judge = new TestJudge();
    judge.begun(null, 'x');
    judge.scan([append('x', 1)]);
    judge.scan([]);
    expect(judge.found).toEqual(['a scan missed x, which an earlier scan returned']);
    // A retry may have replaced it.
    judge.scan([append('x', 2)]);
    expect(judge.found).toHaveLength(1);
  });

  test('scan judge: returning a rejected or never-written record is a violation', () => {
    const judge = new TestJudge();
    judge.begun(null, 'x');
    judge.scan([append('x', 1)]);
    judge.end('p', { key: null, value: 'x' }, 'fail');
    judge.scan([append('x', 1)]);
    judge.scan([append('x', 1), append('strange', 2)]);
    expect(judge.found).toEqual([
      'x was rejected after a scan had returned it',
      expect.stringMatching(/^a scan returned x at 1-.*, which was rejected/),
      expect.stringMatching(/^a scan returned x at 1-.*, which was rejected/),
      expect.stringMatching(/^a scan returned strange at 2-.*, which was never written/),
    ]);
  });

  test('scan judge: a multi-page scan may miss a concurrent append, but a key only if it has bounds', () => {
    const judge = new TestJudge();
    judge.acknowledged(null, 'first', 1);
    judge.acknowledged('k', 'old', 2);
    judge.begun('k', 'new');
    const [from, first] = [judge.recent('p', 1), [append('first', 1)]];
    judge.judge(judge.begin('p', from), first, IN_PAGES);
    expect(judge.found).toEqual([]);
    judge.scan(first);
    expect(judge.found).toEqual(['a scan missed this key, written earlier at 2-0000000000001']);
    judge.judge(judge.begin('p', undefined), first, IN_PAGES);
    expect(judge.found).toHaveLength(2);
    judge.end('p', { key: 'k', value: 'new' }, 'fail');
    judge.judge(judge.begin('p', from), first, IN_PAGES);
    expect(judge.found).toHaveLength(3);

    const appends = new TestJudge();
    appends.begun(null, 'retried');
    appends.begun(null, 'once', false);
    appends.scan([append('retried', 1), append('once', 2)]);
    appends.judge(appends.begin('p', undefined), [], IN_PAGES);
    expect(appends.found).toEqual(['a scan missed once, which an earlier scan returned']);
    appends.acknowledge('p', { key: null, value: 'retried', version: at(1) });
    appends.judge(appends.begin('p', undefined), [append('once', 2)], IN_PAGES);
    expect(appends.found.slice(1)).not.toEqual([]);
  });

  test('scan judge: a whole scan returns no record that was replaced earlier, and no key twice', () => {
    const judge = new TestJudge();
    judge.acknowledged('k', 'old', 1);
    judge.acknowledged('k', 'new', 2);
    judge.begun('k', 'newer');
    judge.judge(judge.begin('p', undefined), [record('k', 'old', 1)], IN_PAGES);
    expect(judge.found).toEqual([
      expect.stringMatching(/^a scan returned old at 1-.*, replaced earlier at 2-/),
    ]);
    judge.judge(judge.begin('p', undefined), [record('k', 'new', 2), record('k', 'newer', 3)], IN_PAGES);
    expect(judge.found.slice(1)).toEqual(['a whole scan returned new and newer']);
  });

  test('scan judge: only a reverse scan may end with keys out of order', () => {
    const judge = new TestJudge();
    judge.acknowledged(null, 'x', 1);
    judge.acknowledged('k', 'moved', 2);
    const records = [record('k', 'moved', 2), append('x', 1)];
    judge.judge(judge.begin('p', undefined), records, { ...IN_PAGES, isReverse: true });
    expect(judge.found).toEqual([]);
    judge.judge(judge.begin('p', undefined), records, IN_PAGES);
    expect(judge.found).toHaveLength(1);
  });
});
