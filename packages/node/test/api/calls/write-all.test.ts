// Which conditional JSON writes a server sends again after an unknown outcome, and how often.
import { type ErrorCode, MendlogError } from '@mendlog/core';
import type { AtomicWrite, SerialOutcome } from '@mendlog/core/extensions';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { writeAllOver } from '../../../src/api/calls/records/write-all.ts';
import { LOCAL_CALLER } from '../../../src/protocol/request-caller.ts';
import { SENDS_MAX } from '../../../src/quorum/group-writer.ts';

const value = new Uint8Array(1);
const WRITES = {
  put: [{ put: 'k', value, ifAbsent: true }],
  append: [{ append: value, ifHead: 0 }],
  both: [{ append: value }, { delete: 'k' }],
} satisfies Record<string, AtomicWrite<Uint8Array>[]>;
const WRITTEN: SerialOutcome = {
  ok: true,
  firstCounter: 1,
  origin: '0000000000000',
  acks: 2,
  level: 'QUORUM',
};

test.each<[keyof typeof WRITES, string | undefined, ErrorCode[], number, string]>([
  ['put', undefined, ['WRITE_TIMEOUT'], 1, 'WRITE_TIMEOUT'],
  ['both', undefined, ['CONNECTION_LOST'], 1, 'CONNECTION_LOST'],
  ['put', undefined, ['UNREACHABLE'], 2, 'OK'],
  ['put', 'key', ['CONFLICT'], 1, 'CONFLICT'],
  ['both', 'key', ['WRITE_TIMEOUT'], 2, 'OK'],
  ['append', undefined, ['WRITE_TIMEOUT'], 2, 'OK'],
  ['put', 'key', ['CONNECTION_LOST', 'CONFLICT'], 2, 'CONNECTION_LOST'],
  ['append', undefined, Array(20).fill('WRITE_TIMEOUT'), SENDS_MAX, 'WRITE_TIMEOUT'],
])(
  'writeAll: only a write that the owner can recognize is repeated (%s, key %s, case %#)',
  async (kind, idempotencyKey, errors, sends, code) => {
    let sent = 0;
    const runtime = Object.assign(Object.create(systemRuntime), { pause: async () => {} });
    const writeAll = writeAllOver(runtime, {
      async writeAll() {
        const failure = errors[sent++];
        return [
          failure === undefined ? WRITTEN : { ok: false, error: new MendlogError(failure, 'why').toShape() },
        ];
      },
    });
    const result = await writeAll(
      { partitionId: 'p@serial', idempotencyKey },
      WRITES[kind],
      LOCAL_CALLER,
    ).then(
      () => 'OK',
      (error: MendlogError) => error.code,
    );
    expect([sent, result]).toEqual([sends, code]);
  },
);
