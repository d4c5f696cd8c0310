import { draftOf } from '@mendlog/core';
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { NodePool } from '../src/connections/pick-and-pool-nodes.ts';
import { DEFAULT_RETRIES } from '../src/writes/retry-limits-and-backoff.ts';
import { SeenCounters } from '../src/writes/seen-counters.ts';
import { WriteBatcher } from '../src/writes/write-batcher.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

beforeEach(() => {
  useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'performance'] });
});

afterEach(() => {
  useRealTimers();
});

const HOW = { level: undefined, order: undefined, isSerial: false };

/** Fake nodes that respond on demand. Each serves the partition that has its name. */
class Nodes {
  /** Callbacks that complete the pending requests. */
  readonly requests: { readonly node: string; readonly answer: () => void }[] = [];
  readonly #connections = new Map<string, object>();

  get pool(): NodePool {
    const pick = (partition: string) => {
      const known = this.#connections.get(partition) ?? this.#connection(partition);
      this.#connections.set(partition, known);
      return known;
    };
    return {
      runtime: systemRuntime,
      timeoutMs: 5000,
      isReady: true,
      pick,
      isTripped: () => false,
      isBypassed: () => false,
      recordOutcome: () => {},
      expectUsable: () => {},
    } as unknown as NodePool;
  }

  async answer(): Promise<void> {
    this.requests.shift()?.answer();
    await turn();
  }

  #connection(node: string): object {
    let head = 0;
    const mutate = () =>
      new Promise((resolve) => {
        head += 10;
        const answer = {
          counters: [head],
          acks: [2],
          origins: ['0k3v9x2m7q1ab'],
          originOf: [0],
          refused: [],
        };
        this.requests.push({ node, answer: () => resolve(answer) });
      });
    return { isOpen: true, call: { batches: { write: { mutate } } } };
  }
}

/** Lets pending callbacks run. */
async function turn(): Promise<void> {
  await vi.advanceTimersByTimeAsync(0);
}

function writerOf(nodes: Nodes) {
  const batcher = new WriteBatcher(nodes.pool, new SeenCounters(), DEFAULT_RETRIES);
  return (node: string) => batcher.write(node, draftOf({ value: new Uint8Array(1) }), HOW);
}

describe('write batcher', () => {
  test('write batcher: after a response, calls are held for batching only while another response is expected', async () => {
    const nodes = new Nodes();
    const write = writerOf(nodes);
    const first = write('a');
    await turn();
    await vi.advanceTimersByTimeAsync(12);
    const other = write('b');
    await turn();
    await nodes.answer();
    await first;
    const next = [write('a'), write('a')];
    await turn();
    expect(nodes.requests.map(({ node }) => node)).toEqual(['b']);
    await nodes.answer();
    await other;
    // One request, sent immediately because no other response is due.
    expect(nodes.requests.map(({ node }) => node)).toEqual(['a']);
    await nodes.answer();
    await Promise.all(next);
  });

  test('write batcher: writes that alternate between levels are not paced, up to 512 requests', async () => {
    const nodes = new Nodes();
    const batcher = new WriteBatcher(nodes.pool, new SeenCounters(), DEFAULT_RETRIES);
    const writes = Array.from({ length: 516 }, (_, i) =>
      batcher.write('a', draftOf({ value: new Uint8Array(1) }), { ...HOW, level: i % 2 ? 'ONE' : 'QUORUM' }),
    );
    await turn();
    expect(nodes.requests).toHaveLength(512);
    for (let i = 0; i < 512; i++) await nodes.answer();
    // Later writes can join the last one, so it waits as usual.
    expect(nodes.requests).toHaveLength(3);
    while (nodes.requests.length > 0) await nodes.answer();
    await Promise.all(writes);
  });

  test('write batcher: an unresponsive node does not delay writes to the others', async () => {
    const nodes = new Nodes();
    const write = writerOf(nodes);
    void write('silent');
    await turn();
    const silent = nodes.requests.pop();
    await vi.advanceTimersByTimeAsync(20);
    const first = write('a');
    await turn();
    await vi.advanceTimersByTimeAsync(12);
    await nodes.answer();
    await first;
    void write('a');
    await turn();
    expect(nodes.requests.map(({ node }) => node)).toEqual(['a']);
    expect(silent?.node).toBe('silent');
  });
});
