// Runs the benchmark command at its smallest ("smoke") sizes, and checks that every row has a measurement. Speed is
// never asserted.
import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Ending, startCommand } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test, vi } from 'vitest';
import { SUITES } from '../src/catalog.ts';
import { summaryTable } from '../src/comparison/tables.ts';
import { PauseWatch } from '../src/failover/pause-watch.ts';
import { spreadOf } from '../src/harness/statistics.ts';
import { formatTable } from '../src/harness/table.ts';

const MAIN = resolve(import.meta.dirname, '../src/main.ts');
const TIMEOUT_MS = 240_000;

/** Rows that each suite must print. */
const ROWS: Readonly<Record<string, readonly string[]>> = {
  overview: [
    'hash 1,024 records, blake3-wasm',
    'hash 1,024 records, Rust (wasm)',
    'Merkle comparison, 1,000 scattered',
    'quorum write, 64 in flight',
    'quorum read, 64 in flight',
    'get with read repair',
    'hint replay',
  ],
  mission: [
    'writes a second, client',
    'writes a second, single REST',
    'writes a second, single tRPC',
    'reads by ID a second',
    'comparing 1 GB',
    'detection of a loss',
    'CPU overhead',
    'network overhead',
  ],
  'event-loop': ['idle: busy', 'appends per second', 'recovery: busy'],
  'logs-cluster': ['ingest, lines/s', 'ingest with retention, lines/s', 'recovery, lines/s', 'move, lines/s'],
  quorum: [
    'with idempotency keys',
    'to 1,000 partitions',
    'disk bytes per',
    'alternating levels',
    'idle node',
    '100 partitions, 64 in flight',
    'fewest updates of a writer',
  ],
  repair: ['hint replay beside', 'hint replay, 200 one-record hints'],
  erase: ['wipe', 'erase 20'],
  membership: ['add node2, node3'],
  api: [
    'client append',
    'REST write, gateway',
    'tRPC query, gateway',
    'REST read by id, gateway, 100 partitions',
    'client scan',
    'tRPC read by id, WebSocket',
  ],
  recovery: ['the node is in sync', 'repair traffic'],
  'logs-live': ['one request', 'long query', 'one node down'],
  'logs-partitions': ['count, ms'],
  floor: ['get with read repair, p99', 'append, p50', 'appends/s, 256 random bytes, 1,024 in flight'],
  partitions: ['idle', 'refill a wiped node', 'heal five partitions', 'back up again'],
  readers: ['a tail catches up'],
  streams: ['Mendlog'],
  takeover: ['none'],
  viewers: ['page'],
  failover: ['killed', 'frozen', 'hung-disk | left out'],
  detection: ['appends'],
  logs: ['ingest, lines/s', 'disk, MB', 'top users', 'after a start'],
  'logs-restart': ['start after SIGTERM', 'start after SIGKILL'],
  'logs-api': ['hits, ms', 'stream_field_values, ms'],
  'logs-search': ['"error"', 'level:>=50'],
  load: ['8', 'hints_pending'],
  store: ['trimmed keys: trim', 'logs: scan'],
};
const PARTS_OF_OVERVIEW = ['kernel', 'merkle'];
const NEEDS_OTHER_SYSTEMS = ['console', 'comparison'];

// Each suite starts a cluster, and more than two at once would starve each other on a small machine.
vi.setConfig({ maxConcurrency: 2, testTimeout: TIMEOUT_MS });

