// `mendlog inspect`: which lines of a log file it samples, and what it reports about them.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { LogFormat } from '@mendlog/core/cluster';
import { readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { findingsOf } from '../src/inspect/findings.ts';
import { sampleFile } from '../src/inspect/samples.ts';

const LOG = '{"time":"2026-04-03T10:00:00Z","level":50,"user":"zoë"}\n\n2026-04-03 11:00:00 INFO up\nx|7\n';

async function inspect(content: string | Buffer, logFormat?: LogFormat) {
  using folder = temporaryFolder();
  const path = join(folder.path, 'log');
  writeFileSync(path, content);
  const sample = await sampleFile(path, { limit: 20, signal: new AbortController().signal });
  return { ...sample, ...findingsOf(loadMatcher(), sample.records, readingOf({ logFormat })) };
}

test('inspect: a file gives the same findings however it was saved', async () => {
  const found = await inspect(LOG);
  expect(found).toMatchObject({
    isComplete: true,
    formats: { json: 1, text: 1, unknown: 1 },
    time: { records: 2, withoutZone: 1, latest: '2026-04-03T11:00:00.000Z' },
    levels: { error: 1, info: 1, none: 1 },
    notUnderstood: { examples: [{ at: 4, problem: 'no time', text: 'x|7' }] },
  });
  expect(found.fields.map(({ name }) => name)).toEqual(['_message', 'time', 'level', 'user']);
  const windows = `\ufeff${LOG.replaceAll('\n', '\r\n')}`;
  for (const saved of [windows, Buffer.from(windows, 'utf16le'), gzipSync(LOG)])
    expect(await inspect(saved)).toEqual(found);
  await expect(inspect(gzipSync(LOG).subarray(0, 30))).rejects.toThrow('truncated');
});

test.each<[LogFormat, string]>([
  [{ pattern: '<a>|<b>' }, 'does not match the pattern'],
  [{ timeField: 'tim' }, 'the time does not fit the format'],
  [{ levelScale: 'syslog' }, 'the level does not fit the format'],
])('inspect: detection does not hide that %j is wrong', async (format, problem) => {
  expect((await inspect(LOG, format)).notUnderstood.examples[0]).toMatchObject({ at: 1, problem });
});

test('inspect: the sample and the findings are bounded', async () => {
  const found = await inspect(`${Array.from({ length: 201 }, (_, i) => `f${i}=1`).join(' ')}\n`.repeat(21));
  expect(found).toMatchObject({ records: 20, isComplete: false, hasMoreFields: true });
  expect([found.fields.length, found.notUnderstood.examples.length]).toEqual([200, 10]);
  expect(await inspect('x'.repeat(17 << 20))).toMatchObject({
    isComplete: false,
    hints: [expect.stringContaining('1 MiB')],
  });
});
