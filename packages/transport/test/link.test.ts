// The link layer, which sends a connection's messages in prioritized lanes. Its two ends run over a simulated wire
// with limited bandwidth and a delay, in virtual time.
import { createHash } from 'node:crypto';
import { brotliCompressSync } from 'node:zlib';
import { LIMITS } from '@mendlog/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CHUNK_BYTES_MAX, chunkFrame } from '../src/link/frames.ts';
import { Link } from '../src/link/link.ts';
import type { Lane } from '../src/socket.ts';

const MIB = 1024 * 1024;
const ARRAY = Buffer.of(0x95);
const noise = (length: number, seed = 0) =>
  Buffer.concat([ARRAY, createHash('shake128', { outputLength: length }).update(`${seed}`).digest()]);
const text = (length: number, seed = 0) =>
  Buffer.concat([ARRAY, Buffer.alloc(length, `GET /orders/${seed} 200\n`)]);

function wired(shape: { mbit: number; rttMs: number }) {
  let nowMs = 0;
  const events: { atMs: number; run(): void }[] = [];
  const endOf = (other: () => Link) => {
    const wire = { bytes: 0, freeAtMs: 0, queueMsMax: 0 };
    const received: { bytes: Buffer; lane: Lane; atMs: number }[] = [];
    const send = (frame: Uint8Array) => {
      wire.bytes += frame.length;
      wire.freeAtMs = Math.max(wire.freeAtMs, nowMs) + frame.length / (125 * shape.mbit);
      wire.queueMsMax = Math.max(wire.queueMsMax, wire.freeAtMs - nowMs);
      events.push({ atMs: wire.freeAtMs + shape.rttMs / 2, run: () => other().receive(frame) });
    };
    const socket = { isOpen: true, bufferedBytes: 0, send, ping() {}, close() {}, terminate() {} };
    const link = new Link(socket, { now: () => nowMs }, (bytes, lane) =>
      received.push({ bytes: Buffer.from(bytes), lane, atMs: nowMs }),
    );
    return { link, wire, received };
  };
  const a = endOf((): Link => b.link);
  const b = endOf((): Link => a.link);
  const advance = (ms: number) => {
    const endMs = nowMs + ms;
    for (;;) {
      const [next] = events.sort((x, y) => x.atMs - y.atMs);
      if (next === undefined || next.atMs > endMs) break;
      events.shift();
      nowMs = next.atMs;
      next.run();
    }
    nowMs = endMs;
  };
  return { a, b, advance, shape };
}

test('link: every message arrives once, unchanged and in the order of its lane', async () => {
  const message = fc.record({
    lane: fc.constantFrom<Lane>('control', 'call', 'bulk'),
    length: fc.oneof(fc.nat(20), fc.nat(300_000)),
    make: fc.constantFrom(noise, text),
    pauseMs: fc.constantFrom(0, 0, 30, 3000),
    mbit: fc.constantFrom(1, 10, 10_000),
  });
  const property = fc.property(fc.array(message, { maxLength: 20 }), fc.nat(300), (messages, rttMs) => {
    const { a, b, advance, shape } = wired({ mbit: 1, rttMs });
    const sent = messages.map(({ lane, length, make, pauseMs, mbit }, i) => {
      const bytes = make(length, i);
      shape.mbit = mbit;
      a.link.send(bytes, lane);
      advance(pauseMs);
      return { lane, bytes };
    });
    advance(600_000);
    const byLane = (all: { lane: Lane; bytes: Buffer }[]) =>
      all
        .sort((x, y) => x.lane.localeCompare(y.lane))
        .map(({ lane, bytes }) => `${lane} ${createHash('sha1').update(bytes).digest('hex')}`);
    expect(byLane(b.received)).toEqual(byLane(sent));
    expect(a.link.bufferedBytes).toBe(0);
  });
  await fc.assert(property, { numRuns: 60 });
});