/** Also checks that the run leaves no temporary files. */
async function bench(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Ending> {
  using folder = temporaryFolder();
  await using command = startCommand(process.execPath, [MAIN, ...args], {
    env: { TMPDIR: folder.path, XDG_CACHE_HOME: folder.path, ...env },
  });
  const ending = await command.ended;
  expect(readdirSync(folder.path)).toEqual([]);
  return ending;
}

describe.concurrent('bench', () => {
  // Several suites read /proc.
  test.runIf(process.platform === 'linux').each(Object.entries(ROWS))(
    'bench: a smoke run measures every row (%s)',
    async (suite, rows) => {
      // Without a name, the overview runs. An empty PATH shows that a suite needs only Node.js.
      const args = suite === 'overview' ? ['--smoke'] : [suite, '--smoke'];
      const { status, stdout, stderr } = await bench(args, { PATH: '' });
      expect(status, stderr).toBe(0);
      for (const row of rows) expect(stdout).toContain(`| ${row}`);
      expect(stdout).not.toMatch(/nothing measured|NaN|undefined/);
    },
  );

  test.runIf(process.platform === 'linux')(
    'bench: failover measures a hung disk if there is a C compiler',
    async () => {
      const { status, stdout, stderr } = await bench(['failover', '--smoke', '--fault', 'hung-disk']);
      expect(status, stderr).toBe(0);
      expect(stdout).toMatch(/\| hung-disk \| (over )?\d/);
    },
  );

  test.runIf(process.platform === 'linux')('bench: logs loads two checkouts in both orders', async () => {
    const args = ['logs', '--smoke', '--rounds', '2', '--beside', resolve(import.meta.dirname, '../..')];
    const { status, stdout, stderr } = await bench(args, { PATH: '' });
    expect(status, stderr).toBe(0);
    expect(Array.from(stderr.matchAll(/loading (.+) \.\.\./g), ([, name]) => name)).toEqual([
      'this checkout',
      'the other',
      'the other',
      'this checkout',
    ]);
    expect(stdout).toMatch(/Geometric mean of \d+ queries: \d/);
  });

  test('bench: a pause counts even if it begins late or never ends', () => {
    const watch = new PauseWatch(1000, { limitMs: 500, acknowledgements: 4 });
    for (const ms of [1010, 1020, 1320]) watch.acknowledged(ms);
    expect([watch.result(1820), watch.result(1821)]).toEqual([undefined, Number.POSITIVE_INFINITY]);
    watch.acknowledged(1330);
    expect(watch.result(1340)).toBe(300);
  });

  test('bench: the help lists exactly the suites that are tested here', async () => {
    const { status, stdout } = await bench(['--help']);
    expect(status).toBe(0);
    const listed = Array.from(stdout.matchAll(/^ {2}(\S+)/gm), ([, name]) => name);
    expect(listed.sort()).toEqual(
      [...Object.keys(ROWS), ...PARTS_OF_OVERVIEW, ...NEEDS_OTHER_SYSTEMS].sort(),
    );
  });

  test('bench: the catalog lists exactly the files in suites/', () => {
    const names = [...SUITES.keys()];
    const files = readdirSync(resolve(import.meta.dirname, '../src/suites'));
    expect(names.map((name) => `${name}.ts`).sort()).toEqual(files.sort());
  });

  // Knip takes the suites for entry points, and so does not check their exports.
  test('bench: what a suite exports by name is used by another', () => {
    const sources = [...SUITES.keys()].map((name) =>
      readFileSync(resolve(import.meta.dirname, `../src/suites/${name}.ts`), 'utf8'),
    );
    const names = sources.join().match(/(?<=^export (?:async )?(?!default|async)\w+ )\w+/gm) ?? [];
    expect(names).toContain('timeKernel');
    expect(names.filter((name) => sources.filter((source) => source.includes(name)).length < 2)).toEqual([]);
  });

  test.each([
    ['lgos', 'there is no suite "lgos": use one of overview, mission, kernel,'],
    ['kernel --fast', 'the suite kernel has no flag --fast: its flags are --seconds, --smoke'],
    ['kernel --seconds soon', '--seconds takes a number from 0.01 to 86400, not "soon"'],
    // Without a name, the flags of the api suite select it.
    ['--only nothing --connections 4 --seconds 1 --rounds 1 --warm-up 1', 'no row matches nothing'],
    ['logs --only victorialogs', 'needs go on the PATH'],
    ['comparison --only kafka', 'on the PATH: see docs/comparison.md'],
    ['comparison --conditional --only kafka', '--conditional does not measure kafka: use nats or etcd'],
    ['failover --only kafka', 'on the PATH: see docs/comparison.md'],
    ['console --chromium no-such-browser', 'install it, or give its path with --chromium'],
  ])('bench: a mistake or a missing program gives a one-line error (%s)', async (args, message) => {
    const { status, stderr } = await bench(args.split(' '), { PATH: '' });
    expect(status).toBe(2);
    expect(stderr).toMatch(/^bench: .*\n$/);
    expect(stderr).toContain(message);
  });

  test('bench: an interrupted run stops its nodes and removes their data', async () => {
    using folder = temporaryFolder();
    await using command = startCommand(process.execPath, [MAIN, 'quorum'], { env: { TMPDIR: folder.path } });
    const files = (): string => readdirSync(folder.path, { recursive: true }).join();
    await vi.waitFor(() => expect(files()).toContain('node3'), { timeout: TIMEOUT_MS, interval: 100 });
    command.killGroup('SIGINT');
    // The nodes share the command's output, so it ends only when they have exited.
    expect((await command.ended).status).toBe(130);
    expect(files()).toBe('');
  });

  test('bench: the published comparison has a row for each client, with all its loads and errors', () => {
    const row = (client: string, kind: 'outstanding' | 'rate', calls: number, rates: number[]) => ({
      system: 'S',
      client,
      accessPath: 'client' as const,
      load: { kind, calls },
      rounds: rates.map((perSecond) => ({ perSecond, p50Ms: 2, p99Ms: 9, errors: 1, cpu: 1, othersCpu: 0 })),
    });
    const table = summaryTable([
      row('a', 'outstanding', 1024, [30, 10, 20]),
      row('b', 'outstanding', 1024, [5]),
      row('a', 'rate', 500, [500]),
      row('c', 'outstanding', 1024, [0, 0]),
      row('c', 'rate', 500, [500]),
    ]);
    expect(table.replace(/ +/g, ' ').split('\n').toSpliced(1, 1)).toEqual([
      '| system | client | 1,024 in flight | p50 ms at 500/s | p99 ms at 500/s | errors |',
      '| S | a | 20 (10–30) | 2 | 9 | 4 |',
      '| S | b | 5 | - | - | 1 |',
      '| S | c | nothing measured | 2 | 9 | 3 |',
    ]);
  });

  test('bench: a table says what was not measured, instead of printing zeros', () => {
    const table = formatTable([
      { labels: { call: 'put' }, samples: 0, figures: { rate: 0, ms: 0 }, notes: { failed: 0 } },
      {
        labels: { call: 'get' },
        samples: 3,
        figures: { rate: Number.NaN, ms: spreadOf([]) },
        notes: { failed: 2 },
      },
    ]);
    expect(table.split('\n').slice(2)).toEqual([
      '| put  | nothing measured | -                | 0      |',
      '| get  | nothing measured | nothing measured | 2      |',
    ]);
  });
});
