// Packs are the same whichever thread builds them.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../../tests/support/temporary-folder.js';
import { PackThread, packThread } from '../../../src/storage/compression/compression-thread.js';
import { EntryWriter, planEntries } from '../../../src/storage/log/log-entry.js';
import { decodeDirectory, hasSlot } from '../../../src/storage/packs/pack-directory.js';
import { joined, lineFrame } from '../../support/log-lines.js';
import { counters, groupOf } from '../../support/records.js';
import { kernel, tagKeyOf } from '../../support/test-store.js';

function requestOf(lines: number) {
  const writer = new EntryWriter(kernel, 'log');
  const state = { id: 1, tagKey: tagKeyOf('p') };
  const group = groupOf(
    'p',
    counters(1, lines).map((n) => lineFrame(n)),
  );
  const unverified = planEntries([{ state, group }]).map((parts, i) => ({
    arrival: i + 1,
    entry: writer.write(parts, i + 1),
  }));
  return { intact: [], unverified, tagKeyOf: () => state.tagKey, checksumKey: writer.checksumKey };
}

test('pack thread: builds large packs, and leaves out an entry with a corrupt frame', async () => {
  const request = requestOf(6000);
  request.unverified[2]?.entry.frame(5).fill(0, 60, 61);
  const before = packThread.built;
  const { encoded, corrupt } = await packThread.build(request);
  expect([packThread.built - before, corrupt]).toEqual([1, [3]]);
  const directory = encoded && decodeDirectory(0, Buffer.from(encoded.directory));
  expect([2, 3, 4].map((slot) => directory && hasSlot(directory, slot))).toEqual([true, false, true]);
  await packThread.build(requestOf(100));
  expect(packThread.built - before).toBe(1);
});

test.for([
  ['cannot be loaded', new URL('./missing.js', import.meta.url)],
  ['exits during a job', new URL('data:text/javascript,setTimeout(process.exit)')],
] as const)('pack thread: if it %s, the caller builds the same pack', async ([, main]) => {
  const request = requestOf(6000);
  const { encoded } = await packThread.build(request);
  const broken = new PackThread(main);
  using warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const bytesOf = (pack: typeof encoded) => pack && joined([pack.directory, ...pack.shards, pack.contents]);
  for (const result of [await broken.build(request), await broken.build(request)])
    expect(bytesOf(result.encoded)).toBe(bytesOf(encoded) ?? 'a pack');
  expect(broken.built).toBe(0);
  expect(warn.mock.calls).toEqual([[expect.any(String), { code: 'MENDLOG_COMPRESSION_THREAD' }]]);
});

test('pack thread: keeps a process alive only while it works', async () => {
  using folder = temporaryFolder();
  const dist = (path: string) => JSON.stringify(new URL(`../../../dist/${path}.js`, import.meta.url));
  const script = `const { createNode } = await import(${dist('index')});
    const { packThread } = await import(${dist('storage/packs/pack-thread')});
    const node = await createNode({ dataDir: ${JSON.stringify(folder.path)} });
    const body = 'a line of a log, with some words in it\\n'.repeat(10_000);
    while (packThread.built === 0) await (await fetch(node.url + '/api/ingest/p', { method: 'POST', body })).text();
    await node.close();
    console.log('closed');`;
  // The timeout is shorter than the thread's idle time.
  const run = promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], {
    timeout: 50_000,
  });
  expect((await run).stdout).toBe('closed\n');
});
