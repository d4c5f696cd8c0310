import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { LIMITS } from '@mendlog/core';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { findInputs, readInputs } from '../src/demo/input.js';

const NOBODY = 65_534;

describe('input', () => {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'mendlog-input-'));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('lines: CR and empty lines are kept, a last line without LF counts', () => {
    const path = join(folder, 'a b.log');
    writeFileSync(path, 'one\r\n\nlast');
    const [file] = readInputs([path]);
    expect(file?.lines.map((line) => Buffer.from(line).toString())).toEqual(['one\r', '', 'last']);
    expect(file?.partition).toBe('a_b.log');
  });

  it('partitions: two files with the same name get different partitions', () => {
    const path = join(folder, 'same.log');
    writeFileSync(path, 'x\n');
    expect(readInputs([path, path]).map(({ partition }) => partition)).toEqual(['same.log', 'same.log-2']);
  });

  it.each([
    ['gzip', gzipSync('one\ntwo\n')],
    ['UTF-16', Buffer.from('\ufeffone\ntwo\n', 'utf16le')],
    ['UTF-16 without a BOM', Buffer.from('one\ntwo\n', 'utf16le')],
    ['UTF-16 in gzip', gzipSync(Buffer.from('\ufeffone\ntwo\n', 'utf16le'))],
    ['a byte-order mark', Buffer.from('\ufeffone\ntwo\n')],
  ])('lines: compressed and UTF-16 logs are decoded (%s)', (_, bytes) => {
    const path = join(folder, 'packed.log');
    writeFileSync(path, bytes);
    const [file] = readInputs([path]);
    expect(file?.lines.map((line) => Buffer.from(line).toString())).toEqual(['one', 'two']);
  });

  it('lines: an empty file is skipped if there are other files', () => {
    const [filled, empty] = [join(folder, 'filled.log'), join(folder, 'nothing.log')];
    writeFileSync(filled, 'x\n');
    writeFileSync(empty, '');
    expect(readInputs([empty, filled, empty]).map(({ path }) => path)).toEqual([filled]);
    expect(() => readInputs([empty, empty])).toThrow(/^all input files are empty$/);
  });

  it.each([
    [
      'cut.log.gz',
      gzipSync('one\ntwo\n').subarray(0, 20),
      /cut\.log\.gz: it cannot be decompressed: unexpected end/,
    ],
    [
      'log.xz',
      Buffer.from('fd377a585a000004', 'hex'),
      /log\.xz: it is compressed with xz: decompress it first$/,
    ],
    ['odd.log', Buffer.from('fffe00', 'hex'), /odd\.log: it starts like UTF-16 but is not valid UTF-16$/],
  ])('errors: an unreadable file is reported with the cause (%s)', (name, bytes, why) => {
    const path = join(folder, name);
    writeFileSync(path, bytes);
    expect(() => readInputs([path])).toThrow(why);
  });

  it('log discovery: an unreadable log is skipped', () => {
    const logs = join(folder, '_logs');
    mkdirSync(logs);
    writeFileSync(join(logs, 'good.log'), 'one\n');
    writeFileSync(join(logs, 'packed.log'), Buffer.from('fd377a585a000004', 'hex'));
    writeFileSync(join(logs, 'long.log'), Buffer.alloc(LIMITS.valueBytesMax + 1, 'x'));
    vi.stubEnv('npm_config_cache', folder);
    const found = findInputs([]);
    vi.unstubAllEnvs();
    expect(found.map(({ path }) => path)).toEqual([join(logs, 'good.log')]);
  });

  it('errors: empty and missing files are reported by name', () => {
    const empty = join(folder, 'empty.log');
    writeFileSync(empty, '');
    expect(() => readInputs([empty])).toThrow(/is empty/);
    expect(() => readInputs([join(folder, 'missing.log')])).toThrow(/missing\.log/);
  });

  // File modes cannot deny reading on Windows.
  it.runIf(process.platform !== 'win32')('errors: a file without read permission is reported by name', () => {
    const secret = join(folder, 'secret.log');
    writeFileSync(secret, 'x\n', { mode: 0o000 });
    // Root can read everything, so switch to another user temporarily.
    const isRoot = process.geteuid?.() === 0;
    if (isRoot) process.seteuid?.(NOBODY);
    try {
      expect(() => readInputs([secret])).toThrow(/secret\.log: permission denied$/);
    } finally {
      if (isRoot) process.seteuid?.(0);
    }
  });
});
