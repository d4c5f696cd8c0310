// A backup that was modified or is incomplete, or a directory that is no backup, is refused and left unchanged.

import { createHash } from 'node:crypto';
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { saveTokens } from '@mendlog/storage/data-dir';
import { frame } from '@mendlog/test-support/records';
import { spoilFrame, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, openStore, secret } from '@mendlog/test-support/test-store';
import { describe, expect, test } from 'vitest';
import { restoreBackup, verifyBackup } from '../../src/offline/index.ts';
import { BackedUp, valueAt } from './backed-up.ts';

const FILES = ['log/data.mdb', 'log/journal-0', 'meta.json'] as const;

/** The path of a file. */
function pathOf(made: BackedUp, file: string): string {
  const { path } = made.manifest.files.find((one) => one.path === file) ?? {};
  return join(made.at('backup'), path ?? file);
}

/** Changes a bit of a file. */
function flip(path: string, at: number): void {
  const bytes = readFileSync(path);
  bytes[at] = (bytes[at] as number) ^ 1;
  writeFileSync(path, bytes);
}

async function expectRefused(made: BackedUp, code: string, message: string): Promise<void> {
  const [names, hashes] = [made.names(), made.hashes()];
  const refusal = expect.objectContaining({ code, message: expect.stringContaining(message) });
  await expect(verifyBackup(made.at('backup'), { kernel, secret })).rejects.toEqual(refusal);
  await expect(restoreBackup({ from: made.at('backup'), to: made.at('restored') })).rejects.toEqual(refusal);
  // Nothing is left beside it, and it is as it was.
  expect({ names: made.names(), hashes: made.hashes() }).toEqual({ names, hashes });
}

/** Rewrites the manifest with a valid checksum. */
function rewriteManifest(made: BackedUp, change: (manifest: Record<string, unknown>) => object): void {
  const path = made.at('backup/manifest.json');
  const { sha256: _, ...manifest } = JSON.parse(readFileSync(path, 'utf8'));
  const changed = change(manifest);
  const sha256 = createHash('sha256').update(JSON.stringify(changed)).digest('hex');
  writeFileSync(path, JSON.stringify({ ...changed, sha256 }));
}

