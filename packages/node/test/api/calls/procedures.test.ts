// What every procedure of a binary connection has in common, whether it is called by a standard tRPC client or directly.

import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { beforeEach, describe, expect, test } from 'vitest';
import type { CallContext, HandlerTable } from '../../../src/api/calls/call-pipeline.ts';
import { errorShapeOf } from '../../../src/api/calls/error-shape.ts';
import { dispatchCall as dispatchIn, type IncomingCall } from '../../../src/api/http/binary-dispatch.ts';
import { AdmissionControl } from '../../../src/api/overload/admission-control.ts';
import { API, router } from '../../../src/process/all-calls.ts';
import { ANYONE, PEER } from '../../../src/protocol/identity.ts';
import { abandonmentOf } from '../../../src/protocol/request-caller.ts';

const dispatchCall = dispatchIn.bind(undefined, API.declarations);

interface Way {
  readonly how: string;
  readonly type: 'query' | 'mutation';
  readonly path: string;
  readonly input: unknown;
  readonly malformed: unknown;
  readonly valid: unknown;
  readonly ask: (ctx: CallContext, call: IncomingCall) => Promise<unknown>;
}

/** As standard tRPC clients do. */
async function askByTrpc(ctx: CallContext, { input }: IncomingCall): Promise<unknown> {
  return await Reflect.apply(router.createCaller(ctx).antiEntropy.preview, undefined, [input]);
}

/** Three quarters of the gate's, which clients get. */
const BYTES_FOR_A_CLIENT = 750;

const WAYS: readonly Way[] = [
  {
    how: 'by a tRPC client',
    type: 'query',
    path: 'antiEntropy.preview',
    input: { partitionId: 'p1' },
    malformed: { partitionId: 7 },
    valid: { pairs: [] },
    ask: askByTrpc,
  },
  {
    how: 'in JSON',
    type: 'query',
    path: 'antiEntropy.preview',
    input: { partitionId: 'p1' },
    malformed: { partitionId: 7 },
    valid: { pairs: [] },
    ask: dispatchCall,
  },
  {
    how: 'in binary',
    type: 'query',
    path: 'batches.head',
    input: { partition: 'p1' },
    malformed: { partition: 7 },
    valid: { head: 7 },
    ask: dispatchCall,
  },
  {
    how: 'by a peer',
    type: 'mutation',
    path: 'peer.trim',
    input: { partition: 'p1', counter: 5 },
    malformed: { partition: 'p1', counter: 'five' },
    valid: { trimmedTo: 5 },
    ask: dispatchCall,
  },
];

let gate: AdmissionControl;
let asked: unknown[][];
let warned: unknown[];
let answer: () => unknown;

beforeEach(() => {
  gate = new AdmissionControl({ callsMax: 4, bytesMax: 1000 });
  asked = [];
  warned = [];
  answer = () => {
    throw new MendlogError('TRIMMED', 'the records are gone', { details: { to: 5 } });
  };
});

/** Resolves to the response, or to the error that the caller sees. */
async function outcomeOf(
  { ask, path, type }: Pick<Way, 'ask' | 'path' | 'type'>,
  input: unknown,
  context: Partial<CallContext> = {},
) {
  const handlers: HandlerTable = new Map(
    WAYS.map((way) => [
      way.path,
      async (given) => {
        asked.push([way.path, given]);
        return answer();
      },
    ]),
  );
  const log = {
    debug() {},
    info() {},
    warn: (message: string, facts: unknown) => warned.push([message, facts]),
  };
  const ctx = {
    handlers,
    log,
    identity: PEER,
    spend: () => {},
    abandonment: abandonmentOf(new AbortController().signal),
    bytes: 100,
    gate,
    clock: systemRuntime,
    deadlineMs: Number.POSITIVE_INFINITY,
    ...context,
  };
  try {
    return await ask(ctx, { type, path, input });
  } catch (thrown) {
    return errorShapeOf(thrown);
  }
}

