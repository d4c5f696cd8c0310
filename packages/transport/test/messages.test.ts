// The messages of a connection: golden bytes, and what is refused.
import { MendlogError } from '@mendlog/core';
import * as fc from 'fast-check';
import { Packr } from 'msgpackr';
import { describe, expect, test } from 'vitest';
import { decodeRequest, decodeResponse, encodeRequest, encodeResponse } from '../src/messages.ts';

const decodeCall = (bytes: Uint8Array) => {
  const message = decodeRequest(bytes);
  if (message.type !== 'query' && message.type !== 'mutation') throw new Error(`a ${message.type}`);
  return message;
};
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
const pack = (value: unknown) => new Packr({ useRecords: false }).pack(value);

const REQUEST = {
  id: 7,
  type: 'mutation',
  path: 'peer.store',
  input: { packed: Uint8Array.of(1, 2, 3) },
  timeoutMs: 2000,
} as const;
const REQUEST_HEX = '95'
  .concat('07', '01', 'aa', Buffer.from('peer.store').toString('hex'))
  .concat('de0001', 'a6', Buffer.from('packed').toString('hex'), 'c403', '010203', 'cd07d0');

describe('messages', () => {
  test('messages: a request matches the golden wire bytes', () => {
    expect(hex(encodeRequest(REQUEST))).toBe(REQUEST_HEX);
    const { input, ...rest } = decodeCall(Buffer.from(REQUEST_HEX, 'hex'));
    expect(rest).toEqual({ id: 7, type: 'mutation', path: 'peer.store', timeoutMs: 2000 });
    expect(input).toEqual({ packed: Buffer.of(1, 2, 3) });
  });

  test('messages: a cancellation matches the golden wire bytes', () => {
    expect(hex(encodeRequest({ id: 7, type: 'cancel' }))).toBe('920703');
    expect(decodeRequest(Buffer.from('920703', 'hex'))).toEqual({ id: 7, type: 'cancel' });
  });

  test('messages: a subscription matches the golden wire bytes', () => {
    const subscribe = { id: 7, type: 'subscription', path: 'a', input: 1, creditBytes: 1000 } as const;
    const credit = { id: 7, type: 'credit', creditBytes: 1000 } as const;
    const item = { id: 7, type: 'item', data: 'a' } as const;
    const end = { id: 7, type: 'end' } as const;
    expect(hex(encodeRequest(subscribe))).toBe('950702a16101cd03e8');
    expect(hex(encodeRequest(credit))).toBe('930704cd03e8');
    expect(hex(encodeResponse(item))).toBe('930702a161');
    expect(hex(encodeResponse(end))).toBe('920703');
    for (const message of [subscribe, credit]) expect(decodeRequest(encodeRequest(message))).toEqual(message);
    for (const message of [item, end]) expect(decodeResponse(encodeResponse(message))).toEqual(message);
  });

  test('messages: responses match the golden wire bytes', () => {
    const answer = { id: 1, type: 'answer', data: [1, 'a'] } as const;
    expect(hex(encodeResponse(answer))).toBe('9301009201a161');
    expect(decodeResponse(Buffer.from('9301009201a161', 'hex'))).toEqual(answer);
    const refusal = { id: 2, type: 'refusal', error: { code: 'CLOSED', message: 'm' } } as const;
    expect(decodeResponse(encodeResponse(refusal))).toEqual(refusal);
  });

  test.each([
    ['no message at all', Buffer.alloc(0)],
    ['not an array', pack({ id: 1 })],
    ['a number', pack(5)],
    ['too few fields', pack([1, 0, 'a', null])],
    ['too many fields', pack([1, 0, 'a', null, 5, 6])],
    ['a non-numeric id', pack(['1', 0, 'a', null, 5])],
    ['a non-integer id', pack([1.5, 0, 'a', null, 5])],
    ['an unknown type', pack([1, 9, 'a', null, 5])],
    ['a call without fields', pack([1, 0])],
    ['a cancellation with extra fields', pack([1, 3, 'a'])],
    ['zero credit', pack([1, 4, 0])],
    ['negative credit', pack([1, 4, -1])],
    ['unbounded credit', pack([1, 4, Number.POSITIVE_INFINITY])],
    ['a subscription without credit', pack([1, 2, 'a', null])],
    ['an unbounded timeout', pack([1, 0, 'a', null, Number.POSITIVE_INFINITY])],
    ['a path that is not a string', pack([1, 0, 5, null, 5])],
    ['a zero timeout', pack([1, 0, 'a', null, 0])],
    ['a non-numeric timeout', pack([1, 0, 'a', null, Number.NaN])],
    ['bytes after the end', Buffer.concat([encodeRequest(REQUEST), Buffer.of(0)])],
    ['an array shorter than its declared length', Buffer.from('ddffffffff00', 'hex')],
    ['nested arrays with huge declared lengths', Buffer.from('dd00ffffff'.repeat(200), 'hex')],
    ['nested maps with huge declared sizes', Buffer.from('df00ffffffa161'.repeat(200), 'hex')],
    ['arrays nested deeply enough to overflow the stack', Buffer.alloc(1_000_000, 0x91)],
  ])('messages: a malformed request is refused (%s)', (_, bytes) => {
    expect(() => decodeRequest(bytes)).toThrow(expect.objectContaining({ code: 'MALFORMED' }));
  });

  test.each([
    ['an unknown kind', pack([1, 9, null])],
    ['an end message with extra fields', pack([1, 3, null])],
    ['an item without a value', pack([1, 2])],
    ['an error without a code', pack([1, 1, { message: 'm' }])],
    ['an error with an unknown code', pack([1, 1, { code: 'TOO_BAD', message: 'm' }])],
    ['an error with an inherited code', pack([1, 1, { code: 'toString', message: 'm' }])],
    ['an error without a message', pack([1, 1, { code: 'CLOSED' }])],
    ['no error', pack([1, 1, null])],
  ])('messages: a malformed response is rejected (%s)', (_, bytes) => {
    expect(() => decodeResponse(bytes)).toThrow(expect.objectContaining({ code: 'MALFORMED' }));
  });

  test('messages: arbitrary bytes decode to a message or fail with MALFORMED (random bytes)', async () => {
    const bytes = fc.oneof(
      fc.uint8Array({ maxLength: 60 }),
      // Begins as a request does, so that more of it is read.
      fc.uint8Array({ maxLength: 60 }).map((rest) => Uint8Array.of(0x95, 1, 0, 0xa1, 0x61, ...rest)),
    );
    await fc.assert(
      fc.property(bytes, (bytes) => {
        for (const decode of [decodeRequest, decodeResponse]) {
          try {
            decode(bytes);
          } catch (error) {
            expect(error).toBeInstanceOf(MendlogError);
            expect(error).toMatchObject({ code: 'MALFORMED' });
          }
        }
      }),
      { numRuns: 1000 },
    );
  });

  test('messages: one message cannot change how the next one is read (record definitions, prototypes)', () => {
    // MessagePack's record extension defines structures for ids from 0x40 on: an id such as 64 must stay a number.
    for (let id = 0x40; id < 0x80; id++) {
      const definition = Buffer.concat([Buffer.of(0xd4, 0x72, id), pack(['a', 'b']), pack(1), pack(2)]);
      try {
        decodeRequest(definition);
      } catch {
        // Refused or not, what counts is what follows.
      }
      expect(decodeRequest(encodeRequest({ ...REQUEST, id }))).toMatchObject({ id });
    }
    const polluted = Buffer.concat([
      Buffer.from('95070100', 'hex').subarray(0, 3),
      pack('a'),
      Buffer.of(0x81, 0xa9),
      Buffer.from('__proto__'),
      pack({ isAdmin: true }),
      pack(5),
    ]);
    const { input } = decodeCall(polluted);
    expect(Object.getPrototypeOf(input)).toBe(Object.prototype);
    expect(Object.hasOwn(Object.prototype, 'isAdmin')).toBe(false);
  });
});
