import { spawnSync } from 'node:child_process';
import { nativeBuild } from '@mendlog/test-support/native-build';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { loadKernel } from '../src/index.ts';

const built = nativeBuild().files.length > 0;
let before: string | undefined;

beforeEach(() => {
  before = process.env.MENDLOG_KERNEL;
  delete process.env.MENDLOG_KERNEL;
});
afterEach(() => {
  if (before === undefined) delete process.env.MENDLOG_KERNEL;
  else process.env.MENDLOG_KERNEL = before;
});

test(`loader: picks the fastest available kernel (native built=${built})`, () => {
  expect(loadKernel().kind).toBe(built ? 'native' : 'wasm');
  expect(loadKernel()).toBe(loadKernel());
});

test('loader: a kind can be forced (kind=wasm)', () => {
  expect(loadKernel({ kind: 'wasm' }).kind).toBe('wasm');
  expect(loadKernel({ kind: 'wasm' })).toBe(loadKernel({ kind: 'wasm' }));
});

test('loader: the environment can force a kind, and the option overrides it (MENDLOG_KERNEL)', () => {
  process.env.MENDLOG_KERNEL = 'wasm';
  expect(loadKernel().kind).toBe('wasm');
  process.env.MENDLOG_KERNEL = '';
  expect(loadKernel().kind).toBe(built ? 'native' : 'wasm');
  process.env.MENDLOG_KERNEL = 'native';
  expect(loadKernel({ kind: 'wasm' }).kind).toBe('wasm');
  if (built) expect(loadKernel().kind).toBe('native');
  else expect(() => loadKernel()).toThrow(expect.objectContaining({ code: 'KERNEL_UNAVAILABLE' }));
});

test('loader: an unknown kernel is BAD_CONFIG (MENDLOG_KERNEL=fast)', () => {
  process.env.MENDLOG_KERNEL = 'fast';
  expect(() => loadKernel()).toThrow(expect.objectContaining({ code: 'BAD_CONFIG' }));
});

test.runIf(process.platform === 'linux')(
  'loader: a limit on address space is named, with a remedy that works',
  () => {
    const program = `import { loadKernel } from '${new URL('../src/index.ts', import.meta.url)}';
    try { console.log(loadKernel({ kind: 'wasm' }).kind); } catch (error) { console.log(error.message); }`;
    const load = (NODE_OPTIONS = '') =>
      spawnSync('sh', ['-c', 'ulimit -v 4000000 && exec "$0" --input-type=module', process.execPath], {
        input: program,
        encoding: 'utf8',
        env: { ...process.env, NODE_OPTIONS },
      }).stdout;
    const message = load();
    // A runtime may adapt to the limit by itself.
    if (message === 'wasm\n') return;
    expect(message).toMatch(/Out of memory.+address space.+ulimit -v/);
    expect(message).not.toContain('bundler');
    expect(load(/NODE_OPTIONS=(\S+)/.exec(message)?.[1])).toBe('wasm\n');
  },
);
