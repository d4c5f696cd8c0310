// Speculative reads: another replica is asked once a response takes longer than the 99th percentile. A budget limits
// them, except when a replica is silent.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { ResponseTimes } from '../../src/quorum/response-times.ts';
import { SpeculativeReads } from '../../src/quorum/speculative-reads.ts';

describe('response times', () => {
  test('response times: there is no estimate below a hundred samples', () => {
    const times = new ResponseTimes();
    for (let i = 0; i < 99; i++) times.record(1);
    expect(times.p99Ms).toBeUndefined();
    times.record(1);
    expect(times.p99Ms).toBeGreaterThanOrEqual(1);
  });

  test('response times: the percentile is never too low, and at most a fifth too high', async () => {
    const anyTimes = fc.array(fc.double({ min: 0.2, max: 3000, noNaN: true }), {
      minLength: 100,
      maxLength: 1000,
    });
    await fc.assert(
      fc.property(anyTimes, (all) => {
        const times = new ResponseTimes();
        const counted = all.slice(0, all.length - (all.length % 50));
        for (const ms of counted) times.record(ms);
        const sorted = [...counted].sort((a, b) => b - a);
        const p99Ms = sorted[Math.floor(counted.length * (1 - 0.99))] ?? 0;
        expect(times.p99Ms).toBeGreaterThanOrEqual(p99Ms * 0.999);
        expect(times.p99Ms).toBeLessThanOrEqual(p99Ms * 1.2);
      }),
    );
  });

  test('response times: old samples are discarded (two generations of 1,000)', () => {
    const times = new ResponseTimes();
    for (let i = 0; i < 1000; i++) times.record(500);
    for (let i = 0; i < 2000; i++) times.record(3);
    expect(times.p99Ms).toBeLessThan(4);
    for (let i = 0; i < 50; i++) times.record(500);
    expect(times.p99Ms).toBeGreaterThanOrEqual(500);
  });

  test('response times: very long times fall into the last bucket', () => {
    const times = new ResponseTimes();
    for (let i = 0; i < 100; i++) times.record(Number.MAX_SAFE_INTEGER);
    expect(times.p99Ms).toBeGreaterThan(3000);
  });
});

describe('speculation', () => {
  const ask = (node: string, sinceMs: number) => ({ node, sinceMs });

  test('speculation: the threshold starts at 50 ms, then follows the percentile, with a minimum of 2 ms', () => {
    const speculation = new SpeculativeReads();
    expect(speculation.lateAfterMs).toBe(50);
    for (let i = 0; i < 100; i++) speculation.answered(ask('b', 0), 20);
    expect(speculation.lateAfterMs).toBeGreaterThanOrEqual(20);
    expect(speculation.lateAfterMs).toBeLessThan(24);
    for (let i = 0; i < 2000; i++) speculation.answered(ask('b', 0), 0.1);
    expect(speculation.lateAfterMs).toBe(2);
  });

  test('speculation: responses that are no longer awaited still contribute their latency', () => {
    const speculation = new SpeculativeReads();
    for (let i = 0; i < 98; i++) speculation.answered(ask('b', 0), 1);
    for (let i = 0; i < 2; i++) speculation.givenUp(ask('c', 0), 30);
    expect(speculation.lateAfterMs).toBeGreaterThanOrEqual(30);
  });

  test('speculation: limited to a tenth of the rounds while nodes are slow but responsive', () => {
    const speculation = new SpeculativeReads();
    let asked = 0;
    for (let round = 0; round < 1000; round++) {
      speculation.begun();
      speculation.answered(ask('b', round * 100 - 90), round * 100 + 10);
      if (speculation.isDue([ask('b', round * 100)], round * 100 + 90)) asked++;
    }
    // Those of a quiet time before, and a tenth.
    expect(asked).toBeGreaterThanOrEqual(100);
    expect(asked).toBeLessThanOrEqual(110);
    expect(speculation.made).toBe(asked);
  });

  test('speculation: always allowed if a node has been silent for 50 ms since the request', () => {
    const speculation = new SpeculativeReads();
    while (speculation.isDue([ask('b', 0)], 10));
    expect(speculation.isDue([ask('b', 1000)], 1049)).toBe(false);
    expect(speculation.isDue([ask('b', 1000)], 1050)).toBe(true);
    speculation.answered(ask('b', 900), 1020);
    expect(speculation.isDue([ask('b', 1000)], 1050)).toBe(false);
    expect(speculation.isDue([ask('b', 1000), ask('c', 1000)], 1050)).toBe(true);
  });
});
