// Each attempt of a retried write gets a span in its caller's trace. Tracing is mocked with AsyncLocalStorage, which
// is also how OpenTelemetry finds the parent of a span.
import { AsyncLocalStorage } from 'node:async_hooks';
import { decodeItems, MendlogError, newAppendDraft } from '@mendlog/core';
import { systemRuntime as runtime } from '@mendlog/transport/system-runtime';
import { expect, test, vi } from 'vitest';
import type { NodePool } from '../src/connections/node-pool.js';
import { newRetryBudget } from '../src/connections/retry-budget.js';
import { appendRetrier } from '../src/writes/resend-append.js';
import { SeenCounters } from '../src/writes/seen-counters.js';
import { WriteBatcher } from '../src/writes/write-batcher.js';

const caller = new AsyncLocalStorage<string>();
const ended: string[] = [];

vi.mock('@mendlog/transport/tracing', () => ({
  isTracing: () => true,
  startSpan() {
    const parent = caller.getStore();
    return { end: (error?: MendlogError) => ended.push(`${parent} ${error?.code ?? 'ok'}`) };
  },
}));

test("traced retries: each attempt has a span in its caller's trace, and the original value", async () => {
  const values: string[] = [];
  async function mutate({ packed }: { packed: Uint8Array }) {
    for (const frame of decodeItems(packed)) values.push(String(Buffer.from(frame.subarray(-1))));
    if (values.length <= 2) throw new MendlogError('CONNECTION_LOST', 'lost');
    return { counters: [1, 2], acks: [2, 2], origins: ['0k3v9x2m7q1ab'], originOf: [0, 0], refused: [] };
  }
  const node = { isOpen: true, isResponsive: true, call: { batches: { write: { mutate } } } };
  const pool = {
    runtime,
    pick: () => node,
    isTripped: () => false,
    isBypassed: () => false,
    recordOutcome() {},
    expectUsable() {},
  };
  const batcher = new WriteBatcher(pool as unknown as NodePool, new SeenCounters(), 60_000);
  const retrier = appendRetrier({
    timeoutMs: 5000,
    runtime,
    batcher,
    budget: newRetryBudget(),
    pending: { track: (retry) => retry },
  });
  const how = { level: undefined, order: undefined, retrier };
  const reused = Buffer.alloc(1);
  const append = (text: string) => batcher.write('p', newAppendDraft(runtime, 'p', reused.fill(text)), how);
  await Promise.all(['a', 'b'].map((name) => caller.run(name, append, name)));
  expect(ended.sort()).toEqual(['a CONNECTION_LOST', 'a ok', 'b CONNECTION_LOST', 'b ok']);
  expect(values.sort()).toEqual(['a', 'a', 'b', 'b']);
});
