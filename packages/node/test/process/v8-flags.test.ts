import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

// V8 only prints a complaint about a flag that a new release has dropped.
test('V8 flags: this release of Node.js knows them all', () => {
  const module = new URL('../../src/process/lifecycle/v8-flags.ts', import.meta.url);
  const script = `import { tuneV8 } from ${JSON.stringify(module)}; tuneV8();`;
  const ended = spawnSync(process.execPath, ['--input-type=module', '--eval', script], { encoding: 'utf8' });
  expect(ended).toMatchObject({ status: 0, stdout: '', stderr: '' });
});
