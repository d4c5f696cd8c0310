// The files in which the pino transport keeps lines from one process to the next.
import fs from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Spool } from '../src/pino/disk-spool.ts';
import { LineShipper } from '../src/pino/line-shipper.ts';
import { type Line, lineRows } from '../src/pino/spool-rows.ts';
import { hashOf, Tenant } from '../src/pino/tenant.ts';

const LINES: Line[] = ['a', 'é \u2028', 'c'].map((text, i) => ({
  bytes: Buffer.from(text),
  key: Buffer.alloc(16, i),
}));
const adopted = (spool: Spool) => [...spool.adopt(() => true)].flatMap(({ lines }) => lines);

function scene() {
  const folder = temporaryFolder();
  onTestFinished(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    folder[Symbol.dispose]();
  });
  const warnings: string[] = [];
  const warn = (message: string) => void warnings.push(message);
  function open(destination = 'logs', tenant = destination): Spool {
    const spool = new Spool({ stateDir: folder.path, partition: 'app', destination, warn });
    if (tenant !== '') spool.setTenant(new Tenant(tenant.split(',')));
    return spool;
  }
  const { directory } = open();
  const files = () => fs.readdirSync(directory).map((name) => join(directory, name));
  function age(ms: number): void {
    for (const file of files()) fs.utimesSync(file, new Date(), new Date(Date.now() - ms));
  }
  /** Runs a program during an outage. */
  async function logUnsent(count: number, bufferBytesMax = 10_000): Promise<void> {
    const shipper = new LineShipper(
      { name: 'logs', append: () => Promise.reject(new MendlogError('UNREACHABLE', 'no node')) },
      { runtime: systemRuntime, spool: open(), bufferBytesMax, flushTimeoutMs: 1, warn },
    );
    for (let i = 0; i < count; i++) shipper.add('x'.repeat(800));
    await shipper.close();
  }
  return { root: folder.path, directory, warnings, open, files, age, logUnsent };
}

test('spool: one process takes over a file, once its owner has released it or stopped renewing it', () => {
  const { open, age, files } = scene();
  const [first, second, third] = [open(), open(), open()];
  first.append('1', LINES.slice(0, 1));
  first.append('1', LINES.slice(1));
  age(31_000);
  first.renew();
  expect(adopted(second)).toEqual([]);
  age(31_000);
  expect([adopted(second), adopted(third)]).toEqual([LINES, []]);
  second.release();
  expect([adopted(open('other')), adopted(third)]).toEqual([[], LINES]);
  third.remove('1');
  expect(files()).toEqual([]);
});

test('spool: lines stay with their tenant through a start that never reaches the cluster', () => {
  const { open, warnings } = scene();
  const first = open('token1', '');
  first.append('1', LINES);
  first.setTenant(new Tenant(['a'], 'shop'));
  first.release();
  const offline = open('token1', '');
  expect(adopted(offline)).toEqual(LINES);
  offline.release();

  const next = open('token2', '');
  expect([adopted(next), next.awaitsTenant, warnings]).toEqual([[], true, []]);
  next.setTenant(new Tenant(['a'], 'shop'));
  expect([adopted(next), warnings]).toEqual([LINES, []]);
});

test('spool: the lines of each other tenant are reported once', () => {
  const { open, age, warnings } = scene();
  for (const other of ['a', 'b']) for (const id of '12') open(other).append(other + id, LINES);
  age(31_000);
  const spool = open();
  expect([adopted(spool), adopted(spool), new Set(warnings).size, warnings.length]).toEqual([[], [], 2, 2]);
});

test('spool: a corrupt or incomplete line is reported, and the others are kept', () => {
  const { open, files, warnings } = scene();
  const spool = open();
  spool.append('1', LINES);
  spool.release();
  for (const file of files())
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(' a\n', ' b\n').slice(0, -19));
  expect(adopted(open())).toEqual([LINES[1]]);
  expect(warnings).toEqual([expect.stringMatching(/^dropping lines: 2 in .* are corrupt or incomplete$/)]);
});

const MANY: Line[] = Array.from({ length: 100 }, (_, i) => ({
  bytes: Buffer.from(`{"n":${i},"msg":"${'x'.repeat(i % 9)}"}`),
  key: Buffer.alloc(16, i),
}));

test('spool: the report counts each line that a zeroed block or a truncation has taken', () => {
  const { open, files, warnings } = scene();
  for (let at = 0; at < 6000; at += 97)
    for (const damage of [
      (bytes: Buffer) => bytes.fill(0, at, Math.min(at + 2048, bytes.length)),
      (bytes: Buffer) => bytes.subarray(0, at + 18),
    ]) {
      const spool = open();
      spool.append('1', MANY.slice(0, 30));
      spool.append('1', MANY.slice(30));
      spool.release();
      for (const file of files()) fs.writeFileSync(file, damage(fs.readFileSync(file)));
      const next = open();
      const lost = MANY.length - adopted(next).length;
      expect(warnings.splice(0)).toEqual([expect.stringContaining(`dropping lines: ${lost} in`)]);
      next.remove('1');
    }
});

