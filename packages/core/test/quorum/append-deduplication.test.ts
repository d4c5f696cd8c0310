import { expect, test } from 'vitest';
import { packItems } from '../../src/protocol/packed.ts';
import { AppendDeduplication } from '../../src/quorum/writes/append-deduplication.ts';
import type { WriteRequest } from '../../src/quorum/writes/write-queue.ts';

/** Looks up a trimmed append that one of three replicas remembers. Another may have held it, and cannot tell. */
function lookUpForgotten(completes: number | undefined, settles: boolean) {
  const trimmed = { version: { counter: 7, origin: 'a' }, attempt: 0, holders: 1, strangers: 1 };
  const levels: unknown[] = [];
  const lookups = new AppendDeduplication(
    {
      submit({ levelOf }, respond) {
        levels.push(levelOf('p'));
        respond([{ ok: true, frame: undefined, repaired: false, trimmed }]);
      },
    },
    () => ['a', 'b', 'c'],
  );
  const request: Partial<WriteRequest> = { groups: [packItems('p', [])], levelOf: () => 'QUORUM', settles };
  const appends = [{ question: { partition: 'p', key: new Uint8Array(1) }, completes }];
  let outcome = 'no response';
  lookups.lookUp(request as WriteRequest, [{ group: 0, appends }], (outcomes) => {
    const own = outcomes.get(0);
    outcome = own === undefined ? 'written again' : own.ok ? 'found' : own.error.code;
  });
  return { levels, outcome };
}

test.each([
  ['settling', 0, true, 'WRITE_TIMEOUT'],
  ['the first retry', 0, false, 'WRITE_TIMEOUT'],
  ['a later retry', undefined, false, 'written again'],
])('a trimmed append that too few replicas remember: %s', (_, completes, settles, outcome) => {
  expect(lookUpForgotten(completes, settles)).toEqual({ levels: ['QUORUM', 'ALL'], outcome });
});