describe('backup', () => {
  test.each(FILES)('backup: a tampered file is refused (file=%s)', async (file) => {
    await using made = await BackedUp.make();
    const path = pathOf(made, file);
    const { length } = readFileSync(path);
    for (const at of [0, Math.floor(length / 2), length - 1]) {
      flip(path, at);
      await expectRefused(made, 'BACKUP_INVALID', 'has changed: SHA-256 mismatch');
      flip(path, at);
    }
    await verifyBackup(made.at('backup'), { kernel, secret });
  });

  test.each(FILES)('backup: a missing, truncated or extended file is refused (file=%s)', async (file) => {
    await using made = await BackedUp.make();
    const path = pathOf(made, file);
    const bytes = readFileSync(path);
    truncateSync(path, bytes.length - 1);
    await expectRefused(made, 'BACKUP_INVALID', `bytes instead of ${bytes.length}`);
    truncateSync(path, 0);
    await expectRefused(made, 'BACKUP_INVALID', `0 bytes instead of ${bytes.length}`);
    writeFileSync(path, bytes);
    appendFileSync(path, 'x');
    await expectRefused(made, 'BACKUP_INVALID', `bytes instead of ${bytes.length}`);
    rmSync(path);
    await expectRefused(made, 'BACKUP_INVALID', 'is missing');
    mkdirSync(path);
    await expectRefused(made, 'BACKUP_INVALID', 'is missing');
    rmSync(path, { recursive: true });
    writeFileSync(made.at('elsewhere'), bytes);
    symlinkSync(made.at('elsewhere'), path);
    await expectRefused(made, 'BACKUP_INVALID', 'is not a file');
  });

  test.each(['extra', 'log/lock.mdb', 'index/other/data.mdb', 'LOCK'])(
    'backup: an unexpected extra file is refused (file=%s)',
    async (file) => {
      await using made = await BackedUp.make();
      mkdirSync(join(made.at('backup'), file, '..'), { recursive: true });
      writeFileSync(join(made.at('backup'), file), 'x');
      await expectRefused(made, 'BACKUP_INVALID', `${file} is not listed in the manifest`);
    },
  );

  test('backup: a modified, truncated or missing manifest is refused', async () => {
    await using made = await BackedUp.make();
    const path = made.at('backup/manifest.json');
    const text = readFileSync(path, 'utf8');
    const changed = [
      text.replace(/"records": [0-9]+/, '"records": 1'),
      text.replace(/"madeAt": "2/, '"madeAt": "1'),
      text.replace(/"root": "./, '"root": "z'),
      text.slice(0, -10),
      '{"format": 1}',
      '[]',
      '',
    ];
    for (const other of changed) {
      expect(other).not.toBe(text);
      writeFileSync(path, other);
      await expectRefused(made, 'BACKUP_INVALID', 'manifest.json is corrupt');
    }
    rmSync(path);
    await expectRefused(made, 'BACKUP_INVALID', 'is not a backup, or is incomplete: it has no manifest.json');
    writeFileSync(path, text);
    await verifyBackup(made.at('backup'), { kernel, secret });
  });

  test.each([
    ['format', 2, 'has backup format 2, but this version of Mendlog supports format 1'],
    ['storeFormat', 16, 'has store format 16, but this version of Mendlog supports format 15'],
  ])('backup: a newer format version is refused (%s)', async (what, format, message) => {
    await using made = await BackedUp.make();
    rewriteManifest(made, (manifest) => ({ ...manifest, [what]: format }));
    await expectRefused(made, 'FORMAT_UNKNOWN', message);
  });

  test.each(['../data/meta.json', '/etc/hostname', 'log/../../data/meta.json', 'index/../log/data.mdb'])(
    'backup: a manifest with a path outside the backup directory is refused (path=%s)',
    async (path) => {
      await using made = await BackedUp.make();
      rewriteManifest(made, (manifest) => ({
        ...manifest,
        files: [...made.manifest.files, { path, bytes: 1, sha256: '0'.repeat(64) }],
      }));
      await expectRefused(made, 'BACKUP_INVALID', 'manifest.json is corrupt');
    },
  );

  test('backup: a directory that is not a backup is refused (missing, empty, a data directory)', async () => {
    await using made = await BackedUp.make();
    mkdirSync(made.at('empty'));
    for (const name of ['missing', 'empty', 'data']) {
      const refusal = expect.objectContaining({ code: 'BACKUP_INVALID' });
      await expect(verifyBackup(made.at(name), { kernel, secret })).rejects.toEqual(refusal);
      await expect(restoreBackup({ from: made.at(name), to: made.at('restored') })).rejects.toEqual(refusal);
    }
    expect(made.names()).toEqual(['backup', 'data', 'empty']);
  });

  test('verification: records that were corrupt before the backup are found and counted', async () => {
    await using made = await BackedUp.make();
    await made.store.close();
    for (const counter of [7, 8]) spoilFrame(made.at('data'), frame(counter, valueAt('a', counter)), 30);
    const store = openStore(made.at('data'));
    const manifest = await store.backup(made.at('second'));
    await store.close();
    expect(manifest.partitions).toEqual(made.manifest.partitions);
    await expect(verifyBackup(made.at('second'), { kernel, secret })).rejects.toEqual(
      expect.objectContaining({
        code: 'BACKUP_INVALID',
        message: expect.stringContaining('a: 2 of 301 records do not match their digests'),
        details: { faults: ['a: 2 of 301 records do not match their digests'] },
      }),
    );
    expect(made.names()).toEqual(['backup', 'data', 'second']);
  });

  test.each([
    ['records', 300, 'a: 301 records instead of 300'],
    ['bytes', 1, 'bytes of records instead of 1'],
    ['root', '0'.repeat(48), 'a: the digest of its records does not match the manifest'],
    ['head', 1, 'a: its head is 302 instead of 1'],
    ['trimmedTo', 1, 'a: trimmed to 0 instead of 1'],
    ['name', 'c', 'a: not in the manifest'],
  ])(
    'verification: a manifest that does not match the records is refused (%s)',
    async (what, value, message) => {
      await using made = await BackedUp.make();
      rewriteManifest(made, (manifest) => ({
        ...manifest,
        partitions: made.manifest.partitions.map((one) =>
          one.name === 'a' ? { ...one, [what]: value } : one,
        ),
      }));
      await expect(verifyBackup(made.at('backup'), { kernel, secret })).rejects.toThrow(message);
    },
  );

  test('verification: a wrong cluster secret is refused', async () => {
    await using made = await BackedUp.make();
    const other = new TextEncoder().encode('quite another secret');
    await expect(verifyBackup(made.at('backup'), { kernel, secret: other })).rejects.toThrow(
      'backup was written under another cluster secret: use that one',
    );
  });

  test('verification: leaves the backup unchanged and removes its temporary copy, even when aborted', async () => {
    await using made = await BackedUp.make();
    const before = { hashes: made.hashes(), names: made.names(), inside: readdirSync(made.at('backup')) };
    const steps = new Set<string>();
    await verifyBackup(made.at('backup'), { kernel, secret, onProgress: ({ step }) => steps.add(step) });
    expect([...steps]).toEqual(['hashing', 'copying', 'reading']);
    for (const until of steps) {
      const abort = new AbortController();
      const verification = verifyBackup(made.at('backup'), {
        ...{ kernel, secret, signal: abort.signal },
        onProgress: ({ step }) => {
          if (step === until) abort.abort(new Error('enough'));
        },
      });
      await expect(verification).rejects.toThrow('enough');
    }
    expect({ hashes: made.hashes(), names: made.names(), inside: readdirSync(made.at('backup')) }).toEqual(
      before,
    );
  });

  test.each(['copying', 'hashing'])(
    'backup: an abort leaves no file, not even the tokens (step=%s)',
    async (until) => {
      await using made = await BackedUp.make();
      saveTokens(made.at('data'), { tokens: [], isPartial: false });
      const [before, abort] = [made.names(), new AbortController()];
      const backup = made.store.backup(made.at('aborted'), {
        signal: abort.signal,
        onProgress: ({ step }) => {
          if (step === until) abort.abort(new Error('enough'));
        },
      });
      // Copying reports its progress on a timer, which a backup this small may never reach.
      if (until === 'copying') abort.abort(new Error('enough'));
      await expect(backup).rejects.toThrow('enough');
      expect(made.names()).toEqual(before);
    },
  );

  test('backup: a corrupt index is rebuilt in the backup', async () => {
    await using made = await BackedUp.make();
    spoilIndex(made.at('data'));
    await made.store.backup(made.at('right'));
    expect((await verifyBackup(made.at('right'), { kernel, secret })).partitions).toEqual(
      made.manifest.partitions,
    );
  });

  test('backup: remains valid after its directory is moved', async () => {
    await using made = await BackedUp.make();
    using other = temporaryFolder();
    renameSync(made.at('backup'), join(other.path, 'moved'));
    expect(await verifyBackup(join(other.path, 'moved'), { kernel, secret })).toEqual(made.manifest);
  });
});
