// Which replica a key read believes when one reports a record and another reports the key as absent, depending on
// their purge watermarks.
import { expect, test } from 'vitest';
import type { KeyState } from '../../src/protocol/key-claims.ts';
import { winnerOf } from '../../src/quorum/key-reads/key-winner.ts';
import { version } from '../support/bytes.ts';

const answer = (state: KeyState, purgedTo: number) => ({
  states: [state],
  frames: [],
  trimmedTo: [0],
  purgedTo: [purgedTo],
});

test.each([
  { heldAt: 0, lackedAt: 13, holder: 'a' },
  { heldAt: 0, lackedAt: 14, holder: undefined },
  { heldAt: 14, lackedAt: 29, holder: undefined },
  { heldAt: 29, lackedAt: 14, holder: 'a' },
  { heldAt: 29, lackedAt: 29, holder: 'a' },
])(
  'key winner: the replica with the higher purge watermark wins (record=14, watermark with record=$heldAt, without=$lackedAt)',
  ({ heldAt, lackedAt, holder }) => {
    const held = { version: version(14), attempt: 0, tag: new Uint8Array(16) };
    const answers = new Map([
      ['a', answer(held, heldAt)],
      ['b', answer('absent', lackedAt)],
    ]);
    expect(winnerOf(answers, 0)?.holder).toBe(holder);
  },
);
