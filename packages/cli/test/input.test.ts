import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { LIMITS } from '@mendlog/core';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { findInputs, readInputs } from '../src/demo/input.ts';

const NOBODY = 65_534;

describe('input', () => {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'mendlog-input-'));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('lines: CR and empty lines are kept, a last line without LF counts', async () => {
    const path = join(folder, 'a b.log');
    writeFileSync(path, 'one\r\n\nlast');
    const [file] = await readInputs([path]);
    expect(file?.lines.map((line) => Buffer.from(line).toString())).toEqual(['one\r', '', 'last']);
    expect(file?.partition).toBe('a_b.log');
  });

  it('partitions: two files with the same name get different partitions', async () => {
    const path = join(folder, 'same.log');
    writeFileSync(path, 'x\n');
    expect((await readInputs([path, path])).map(({ partition }) => partition)).toEqual([
      'same.log',
      'same.log-2',
    ]);
  });

  it.each([
    ['gzip', gzipSync('one\ntwo\n')],
    ['UTF-16', Buffer.from('\ufeffone\ntwo\n', 'utf16le')],
    ['UTF-16 in gzip', gzipSync(Buffer.from('\ufeffone\ntwo\n', 'utf16le'))],
    ['a byte-order mark', Buffer.from('\ufeffone\ntwo\n')],
  ])('lines: compressed and UTF-16 logs are decoded (%s)', async (_, bytes) => {
    const path = join(folder, 'packed.log');
    writeFileSync(path, bytes);
    const [file] = await readInputs([path]);
    expect(file?.lines.map((line) => Buffer.from(line).toString())).toEqual(['one', 'two']);
  });

  it('lines: an empty file is skipped if there are other files', async () => {
    const [filled, empty] = [join(folder, 'filled.log'), join(folder, 'nothing.log')];
    writeFileSync(filled, 'x\n');
    writeFileSync(empty, '');
    expect((await readInputs([empty, filled, empty])).map(({ path }) => path)).toEqual([filled]);
    await expect(readInputs([empty, empty])).rejects.toThrow(/^all input files are empty$/);
  });

  it.each([
    [
      'cut.log.gz',
      gzipSync('one\ntwo\n').subarray(0, 20),
      /cut\.log\.gz: the gzip data is truncated or corrupt \(unexpected end/,
    ],
    [
      'log.xz',
      Buffer.from('fd377a585a000004', 'hex'),
      /log\.xz: the input is compressed with xz; decompress it first$/,
    ],
    [
      'odd.log',
      Buffer.from('fffe00', 'hex'),
      /odd\.log: the input ends in the middle of a UTF-16 character$/,
    ],
  ])('errors: an unreadable file is reported with the cause (%s)', async (name, bytes, why) => {
    const path = join(folder, name);
    writeFileSync(path, bytes);
    await expect(readInputs([path])).rejects.toThrow(why);
  });

  it('log discovery: an unreadable log is skipped', async () => {
    const logs = join(folder, '_logs');
    mkdirSync(logs);
    writeFileSync(join(logs, 'good.log'), 'one\n');
    writeFileSync(join(logs, 'packed.log'), Buffer.from('fd377a585a000004', 'hex'));
    writeFileSync(join(logs, 'long.log'), Buffer.alloc(LIMITS.valueBytesMax + 1, 'x'));
    vi.stubEnv('npm_config_cache', folder);
    const found = await findInputs([]);
    vi.unstubAllEnvs();
    expect(found.map(({ path }) => path)).toEqual([join(logs, 'good.log')]);
  });

  it('errors: empty and missing files are reported by name', async () => {
    const empty = join(folder, 'empty.log');
    writeFileSync(empty, '');
    await expect(readInputs([empty])).rejects.toThrow(/is empty/);
    await expect(readInputs([join(folder, 'missing.log')])).rejects.toThrow(/missing\.log/);
  });

  // File modes cannot deny reading on Windows.
  it.runIf(process.platform !== 'win32')(
    'errors: a file without read permission is reported by name',
    async () => {
      const secret = join(folder, 'secret.log');
      writeFileSync(secret, 'x\n', { mode: 0o000 });
      // Root can read everything, so switch to another user temporarily.
      const isRoot = process.geteuid?.() === 0;
      if (isRoot) process.seteuid?.(NOBODY);
      try {
        await expect(readInputs([secret])).rejects.toThrow(/secret\.log: permission denied$/);
      } finally {
        if (isRoot) process.seteuid?.(0);
      }
    },
  );
});