test.each([
  { mbit: 1, rttMs: 1 },
  { mbit: 1, rttMs: 200 },
  { mbit: 10, rttMs: 80 },
])('link: transfers in both directions fill the wire, and other lanes overtake them (%o)', (shape) => {
  const { a, b, advance } = wired(shape);
  // A connection begins with a heartbeat and its response.
  for (const { link } of [a, b]) link.send(text(10), 'control');
  advance(shape.rttMs + 1);
  b.received.length = 0;
  for (const { link } of [a, b]) link.send(noise(4 * MIB), 'bulk');
  advance(1500);
  a.link.send(text(10), 'control');
  a.link.send(text(10), 'call');
  advance(500);
  expect(b.received.map(({ lane }) => lane)).toEqual(['control', 'call']);
  advance(600_000);
  for (const { received, wire } of [a, b]) {
    expect(received.at(-1)?.atMs).toBeLessThan((1.5 * 4 * MIB) / (125 * shape.mbit));
    expect(wire.queueMsMax).toBeLessThan(500);
  }
});

test('link: a path that becomes longer is not taken for a slow one', () => {
  const { a, b, advance, shape } = wired({ mbit: 100, rttMs: 1 });
  a.link.send(noise(MIB), 'bulk');
  advance(1000);
  shape.rttMs = 300;
  a.link.send(noise(7 * MIB), 'bulk');
  advance(10_000);
  expect(b.received).toHaveLength(2);
});

test('link: a burst that follows a sudden slowdown does not clog the wire', () => {
  const { a, advance, shape } = wired({ mbit: 1000, rttMs: 1 });
  for (const mbit of [1000, 1000, 1]) {
    shape.mbit = mbit;
    a.link.send(noise(MIB));
    advance(1000);
  }
  expect(a.wire.queueMsMax).toBeLessThan(500);
});

test('link: small calls are compressed together, but only if the wire is the limit', () => {
  const shareSentAt = (mbit: number) => {
    const { a, b, advance } = wired({ mbit, rttMs: 1 });
    for (let i = 0; i < 5000; i++) {
      a.link.send(text(999, i));
      advance(1);
    }
    advance(500);
    expect(b.received).toHaveLength(5000);
    return a.wire.bytes / 5_000_000;
  };
  expect(shareSentAt(1000)).toBeCloseTo(1);
  expect(shareSentAt(1)).toBeLessThan(0.2);
});

test('link: large calls on a fast wire do not stay compressed', () => {
  const { a, advance } = wired({ mbit: 10_000, rttMs: 1 });
  const shares = [1, 2].map(() => {
    const before = a.wire.bytes;
    for (let i = 0; i < 100; i++) {
      a.link.send(text(300_000, i));
      advance(30);
    }
    return (a.wire.bytes - before) / 30_000_000;
  });
  expect(shares[1]).toBeCloseTo(1);
});

test('link: a queued message can be withdrawn, one that has begun cannot, and closing sends the rest', () => {
  const { a, b, advance } = wired({ mbit: 1, rttMs: 1 });
  for (const id of [1, 2, 3]) a.link.send(noise(100_000 * id), 'call', id);
  expect([a.link.withdraw(1), a.link.withdraw(2)]).toEqual([false, true]);
  a.link.close(1000, '');
  expect(a.link.bufferedBytes).toBe(0);
  advance(60_000);
  expect(b.received.map(({ bytes }) => bytes.length)).toEqual([100_001, 300_001]);
});

test('link: a chunk or a message over its limit is refused', () => {
  const { link } = wired({ mbit: 1, rttMs: 1 }).a;
  const inflating = brotliCompressSync(Buffer.alloc(CHUNK_BYTES_MAX + 1));
  expect(() => link.receive(Buffer.concat([Buffer.of(4, 2), inflating]))).toThrow(/larger than/);
  const header = Buffer.alloc(5);
  header.writeUInt32LE(LIMITS.messageBytesMax + 1);
  expect(() => link.receive(chunkFrame('call', header, false))).toThrow(/announces a message/);
});

test('link: a backlog that has ended is reported once, as the peak', () => {
  const { a, advance, shape } = wired({ mbit: 1000, rttMs: 1 });
  for (const mbit of [1000, 1]) {
    shape.mbit = mbit;
    a.link.send(noise(MIB / 8));
    advance(3000);
  }
  expect(a.link.backlogMs).toBe(0);
  expect(a.link.takePeakBacklogMs()).toBeGreaterThan(450);
  expect(a.link.takePeakBacklogMs()).toBe(0);
});
