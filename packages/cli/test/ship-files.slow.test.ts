// The file shipper of `mendlog ship` on real files. It is driven step by step, so that each log rotation falls at a
// known point between two scans.
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { type TemporaryFolder, temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type BatchPart, BatchReader } from '../src/ship/files/batch-reader.ts';
import { FileTracker } from '../src/ship/files/file-tracker.ts';
import type { ReadOptions } from '../src/ship/files/record-reader.ts';
import type { ShipState } from '../src/ship/files/state-directory.ts';

const MIB = 1024 * 1024;
let folder: TemporaryFolder;
let tracker: FileTracker;
let stderr: string;
let nowMs: number;

beforeEach(() => {
  folder = temporaryFolder();
  [stderr, nowMs] = ['', 0];
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    stderr += text;
    return true;
  });
});

afterEach(() => {
  vi.restoreAllMocks();
  tracker[Symbol.dispose]();
  folder[Symbol.dispose]();
});

const at = (name: string): string => join(folder.path, name);
const lines = (name: string, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${name} ${i}`);
const log = (texts: string[], name = 'app.log'): void => appendFileSync(at(name), `${texts.join('\n')}\n`);
const BANNER = lines('the same banner', 500);

function start(pattern: string, saved?: ShipState): void {
  const state = saved ?? { sinceMs: Date.now() - 1000, patterns: [], files: [], absent: [] };
  tracker = new FileTracker([at(pattern)], state, new AbortController().signal);
}

function stop(): ShipState {
  tracker[Symbol.dispose]();
  return JSON.parse(JSON.stringify(tracker.state));
}

/** Ships for longer than any timeout, and returns the records. */
async function drain(options: ReadOptions = {}, seconds = 16): Promise<string[]> {
  const reader = new BatchReader({ partition: 'app', ...options });
  const records: string[] = [];
  for (const endMs = nowMs + 1000 * seconds; nowMs < endMs; nowMs += 1000) {
    await tracker.scan();
    for (;;) {
      const [part] = await reader.read(tracker.generations);
      if (part === undefined) break;
      const { values, ends } = part;
      expect(values.length).toBeLessThanOrEqual(4096);
      records.push(...values.map((value) => Buffer.from(value).toString()));
      for (const [generation, offset] of ends) generation.acknowledged = offset;
    }
  }
  return records;
}

/** Yields between its steps. */
function* rotate(how: string, to: string): Generator<void> {
  yield (how.startsWith('copy') ? copyFileSync : renameSync)(at('app.log'), at(to));
  yield writeFileSync(at('app.log'), '');
  if (!how.endsWith('gzip')) return;
  const compressed = gzipSync(readFileSync(at(to)));
  yield writeFileSync(at(`${to}.gz`), compressed.subarray(0, 20));
  yield writeFileSync(at(`${to}.gz`), compressed);
  yield rmSync(at(to));
}

describe.each(['app.log', 'app*'])('ship: pattern %s', (pattern) => {
  describe.each(['rename', 'copy', 'rename and gzip', 'copy and gzip'])('%s', (how) => {
    test.each(['running', 'between scans', 'in an outage', 'stopped'])(
      'every line is shipped once across two rotations of files that start with the same lines (%s)',
      async (when) => {
        log([...BANNER, 'first']);
        start(pattern);
        const shipped = await drain();
        const saved = when === 'stopped' ? stop() : undefined;
        log(['unread']);
        for (const number of [2, 1]) {
          for (const _ of rotate(how, `app.log.${number}`)) {
            if (when === 'running') shipped.push(...(await drain({}, 1)));
            if (when === 'in an outage') await tracker.scan();
          }
          log([...BANNER, ...lines(`after ${number}`, 9)]);
        }
        if (saved) start(pattern, saved);
        shipped.push(...(await drain()));
        start(pattern, stop());
        shipped.push(...(await drain()));
        expect(shipped).toEqual(
          [['first', 'unread'], lines('after 2', 9), lines('after 1', 9)].flatMap((own) => [
            ...BANNER,
            ...own,
          ]),
        );
        expect(stderr).toBe('');
      },
    );

    test.each(['app.log-20260131', 'app.1.log', 'app-2026-01-31.log'])(
      'a file that was empty at shutdown is found after its rotation (%s)',
      async (name) => {
        writeFileSync(at('app.log'), '');
        start(pattern);
        await drain();
        const saved = stop();
        log(['one']);
        Array.from(rotate(how, name));
        log(['two']);
        start(pattern, saved);
        expect(await drain()).toEqual(['one', 'two']);
      },
    );
  });
});

test.each(['truncated', 'recreated'])(
  'ship: possible data loss is reported if a replaced file has no rotated copy (%s)',
  async (how) => {
    log([...BANNER, 'old']);
    start('*.log');
    await drain();
    const saved = stop();
    if (how === 'recreated') rmSync(at('app.log'));
    writeFileSync(at('app.log'), '');
    log([...BANNER, 'new', 'and longer']);
    start('*.log', saved);
    expect(await drain()).toEqual([...BANNER, 'new', 'and longer']);
    expect(stderr).toMatch(/^possible loss: .*app.log was .* no readable copy was found[^\n]*\n$/);
  },
);

test.each(['app.log.N.old', 'app.log-2026010N.bak', 'app.log.old.N', 'app.log.bak-2026010N'])(
  'ship: rotated files with a number and a word in their suffix are found after a restart (%s)',
  async (name) => {
    log(['first']);
    start('*.log');
    await drain();
    const saved = stop();
    for (const number of ['2', '1']) {
      Array.from(rotate('rename', name.replace('N', number)));
      log([`after ${number}`]);
    }
    start('*.log', saved);
    expect([await drain(), stderr]).toEqual([['after 2', 'after 1'], '']);
  },
);

test('ship: a truncation between a scan and a read does not mix old and new content', async () => {
  log(['old']);
  start('*.log');
  await tracker.scan();
  Array.from(rotate('copy', 'app.log.1'));
  log(['new']);
  expect(await new BatchReader({ partition: 'app' }).read(tracker.generations)).toEqual([]);
  expect(await drain()).toEqual(['old', 'new']);
});

test('ship: a file that is truncated in the middle of a scan is still followed', async () => {
  log(['first'], 'a.log');
  utimesSync(at('a.log'), 1, 1);
  log(BANNER);
  start('*.log');
  const scanning = tracker.scan();
  Array.from(rotate('copy', 'app.log.1'));
  await scanning;
  log(['new']);
  expect(await drain()).toEqual(['first', ...BANNER, 'new']);
  expect(tracker.generations.filter(({ hasUnread }) => hasUnread)).toEqual([]);
});

test('ship: a copy that lacks the last lines is not shipped again', async () => {
  log(['copied']);
  copyFileSync(at('app.log'), at('app.log.1'));
  log(['late']);
  start('app*');
  expect(await drain()).toEqual(['copied', 'late']);
  writeFileSync(at('app.log'), '');
  expect(await drain()).toEqual([]);
  expect(stderr).toContain('was still written to after it was copied');
});

test('ship: a copy that was unfinished when its original was last seen is not shipped again', async () => {
  log(['one', 'two', 'late']);
  log(['one'], 'app.log.1');
  start('app*');
  await tracker.scan();
  log(['two'], 'app.log.1');
  utimesSync(at('app.log.1'), new Date(), statSync(at('app.log')).mtime);
  writeFileSync(at('app.log'), '');
  expect([await drain(), tracker.possibleLosses]).toEqual([['one', 'two'], 1]);
});

test('ship: a log that was truncated and then renamed is not taken for an early copy of itself', async () => {
  log([...BANNER, 'old and longer']);
  utimesSync(at('app.log'), new Date(), new Date(Date.now() + 60_000));
  start('*.log');
  await drain();
  const saved = stop();
  writeFileSync(at('app.log'), '');
  log([...BANNER, 'new']);
  Array.from(rotate('rename', 'app.log.1'));
  start('*.log', saved);
  expect(await drain()).toEqual([...BANNER, 'new']);
});

test('ship: identical files are each read, and links, old rotations and neighbors are not', async () => {
  for (const name of ['a.log', 'b.log', 'a.log.1', 'a.txt']) log(['same'], name);
  utimesSync(at('a.log.1'), 1, 1);
  symlinkSync(at('a.log'), at('current.log'));
  start('*.log');
  expect(await drain()).toEqual(['same', 'same']);
  log(['same'], 'c.log');
  expect(await drain()).toEqual(['same']);
});

test.each([
  ['renamed', () => renameSync(at('app.log'), at('anything'))],
  [
    'replaced by a copy',
    () => {
      copyFileSync(at('app.log'), at('new'));
      renameSync(at('new'), at('app.log'));
    },
  ],
])('ship: reading resumes at the saved position after a restart (%s)', async (_, change) => {
  log(BANNER);
  start('*.log');
  await drain();
  const saved = stop();
  log(['rest']);
  change();
  start('*.log', saved);
  expect([await drain(), stderr]).toEqual([['rest'], '']);
});

test('ship: a deleted file is read to its end and then no longer tracked', async () => {
  log(['one']);
  start('*.log');
  await tracker.scan();
  appendFileSync(at('app.log'), 'two');
  rmSync(at('app.log'));
  expect([await drain(), tracker.followed, stderr]).toEqual([['one', 'two'], [], '']);
});

test('ship: saved positions survive a missing directory and a change of pattern', async () => {
  mkdirSync(at('logs'));
  log(['one'], 'logs/a.log');
  start('logs/*');
  await drain();
  renameSync(at('logs'), at('unmounted'));
  start('logs/*', stop());
  await drain();
  renameSync(at('unmounted'), at('logs'));
  log(['two'], 'logs/a.log');
  expect(await drain()).toEqual(['two']);
  log(['three'], 'logs/a.log');
  start('other', stop());
  expect(await drain()).toEqual([]);
  start('logs/*', stop());
  expect(await drain()).toEqual(['three']);
});

test('ship: a partial line is held until it is complete or the file is rotated', async () => {
  writeFileSync(at('app.log'), 'one\ntw');
  start('*.log');
  expect(await drain()).toEqual(['one']);
  expect(stderr).toContain('has no newline yet');
  start('*.log', stop());
  appendFileSync(at('app.log'), 'o\nthree');
  expect(await drain()).toEqual(['two']);
  renameSync(at('app.log'), at('app.log.1'));
  expect(await drain()).toEqual(['three']);
});

const ENCODINGS: [string, (text: string) => Buffer][] = [
  ['BOM', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16LE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16BE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['gzip', (text) => gzipSync(text)],
  ['leading zeros', (text) => Buffer.concat([Buffer.alloc(2 * MIB), Buffer.from(text)])],
];

test.each(ENCODINGS)('ship: only a line over 1 MiB is split, between characters (%s)', async (_, encode) => {
  const [longest, huge] = ['x'.repeat(MIB), `a${'😀'.repeat(0.75 * MIB)}`];
  writeFileSync(at('app.log'), encode(`one Āਊ Āਊ一\r\n\r\n${longest}\r\n${huge}\r\nlast`));
  utimesSync(at('app.log'), 0, 0);
  start('*.log');
  const [first, second, ...parts] = await drain({ once: true });
  expect([first, second === longest, parts.pop(), parts.join('') === huge]).toEqual([
    'one Āਊ Āਊ一',
    true,
    'last',
    true,
  ]);
  expect(Math.max(...parts.map((part) => Buffer.byteLength(part)))).toBeLessThanOrEqual(MIB);
  expect(stderr).toContain('has a line over 1 MiB');
});

test('ship: multiline records stay whole across batches and a restart', async () => {
  const records = lines('failed', 9000).map((line, i) => `${line}\n  at ${'x'.repeat(i / 10)}\n\n  at main`);
  log([...records, 'last']);
  // However slow this test is, the file has only just been written.
  utimesSync(at('app.log'), new Date(), new Date(Date.now() + 60_000));
  start('*.log');
  expect(await drain({ multiline: /^\S/ }, 1)).toEqual(records);
  start('*.log', stop());
  log(['  at rest']);
  expect(await drain({ multiline: /^\S/ })).toEqual(['last\n  at rest']);
});

test('ship: an error waits only seconds for its frames while plain text keeps coming', async () => {
  const failed = '2026-12-28 14:01:02 ERROR failed: Error: no';
  log([failed]);
  start('*.log');
  const reader = new BatchReader({ partition: 'app' });
  let parts: BatchPart[] = [];
  for (; parts.length === 0 && nowMs < 60_000; nowMs += 500) {
    log(['still working']);
    await tracker.scan();
    parts = await reader.read(tracker.generations);
  }
  expect([Buffer.from(parts[0]?.values[0] ?? []).toString(), nowMs]).toEqual([failed, 5500]);
});

test('ship: a trace stays whole through a restart in its middle', async () => {
  const begun = ['ERROR failed', 'Traceback (most recent call last):', '  File "a.py", line 1'];
  log(['INFO ok', ...begun]);
  utimesSync(at('app.log'), new Date(), new Date(Date.now() + 60_000));
  start('*.log');
  expect(await drain({}, 1)).toEqual(['INFO ok']);
  start('*.log', stop());
  log(['shop.Declined: 17', 'INFO next']);
  expect(await drain()).toEqual([[...begun, 'shop.Declined: 17'].join('\n'), 'INFO next']);
});

test.each(['utf8', 'utf16le'] as const)(
  'ship: a long JSON array continues after a restart, wherever it was cut (%s)',
  async (encoding) => {
    const events = lines('grüß 🙂', 30_000).map((msg) => ({ msg, tags: [{ a: 1 }] }));
    const text = `\ufeff${JSON.stringify(events, null, 2)}\n`;
    const cut = text.indexOf('20000');
    appendFileSync(at('app.log'), text.slice(0, cut), encoding);
    start('*.log');
    const first = await drain({}, 1);
    start('*.log', stop());
    appendFileSync(at('app.log'), text.slice(cut), encoding);
    expect([...first, ...(await drain())]).toEqual(events.map((event) => JSON.stringify(event)));
  },
);

test.each(['utf8', 'utf16le'] as const)(
  'ship --once: lines are whole, wherever the writer has paused (%s)',
  async (encoding) => {
    const expected = ['INFO grüß', 'ERROR 🙂\n\tat a.B(B.java:1)', '{"a":{"b":1}}'];
    const bytes = Buffer.from(`\ufeff${expected.join('\n')}`, encoding);
    let state: ShipState | undefined;
    const records: string[] = [];
    for (let end = 4; end <= bytes.length; end++) {
      // After a whole line, nothing shows that a trace will follow.
      if (bytes.subarray(0, end).toString(encoding).endsWith('\n') && end < bytes.length) continue;
      writeFileSync(at('app.log'), bytes.subarray(0, end), { flag: end === 4 ? 'w' : 'r+' });
      start('*.log', state);
      records.push(...(await drain({ once: true }, 3)));
      expect([tracker.isCaughtUp, tracker.isIncomplete], `at ${end}`).toEqual([true, end < bytes.length]);
      state = stop();
    }
    expect(records).toEqual(expected);
  },
);

test.each([
  ['iled\nINFO next\n', ['ERROR payment failed', 'INFO next']],
  ['\nINFO next\n', ['INFO next']],
])(
  'ship --once: a finished file needs no last newline, and a line that continues is stored whole (%j)',
  async (rest, later) => {
    writeFileSync(at('app.log'), 'INFO started\nERROR payment fa');
    utimesSync(at('app.log'), 0, 0);
    start('*.log');
    expect(await drain({ once: true })).toEqual(['INFO started', 'ERROR payment fa']);
    const state = stop();
    appendFileSync(at('app.log'), rest);
    start('*.log', state);
    expect(await drain({ once: true })).toEqual(later);
  },
);

test('ship --once: an open JSON array gives exactly its elements, wherever it was cut', async () => {
  const elements = ['{"a":1}', '{"a":[2]}', '"b,"', '345', 'true'];
  const text = `[\n${elements.join(',\n')}\n]\n`;
  let state: ShipState | undefined;
  const records: string[] = [];
  for (const [i, character] of [...text].entries()) {
    appendFileSync(at('app.log'), character);
    start('*.log', state);
    records.push(...(await drain({ once: true }, 3)));
    expect(tracker.isCaughtUp).toBe(true);
    const isCutOff = !`[${records}`.startsWith(text.slice(0, i + 1).replace(/\n|[\n,\]]+$/g, ''));
    expect(tracker.isIncomplete, text.slice(0, i + 1)).toBe(isCutOff);
    state = stop();
  }
  expect(records).toEqual(elements);
});

test.each(['[{"a":1}]', '[\n  {"a":1}\n]'])(
  'ship: lines in brackets after the array %j are lines',
  async (array) => {
    log([array]);
    start('*.log');
    expect(await drain()).toEqual(['{"a":1}']);
    const later = ['[2027-01-06 05:00:00] ERROR failed', '[error] disk full', 'plain', '[1234] started'];
    log(later);
    expect(await drain()).toEqual(later);
  },
);

test('ship: a JSON array that will never be completed leaves no comma, and loses no text', async () => {
  writeFileSync(at('a.gz'), gzipSync('[\n{"a":1},\n'));
  writeFileSync(at('b.gz'), gzipSync('[\n{"b":1},\n{"b":'));
  start('*.gz');
  expect((await drain()).sort()).toEqual(['{"a":1}', '{"b":', '{"b":1}']);
});

test('ship: unreadable files are reported, and do not block other files', async () => {
  writeFileSync(at('a.xz'), Buffer.from('fd377a585a00', 'hex'));
  writeFileSync(at('b.gz'), gzipSync('cut off\n').subarray(0, 15));
  writeFileSync(at('c.log'), Buffer.from('fffe000041000000', 'hex'));
  log(['fine']);
  start('*');
  expect(await drain()).toEqual(['fine']);
  expect(stderr.trim().split('\n').sort()).toEqual(
    [/a.xz: it is compressed with xz/, /b.gz: .* corrupt/, /c.log: it is UTF-32/].map((text) =>
      expect.stringMatching(text),
    ),
  );
});

test('ship: a large backlog does not hold up another log', async () => {
  for (const name of ['a', 'b']) log(lines(name, 20_000), `${name}.log`);
  start('*.log');
  await tracker.scan();
  const reader = new BatchReader({ partition: 'app' });
  for (let i = 0; i < 2; i++) await reader.read(tracker.generations);
  expect(tracker.generations.map(({ offset }) => offset > 0)).toEqual([true, true]);
});

test('ship: the numbers of followed files and open files are bounded', async () => {
  for (const name of lines('file', 601)) log([name], `${name}.log`);
  const before = readdirSync('/dev/fd').length;
  start('*.log');
  tracker.filesMax = 600;
  expect(new Set(await drain({ once: true }, 1)).size).toBe(600);
  expect(readdirSync('/dev/fd').length - before).toBeLessThanOrEqual(256);
  expect(stderr).toContain('more than 600 files match');
});

test.each(['running', 'stopped'])('ship: logs that begin alike are both shipped whole (%s)', async (when) => {
  log(BANNER, 'a.log');
  start('*.log');
  expect(await drain()).toEqual(BANNER);
  log(BANNER, 'b.log');
  expect(await drain()).toEqual([]);
  expect(stderr).toMatch(/b.log only repeats .*a.log/);
  if (when === 'stopped') start('*.log', stop());
  for (const name of ['a', 'b']) log([name], `${name}.log`);
  expect(await drain({ once: true })).toEqual(['a', ...BANNER, 'b']);
});

test.each([
  ['one', 1],
  ['two', 2],
])('ship: a file with another name is a copy only if all its bytes match (%s)', async (middle, logs) => {
  log([...BANNER, 'one', ...BANNER], 'a.log');
  log([...BANNER, middle, ...BANNER], 'b.log');
  start('*.log');
  expect(await drain()).toHaveLength(logs * (2 * BANNER.length + 1));
});

test.each(['rename', 'rename and gzip'])(
  'ship: a job that logs the same line each night loses none (%s)',
  async (how) => {
    log(['done']);
    start('*.log');
    for (let night = 1; night < 5; night++) {
      expect(await drain()).toEqual(['done']);
      const saved = stop();
      Array.from(rotate(how, `app.log.${night}`));
      for (const end of ['', '.gz']) rmSync(at(`app.log.${night - 2}${end}`), { force: true });
      log(['done']);
      start('*.log', saved);
    }
  },
);

test('ship: a short log with a new inode is continued only if it has grown', async () => {
  log(['done']);
  utimesSync(at('app.log'), 1, 1);
  start('*.log');
  await drain();
  for (const texts of [['done'], ['done', 'more']]) {
    rmSync(at('app.log'));
    log(texts);
    expect(await drain()).toEqual(texts.slice(-1));
  }
});

test('ship: a day that was written and gzipped during a stop is shipped', async () => {
  start('*.log');
  writeFileSync(at('app-2026-01-30.log.gz'), gzipSync('friday\n'));
  writeFileSync(at('other.txt.gz'), gzipSync('unrelated\n'));
  expect(await drain()).toEqual(['friday']);
});

test.each(['utf8', 'utf16le'] as const)(
  'ship: lines in reserved space are shipped once (%s)',
  async (encoding) => {
    writeFileSync(at('app.log'), Buffer.alloc(2 * MIB));
    start('*.log');
    let text = encoding === 'utf8' ? '' : '\ufeff';
    for (const line of ['one', 'two', 'three']) {
      expect(await drain({ once: true }, 2)).toEqual([]);
      text += `${line}\n`;
      writeFileSync(at('app.log'), text, { encoding, flag: 'r+' });
      // A write through a memory map need not change the time.
      utimesSync(at('app.log'), 1, 1);
      expect(await drain({ once: true }, 1)).toEqual([line]);
    }
    const saved = stop();
    Array.from(rotate('copy and gzip', 'app.log.1'));
    start('*.log', saved);
    expect([await drain(), stderr]).toEqual([[], '']);
  },
);

test.each([
  ['running', 0],
  ['running', MIB],
  ['stopped', MIB],
  ['gzipped', MIB],
])('ship: a line written into a hole that was passed is reported once (%s, at %i)', async (when, offset) => {
  const [text, hole] = [Buffer.from(`${BANNER.join('\n')}\n`), Buffer.alloc(1.5 * MIB)];
  writeFileSync(at('app.log'), Buffer.concat([text, hole, text, hole]));
  start('*.log');
  expect([await drain(), stderr]).toEqual([[...BANNER, ...BANNER], '']);
  const saved = when === 'running' ? undefined : stop();
  hole.write('slow writer\n', offset);
  writeFileSync(at('app.log'), Buffer.concat([text, hole]), { flag: 'r+' });
  if (when === 'gzipped') Array.from(rotate('rename and gzip', 'app.log.1'));
  if (saved) start('*.log', saved);
  expect([await drain(), tracker.possibleLosses]).toEqual([[], 1]);
  expect(stderr).toContain(`bytes ${text.length} to ${text.length + hole.length} are not shipped`);
});

test('ship: holes are not stored, and a bounded number is watched', async () => {
  log(BANNER.map((line) => `\0\0\0\0${line}`));
  start('*.log');
  expect(await drain({ once: true }, 1)).toEqual(BANNER);
  expect(tracker.state.files[0]?.holes).toHaveLength(256);
  expect(stderr).toContain('over 256 runs of zero bytes');
});

test('ship: a short file under any name is a copy if it has kept the time of its original', async () => {
  start('*.log');
  for (const [name, seconds, shipped] of [
    ['app.log', 9, 1],
    ['saved.log', 9, 0],
    ['job.log', 20, 1],
  ] as const) {
    log(['done'], name);
    utimesSync(at(name), seconds, seconds);
    expect(await drain()).toHaveLength(shipped);
  }
});

test('ship: an unreadable archive is reported only if its lines were not shipped', async () => {
  const pack = (name: string, seconds: number): void => {
    writeFileSync(at(name), Buffer.from('fd377a585a00', 'hex'));
    utimesSync(at(name), seconds, seconds);
  };
  log(['new']);
  log(['old'], 'app.log.1');
  utimesSync(at('app.log.1'), 9, 9);
  start('app*');
  expect(await drain()).toEqual(['old', 'new']);
  pack('app.log.2.xz', 9);
  rmSync(at('app.log.1'));
  expect([await drain(), tracker.isIncomplete]).toEqual([[], false]);
  pack('app.log.1.xz', 20);
  expect([await drain(), tracker.isIncomplete]).toEqual([[], true]);
});

test('ship: the number of remembered files is bounded', async () => {
  mkdirSync(at('logs'));
  for (const name of lines('file', 1001)) log([name], `logs/${name}`);
  start('logs/*');
  await drain({}, 1);
  start('logs/*', stop());
  rmSync(at('logs'), { recursive: true });
  await drain({}, 6);
  expect(tracker.generations.length).toBe(1000);
});
