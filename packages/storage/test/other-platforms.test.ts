// The code paths of Windows and macOS, run on this machine's files with `process.platform` replaced.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, join } from 'node:path';
import { soon } from '@mendlog/test-support/eventually';
import { frame, groupOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { openStore } from '@mendlog/test-support/test-store';
import { restoreBackup } from '@mendlog/transfer/offline';
import { afterEach, expect, test, vi } from 'vitest';
import { writeDurably } from '../src/data-dir/durable-file.ts';
import { diskError } from '../src/disk/disk-errors.ts';
import { DiskWatch } from '../src/disk/disk-watch.ts';
import { Environment } from '../src/lmdb/environment.ts';

const { platform } = process;
const systemError = (code: string) => Object.assign(new Error(code), { code });

function runAs(value: NodeJS.Platform): void {
  Object.defineProperty(process, 'platform', { value });
}

afterEach(() => {
  runAs(platform);
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** Calls `before` ahead of each fsync of a file that was opened through fs/promises. */
function onAsyncFlush(before: (path: string, flags: unknown) => Promise<void> | void): void {
  const { open } = fs.promises;
  vi.spyOn(fs.promises, 'open').mockImplementation(async (path, flags) => {
    const file = await open(path, flags);
    const sync = file.sync.bind(file);
    return Object.assign(file, { sync: () => Promise.resolve(before(String(path), flags)).then(sync) });
  });
  syncBuiltinESMExports();
}

test('Windows: a store starts, backs up and restores without flushing a read-only handle', async () => {
  using folder = temporaryFolder();
  const at = (name: string) => join(folder.path, name);
  runAs('win32');
  const { openSync, fsyncSync } = fs;
  const flagsOf = new Map<number, unknown>();
  const checkWritable = (flags: unknown) => {
    if (flags === 'r') throw systemError('EPERM');
  };
  vi.spyOn(fs, 'openSync').mockImplementation((path, flags, mode) => {
    const file = openSync(path, flags, mode);
    flagsOf.set(file, flags);
    return file;
  });
  vi.spyOn(fs, 'fsyncSync').mockImplementation((file) => {
    checkWritable(flagsOf.get(file));
    fsyncSync(file);
  });
  onAsyncFlush((_, flags) => checkWritable(flags));

  const store = openStore(at('data'));
  expect(() => openStore(at('data'))).toThrow(/in use by process \d+ .* globalThis/);
  await store.apply([groupOf('orders', [frame(1)])], []);
  await store.backup(at('backup'));
  await store.close();
  await restoreBackup({ from: at('backup'), to: at('restored') });
  fs.writeFileSync(at('restored/LOCK'), 'left by a killed process');
  const restored = openStore(at('restored'));
  expect(restored.head('orders')).toBe(1);
  await restored.close();
});

test('Windows: replacing a file waits a bounded time for a program that has it open', () => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'meta.json');
  runAs('win32');
  const refuse = () => {
    throw systemError('EPERM');
  };
  const rename = vi.spyOn(fs, 'renameSync').mockImplementationOnce(refuse).mockImplementationOnce(refuse);
  syncBuiltinESMExports();
  writeDurably(path, 'first');
  rename.mockImplementation(refuse);
  expect(() => writeDurably(path, 'second')).toThrow('EPERM');
  expect(fs.readFileSync(path, 'utf8')).toBe('first');
});

test.each([
  [112, 'DISK_FULL', 'the disk is full'],
  [1295, 'DISK_FULL', 'quota'],
  [28, 'DISK_FAILED', 'Windows error 28'],
  [undefined, 'INTERNAL', 'nothing was written'],
])('Windows: LMDB errors are read as Win32 codes (code=%s)', (code, expected, message) => {
  runAs('win32');
  expect(diskError({ code }, '.')).toMatchObject({
    code: expected,
    message: expect.stringContaining(message),
  });
});

function openLog(path: string, watch = new DiskWatch()) {
  const options = { touch: () => undefined, watch };
  const environment = new Environment(path, options);
  const table = environment.table<string, string>({ name: 'colours' });
  return { environment, table, put: (key: string) => environment.commit(() => void table.put(key, 'x')) };
}

test('Windows: after a failed start, an environment is closed before its files are moved', () => {
  using folder = temporaryFolder();
  const { environment, table } = openLog(folder.path);
  environment.commitSync(() => void table.put('red', 'x'));
  void environment.close();
  expect(() => table.getBinaryFast('red')).toThrow('closed');
});

test.each(['darwin', 'win32'] as const)(
  '%s: a log commit waits until the drive has flushed it',
  async (name) => {
    using folder = temporaryFolder();
    runAs(name);
    const { environment, table, put } = openLog(folder.path);
    const events: string[] = [];
    onAsyncFlush(async (path) => {
      const keys = [...table.getRange()].map(({ key }) => key);
      await new Promise(setImmediate);
      events.push(`flushed ${keys} in ${basename(path)}`);
    });
    await put('red');
    events.push('acknowledged');
    // Windows cannot flush a directory.
    const names = name === 'win32' ? [] : [`flushed  in ${basename(folder.path)}`];
    expect(events).toEqual([...names, 'flushed red in data.mdb', 'acknowledged']);
    await environment.close();
  },
);

test('macOS: a failed flush is reported and retried, and has an unknown outcome at close', async () => {
  using folder = temporaryFolder();
  runAs('darwin');
  const watch = new DiskWatch();
  const { environment, put } = openLog(folder.path, watch);
  // The first commit also flushes the directory.
  await put('blue');
  let isFailing = true;
  onAsyncFlush(() => (isFailing ? Promise.reject(systemError('EIO')) : undefined));
  const untilReported = () =>
    soon(
      'the failure to be reported',
      () => watch.trouble,
      (trouble) => trouble === 'failing',
    );

  const retried = put('red');
  await untilReported();
  isFailing = false;
  await retried;
  expect(watch.trouble).toBeUndefined();

  isFailing = true;
  const unknown = expect(put('green')).rejects.toMatchObject({ code: 'WRITE_TIMEOUT' });
  await untilReported();
  await environment.close();
  await unknown;
  watch.close();
});
