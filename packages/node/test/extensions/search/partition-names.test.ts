import { MendlogError } from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import { expect, test } from 'vitest';
import { partitionsWithPrefix } from '../../../src/extensions/search/partition-names.ts';

test('partition names: a listing that is too large is split until it has every name', async () => {
  const names = ['a', 'a@serial', 'a.1', 'a.2', 'a.3@serial', 'aZ', 'a_', 'b-', '9'];
  const listed = await partitionsWithPrefix('', async ([pattern = '']) => {
    const matching = names.filter((name) => covers(pattern, name));
    if (matching.length > 2) throw new MendlogError('TOO_LARGE', 'too many');
    return matching;
  });
  expect(listed).toEqual(expect.arrayContaining(names));
});
