// The attempts of one append, against a batcher with scripted responses.

import { appendKeyOf, type Draft, type ErrorCode, MendlogError, newAppendDraft } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { describe, expect, test } from 'vitest';
import { newRetryBudget } from '../src/connections/retry-budget.js';
import { appendRetrier } from '../src/writes/resend-append.js';
import type { WriteBatcher } from '../src/writes/write-batcher.js';
import { type WriteHow, type WriteResult, WriteRun } from '../src/writes/write-run.js';

const RESULT: WriteResult = { version: '7-0000000000001', id: 7, acks: 2 };
const HOW: WriteHow = { level: 'QUORUM', order: undefined };

/** busy: OVERLOADED with a retry delay. */
type Answer = ErrorCode | 'done' | 'busy';

/** Returns the responses in order, repeating the last one. */
class ScriptedBatcher implements Pick<WriteBatcher, 'write'> {
  readonly drafts: Draft[] = [];
  readonly hows: WriteHow[] = [];
  readonly #answers: readonly Answer[];

  constructor(...answers: Answer[]) {
    this.#answers = answers;
  }

  write(partition: string, draft: Draft, how: WriteHow): Promise<WriteResult> {
    const answer = this.#answers[this.drafts.length] ?? this.#answers.at(-1) ?? 'done';
    this.drafts.push(draft);
    this.hows.push(how);
    const run = new WriteRun({ sequence: 0, partition, how, deadlineMs: 0, span: undefined }, 0);
    const result = run.add(draft);
    if (answer === 'done') run.acknowledge({ counter: 7, origin: '0000000000001' }, 2);
    else {
      const [code, details] =
        answer === 'busy' ? (['OVERLOADED', { retryAfterMs: 1 }] as const) : [answer, {}];
      run.fail(new MendlogError(code, `attempt ${this.drafts.length - 1}`, { details }));
    }
    return result;
  }
}

function retrierOf(batcher: ScriptedBatcher, budget = newRetryBudget()) {
  return appendRetrier({
    timeoutMs: 5000,
    batcher,
    budget,
    pending: { track: (retry) => retry },
    runtime: systemRuntime,
  });
}

function append(batcher: ScriptedBatcher, budget = newRetryBudget()): Promise<WriteResult> {
  const retrier = retrierOf(batcher, budget);
  return batcher.write('p', newAppendDraft(systemRuntime, 'p', Buffer.from('x')), { ...HOW, retrier });
}

describe('retried append', () => {
  test('retried append: an attempt with an unknown outcome is retried with the same key and the next attempt number', async () => {
    const batcher = new ScriptedBatcher('WRITE_TIMEOUT', 'CONNECTION_LOST', 'INTERNAL', 'done');
    expect(await append(batcher)).toEqual(RESULT);
    const keys = batcher.drafts.map((draft) => Buffer.from(appendKeyOf(draft)).toString('hex'));
    expect(new Set(keys).size).toBe(1);
    expect(batcher.drafts.map(({ keyPart }) => keyPart[0])).toEqual([0, 1, 2, 3]);
    // Each retry is sent as its own group, so its result can reflect earlier attempts.
    expect(batcher.hows.map(({ isRetry }) => isRetry === true)).toEqual([false, true, true, true]);
  });

  test('retried append: appends that failed together are resent in call order', async () => {
    const values = Array.from({ length: 100 }, (_, i) => `${i}`);
    const batcher = new ScriptedBatcher(...values.map((): Answer => 'CONNECTION_LOST'), 'done');
    const retrier = retrierOf(batcher);
    await Promise.all(
      values.map((value) =>
        batcher.write('p', newAppendDraft(systemRuntime, 'p', Buffer.from(value)), { ...HOW, retrier }),
      ),
    );
    expect(batcher.drafts.map(({ value }) => Buffer.from(value).toString())).toEqual([...values, ...values]);
  });

  test.each<ErrorCode>(['UNAVAILABLE', 'OVERLOADED', 'UNREACHABLE', 'TOO_LARGE', 'CLOSED'])(
    'retried append: a first attempt that wrote nothing fails with its original error (%s)',
    async (code) => {
      const batcher = new ScriptedBatcher(code);
      await expect(append(batcher)).rejects.toMatchObject({ code });
      expect(batcher.drafts).toHaveLength(1);
    },
  );

  test('retried append: once an outcome is unknown, refusals of later attempts leave it unknown', async () => {
    for (const refusal of ['UNAVAILABLE', 'TOO_FEW_NODES'] as const) {
      const batcher = new ScriptedBatcher('CONNECTION_LOST', refusal);
      await expect(append(batcher)).rejects.toMatchObject({ code: 'CONNECTION_LOST' });
    }
  });

  test('retried append: attempts are bounded', async () => {
    const batcher = new ScriptedBatcher('WRITE_TIMEOUT');
    await expect(append(batcher)).rejects.toMatchObject({ code: 'WRITE_TIMEOUT', message: 'attempt 3' });
    expect(batcher.drafts).toHaveLength(4);
  });

  test('retried append: an append rejected by a busy node is resent as the same attempt, a few times', async () => {
    const batcher = new ScriptedBatcher('busy', 'CONNECTION_LOST', 'busy', 'done');
    expect(await append(batcher)).toEqual(RESULT);
    expect(batcher.drafts.map(({ keyPart }) => keyPart[0])).toEqual([0, 0, 1, 1]);
    const busy = new ScriptedBatcher('busy');
    await expect(append(busy)).rejects.toMatchObject({ code: 'OVERLOADED' });
    expect(busy.drafts).toHaveLength(4);
  });

  test.each<ErrorCode>(['TRIMMED', 'FENCED'])(
    'retried append: an append rejected only because of its version is resent as the same attempt, a limited number of times (%s)',
    async (code) => {
      const batcher = new ScriptedBatcher(code, 'CONNECTION_LOST', code, 'done');
      expect(await append(batcher)).toEqual(RESULT);
      expect(batcher.drafts.map(({ keyPart }) => keyPart[0])).toEqual([0, 0, 1, 1]);
      const refusing = new ScriptedBatcher(code);
      await expect(append(refusing)).rejects.toMatchObject({ code });
      expect(refusing.drafts).toHaveLength(4);
    },
  );

  test('retried append: retries to busy nodes are limited to a tenth of successful calls', async () => {
    const budget = newRetryBudget();
    while (budget.spend());
    const busy = new ScriptedBatcher('busy');
    await expect(append(busy, budget)).rejects.toMatchObject({ code: 'OVERLOADED' });
    expect(busy.drafts).toHaveLength(1);
    // Each success earns a tenth; one more covers rounding errors.
    for (let i = 0; i <= 10; i++) await append(new ScriptedBatcher('done'), budget);
    const once = new ScriptedBatcher('busy');
    await expect(append(once, budget)).rejects.toMatchObject({ code: 'OVERLOADED' });
    expect(once.drafts).toHaveLength(2);
  });
});
