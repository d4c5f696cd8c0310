import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { readConfig } from '../src/common/config.ts';

test.each(['dataDir', 'secretFile', 'previousSecretFile'] as const)(
  'configuration: a relative %s starts from the directory of the file',
  (key) => {
    using folder = temporaryFolder();
    const config = join(folder.path, 'mendlog.json');
    writeFileSync(config, JSON.stringify({ [key]: 'name' }));
    expect(readConfig({}, config)[key]).toBe(join(folder.path, 'name'));
  },
);
