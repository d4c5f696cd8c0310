// An error whose outcome is unknown may quote the refusal of another node. It must leave out that refusal's "nothing
// was written".
import { expect, test } from 'vitest';
import { drainingError, reasonOf } from '../../src/index.ts';

test.each([
  [drainingError().message, 'the server is shutting down'],
  [
    'no majority (the disk is full: nothing was written): nothing was written',
    'no majority (the disk is full)',
  ],
  ['timed out', 'timed out'],
])('unknown outcomes: a quoted refusal does not claim that nothing was written (%s)', (message, reason) => {
  expect(reasonOf({ message })).toBe(reason);
});
