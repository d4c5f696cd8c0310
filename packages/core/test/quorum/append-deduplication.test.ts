import { expect, test } from 'vitest';
import { packItems } from '../../src/protocol/packed.ts';
import { AppendDeduplication } from '../../src/quorum/writes/append-deduplication.ts';
import { encodeDraft } from '../../src/record/record.ts';

/** Looks up a trimmed append that one of three replicas remembers. Another may have held it, and cannot tell. */
function lookUpForgotten(attempt: number, settles: boolean) {
  const trimmed = { version: { counter: 7, origin: 'a' }, attempt: 0, holders: 1, strangers: 1 };
  const levels: unknown[] = [];
  let outcome = 'no response';
  const appends = new AppendDeduplication(
    {
      submit() {
        outcome = 'written again';
      },
    },
    {
      submit({ levelOf }, respond) {
        levels.push(levelOf('p'));
        respond([{ ok: true, frame: undefined, repaired: false, trimmed }]);
      },
    },
    () => ['a', 'b', 'c'],
  );
  const draft = encodeDraft({ value: new Uint8Array(1), append: { id: new Uint8Array(16), attempt } });
  appends.write({ groups: [packItems('p', [draft])], levelOf: () => 'QUORUM', settles }, ([own]) => {
    outcome = own?.ok === false ? own.error.code : 'found';
  });
  return { levels, outcome };
}

test.each([
  ['settling', 0, true, 'WRITE_TIMEOUT'],
  ['the first retry', 1, false, 'WRITE_TIMEOUT'],
  ['a later retry', 2, false, 'written again'],
])('a trimmed append that too few replicas remember: %s', (_, attempt, settles, outcome) => {
  expect(lookUpForgotten(attempt, settles)).toEqual({ levels: ['QUORUM', 'ALL'], outcome });
});