test.each([
  { before: 'a', after: 'a,b', isSent: true },
  { before: 'a,b,c', after: 'c/,d', isSent: true },
  { before: [...'abcdefghijklmnopqrst'].join(), after: [...'bcdefghijklmnopqrstuvw'].join(), isSent: true },
  { before: 'a,b', after: 'c,d', isSent: false },
])('spool: lines go to addresses that overlap with theirs (%j)', ({ before, after, isSent }) => {
  const { open } = scene();
  const spool = open(before);
  spool.append('1', LINES);
  spool.release();
  const otherPrefix = open('token', '');
  otherPrefix.setTenant(new Tenant(after.split(','), 'shop.'));
  expect([adopted(otherPrefix), adopted(open(after))]).toEqual([[], isSent ? LINES : []]);
});

test("spool: an earlier release's file is sent after addresses were added, and its damage is estimated", () => {
  const { open, directory, warnings } = scene();
  const name = `v1.${hashOf('app')}${hashOf('b,d').repeat(2)}.1.host-1-0.released`;
  fs.writeFileSync(join(directory, name), lineRows(MANY).fill(0, 2000, 4200));
  expect(adopted(open('e,d,c,b,a'))).toHaveLength(65);
  expect(warnings).toEqual([expect.stringContaining('dropping lines: about 35 in')]);
});

test('spool: the limit applies to the lines of all earlier starts together', async () => {
  const { open, logUnsent, warnings } = scene();
  for (let i = 0; i < 5; i++) await logUnsent(4);
  expect(adopted(open())).toHaveLength(10);
  expect(warnings.at(-2)).toBe('lines dropped so far: 4');
});

test('spool: files beyond a lowered limit wait on disk', async () => {
  const { open, logUnsent, warnings } = scene();
  for (let i = 0; i < 3; i++) await logUnsent(3);
  await logUnsent(0, 2000);
  expect(warnings.at(-1)).toMatch(/^lines kept for the next start: 3,/);
  expect(adopted(open())).toHaveLength(9);
});

test('spool: the files of another destination are deleted after 30 days', () => {
  const { open, files, age, warnings } = scene();
  open('other').append('1', LINES);
  age(29 * 86_400_000);
  expect([adopted(open()), files().length]).toEqual([[], 1]);
  age(31 * 86_400_000);
  expect([adopted(open()), files().length]).toEqual([[], 0]);
  expect(warnings).toEqual([
    expect.stringContaining('into mendlog append app '),
    expect.stringContaining('for 30 days'),
  ]);
});

test('spool: with a full disk, the lines are reported as dropped, not as kept', async () => {
  const { logUnsent, warnings } = scene();
  vi.spyOn(fs, 'writeSync').mockImplementation(() => {
    throw new Error('ENOSPC');
  });
  await logUnsent(3);
  expect(warnings).toContainEqual(expect.stringMatching(/^cannot keep lines in .*ENOSPC$/));
  expect(warnings.at(-1)).toBe('lines dropped so far: 3');
});

test('spool: its files are private, and it refuses a directory that is not', () => {
  const { open, root, directory, files } = scene();
  open().append('1', LINES);
  expect([directory, ...files()].map((path) => fs.statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
  fs.chmodSync(directory, 0o755);
  expect(open).toThrow(/not a private directory.*stateDir/);
  fs.chmodSync(directory, 0o2770);
  open();
  expect(fs.statSync(directory).mode & 0o777).toBe(0o700);
  fs.renameSync(directory, join(root, 'target'));
  fs.symlinkSync(join(root, 'target'), directory);
  expect(open).toThrow(/not a private directory/);
});

test('spool: by default it uses the state directory, or else the temporary one, or else fails', () => {
  const { root, directory } = scene();
  const open = () =>
    new Spool({ stateDir: undefined, partition: 'app', destination: '', warn() {} }).directory;
  const file = join(root, 'file');
  fs.writeFileSync(file, '');
  vi.stubEnv('XDG_STATE_HOME', root).stubEnv('TMPDIR', file);
  expect(open()).toBe(directory);
  vi.stubEnv('XDG_STATE_HOME', file);
  expect(open).toThrow(expect.objectContaining({ code: 'BAD_CONFIG' }));
  vi.stubEnv('TMPDIR', root);
  expect(open()).toBe(directory);
});