describe.each(WAYS)('procedures ($how)', (way) => {
  const { how, path, input, malformed, valid } = way;

  test(`procedures: a MendlogError reaches the caller unchanged, and is not logged (${how})`, async () => {
    const outcome = await outcomeOf(way, input);
    expect(outcome).toEqual({ code: 'TRIMMED', message: 'the records are gone', details: { to: 5 } });
    expect(asked).toEqual([[path, input]]);
    expect(warned).toEqual([]);
  });

  test(`procedures: an unexpected error is logged, and the caller sees only a generic message (${how})`, async () => {
    const secret = new Error('a path of the machine');
    answer = () => {
      throw secret;
    };
    const outcome = await outcomeOf(way, input);
    expect(outcome).toEqual({ code: 'INTERNAL', message: 'internal error; see the node log' });
    expect(warned).toEqual([['a procedure failed', { path, error: secret }]]);
  });

  test(`procedures: malformed input is rejected with the field name, without calling the handler or logging (${how})`, async () => {
    const outcome = await outcomeOf(way, malformed);
    expect(outcome).toMatchObject({
      code: 'BAD_REQUEST',
      message: expect.stringMatching(/^(partition|counter)/),
    });
    expect([asked, warned]).toEqual([[], []]);
  });

  test(`procedures: the handler's response is returned unchanged (${how})`, async () => {
    answer = () => valid;
    expect(await outcomeOf(way, input)).toEqual(valid);
    expect([asked.length, warned]).toEqual([1, []]);
  });

  test(`procedures: a call and its bytes are counted while in flight, however it ends (${how})`, async () => {
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const { promise: begun, resolve: begin } = Promise.withResolvers<void>();
    answer = async () => {
      begin();
      await ended;
      return valid;
    };
    const outcome = outcomeOf(way, input, { bytes: BYTES_FOR_A_CLIENT });
    await begun;
    expect(gate.calls).toBe(1);
    end();
    expect(await outcome).toEqual(valid);
    answer = () => {
      throw new Error('unforeseen');
    };
    // Each has room only where the one before it has left its bytes.
    for (const what of [input, malformed, input]) {
      const outcome = await outcomeOf(way, what, { bytes: BYTES_FOR_A_CLIENT });
      expect(outcome).toMatchObject({ code: what === malformed ? 'BAD_REQUEST' : 'INTERNAL' });
      expect(gate.calls).toBe(0);
    }
  });

  test(`procedures: at capacity, a call is rejected without calling the handler (${how})`, async () => {
    expect(await outcomeOf(way, input, { bytes: 1001 })).toMatchObject({ code: 'OVERLOADED' });
    expect([asked, gate.calls, gate.refused]).toEqual([[], 0, 1]);
  });

  test(`procedures: a call abandoned by its caller while queued is not started (${how})`, async () => {
    const gone = { code: 'REQUEST_TIMEOUT' };
    expect(await outcomeOf(way, input, { deadlineMs: performance.now() })).toMatchObject(gone);
    const abandonment = abandonmentOf(AbortSignal.abort());
    expect(await outcomeOf(way, input, { abandonment })).toMatchObject(gone);
    expect([asked, gate.calls]).toEqual([[], 0]);
  });
});

describe('peer procedures', () => {
  const way = WAYS[3] as Way;

  test('procedures: a caller without the secret is refused, even when the node is at capacity', async () => {
    for (const bytes of [100, 1001]) {
      expect(await outcomeOf(way, way.input, { identity: ANYONE, bytes })).toMatchObject({
        code: 'UNAUTHORIZED',
      });
    }
    expect([asked, gate.refused]).toEqual([[], 0]);
  });

  test('procedures: a gateway does not serve peer procedures', async () => {
    expect(await outcomeOf(way, way.input, { handlers: new Map() })).toMatchObject({ code: 'NOT_FOUND' });
    expect(asked).toEqual([]);
  });
});

test.each([
  ['mutation', 'antiEntropy.preview'],
  ['subscription', 'batches.head'],
  ['query', 'batches.follow'],
  ['query', 'antiEntropy'],
  ['query', 'antiEntropy.preview.more'],
  ['query', ''],
  ['query', '__proto__'],
  ['query', 'antiEntropy.constructor'],
  ['query', 'constructor.name'],
] as const)(
  'procedures: an undeclared procedure is rejected without calling a handler (%s %s)',
  async (type, path) => {
    const ask = (ctx: CallContext, { input }: IncomingCall) => dispatchCall(ctx, { type, path, input });
    const outcome = await outcomeOf({ ask, type: 'query', path }, {});
    expect(outcome).toMatchObject({ code: 'NOT_FOUND', message: `unknown ${type} ${path}` });
    expect([asked, warned]).toEqual([[], []]);
  },
);

test.each(WAYS.slice(0, 2))(
  'procedures: a response that violates its schema is an internal error, and is logged ($how)',
  async (way) => {
    answer = () => ({ partitionId: 7 });
    expect(await outcomeOf(way, way.input)).toMatchObject({ code: 'INTERNAL' });
    expect(warned).toEqual([['a procedure failed', expect.objectContaining({ path: way.path })]]);
  },
);
