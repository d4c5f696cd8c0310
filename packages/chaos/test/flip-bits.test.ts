import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Seeded } from '@mendlog/engine/conformance';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { flipBits } from '../src/combined/flip-bits.ts';

test('flip: corrupts real data even when zero-filled files are much larger (seeds 1 to 10)', () => {
  using folder = temporaryFolder();
  const data = Buffer.alloc(20_000, 'a line\n');
  writeFileSync(join(folder.path, 'reserve'), Buffer.alloc(500_000));
  for (let seed = 1; seed <= 10; seed++) {
    writeFileSync(join(folder.path, 'data'), data);
    flipBits(folder.path, new Seeded(seed));
    expect(readFileSync(join(folder.path, 'data')).equals(data)).toBe(false);
  }
});
