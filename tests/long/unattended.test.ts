// Three nodes on small disks take ten times their capacity from real senders under one retention rule, while queries,
// backups, pruning and restarts go on. node1 is never restarted, so that a leak has time to show. Needs root.
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statfsSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { mendlog, runMendlog, startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { portOf, stopCleanly } from '@mendlog/test-support/shipper';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import pino from 'pino';
import { expect, test } from 'vitest';
import { pinoElasticsearch } from '../system/support/pino-elasticsearch.ts';
import { smallDisk } from '../system/support/small-disk.ts';
import { runTool } from '../system/support/tool.ts';

const MIB = 2 ** 20;
const DISK_BYTES = Number(process.env.MENDLOG_SOAK_DISK_MIB ?? 64) * MIB;
/** Each line has so many bytes that cannot be compressed, and only those count toward the ten capacities. */
const RANDOM_BYTES = 600;
const LINES = 1200;
const SENDERS = ['file', 'syslog', 'bulk'];
const ROUNDS = Math.ceil((10 * DISK_BYTES) / (SENDERS.length * LINES * RANDOM_BYTES));
/** The senders' pace. */
const ROUND_MS = 1000;

function eventsOf(sender: string, round: number) {
  return Array.from({ length: LINES }, (_, n) => ({
    round,
    n,
    msg: 'request served',
    payload: createHash('shake128', { outputLength: RANDOM_BYTES })
      .update(`${sender} ${round} ${n}`)
      .digest('base64'),
  }));
}

function usageOf(name: string, pid: number) {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return {
    [`${name}: memory, MiB`]: Number(/RssAnon:\s*(\d+)/.exec(status)?.[1]) / 1024,
    [`${name}: open files`]: readdirSync(`/proc/${pid}/fd`).length,
  };
}

function usedMib(path: string): number {
  const { blocks, bfree, bsize } = statfsSync(path);
  return ((blocks - bfree) * bsize) / MIB;
}

test('unattended: no write fails, and disk, memory, open files and query time stay flat', {
  timeout: 10 * ROUNDS * ROUND_MS,
}, async () => {
  using folder = temporaryFolder();
  const cwd = folder.path;
  const at = (name: string) => join(cwd, name);
  using disk1 = smallDisk(DISK_BYTES);
  using disk2 = smallDisk(DISK_BYTES);
  using disk3 = smallDisk(DISK_BYTES);
  const disks = { node1: disk1.path, node2: disk2.path, node3: disk3.path };
  for (const id of NODE_IDS) symlinkSync(disks[id], at(id));
  await using nodes = new Nodes(cwd, await freeBasePort(), () => ({
    MENDLOG_RETENTION_INTERVAL_MS: `${ROUND_MS}`,
  }));
  await nodes.start();
  const urls = Object.values(nodes.urls);
  await using client = createClient({ nodes: urls });
  const run = async (line: string) => {
    const { status, stderr } = await runMendlog(line.split(' '), { cwd });
    expect(status, `${line}: ${stderr}`).toBe(0);
  };
  await run(
    `retention set app* --max-age 14d --max-total ${Math.floor(DISK_BYTES / 3)} --yes --cluster ${urls}`,
  );

  for (const name of ['file.log', 'syslog.log']) writeFileSync(at(name), '');
  mkdirSync(at('rsyslog'));
  await using files = mendlog(`ship app.file file.log --state state --json --cluster ${urls}`.split(' '), {
    cwd,
  });
  await using syslog = mendlog(`ship app.syslog --syslog tcp://:0 --json --cluster ${urls}`.split(' '), {
    cwd,
  });
  writeFileSync(
    at('rsyslog.conf'),
    `global(workDirectory="${at('rsyslog')}")
    module(load="imfile")
    input(type="imfile" file="${at('syslog.log')}" tag="shop:" ruleset="forward")
    ruleset(name="forward") { action(type="omfwd" target="127.0.0.1" protocol="tcp" port="${await portOf(syslog, 'tcp')}") }`,
  );
  await using _rsyslog = startCommand('rsyslogd', ['-n', '-f', at('rsyslog.conf'), '-i', at('pid')]);
  writeFileSync(at('logrotate.conf'), `${at('*.log')} {\nrotate 2\ncreate\n}\n`, { mode: 0o644 });
  const failures: unknown[] = [];
  const bulk = pinoElasticsearch({
    node: `${nodes.urls.node1}/elasticsearch`,
    index: 'app.bulk',
    flushBytes: 500_000,
    flushInterval: 100,
  });
  bulk.on('error', (error) => failures.push(error));
  bulk.on('insertError', (error) => failures.push(error));
  const logger = pino(bulk);

  const samples: Record<string, number>[] = [];
  const isRunning = () => samples.length < ROUNDS && failures.length === 0;
  const done = { backups: 0, restarts: 0 };
  let backupMib = 0;
  const repeat = async (periodMs: number, work: () => Promise<unknown>) => {
    while (isRunning()) await Promise.all([delay(periodMs), work().catch((error) => failures.push(error))]);
  };

  async function sendRound() {
    const round = samples.length;
    for (const sender of ['file', 'syslog'])
      appendFileSync(
        at(`${sender}.log`),
        eventsOf(sender, round)
          .map((event) => `${JSON.stringify(event)}\n`)
          .join(''),
      );
    for (const event of eventsOf('bulk', round)) logger.info(event);
    for (const sender of SENDERS) {
      const { rows } = await eventually(
        `round ${round} of ${sender}`,
        () =>
          delay(100).then(() =>
            client.query(
              `app.${sender}`,
              `round:=${round} | stats count() as lines, count_uniq(n) as different`,
            ),
          ),
        ({ rows }) => rows[0]?.different === LINES,
      );
      expect(rows).toEqual([{ lines: LINES, different: LINES }]);
    }
    if (round % 10 === 9)
      expect(
        await runTool('/usr/sbin/logrotate', ['--force', '--state', 'logrotate.state', 'logrotate.conf'], {
          cwd,
        }),
      ).toEqual({ status: 0, output: '' });
    const startedMs = performance.now();
    await client.query('app*', `n:>=${round % 100} | stats by (round) count()`);
    samples.push({
      'query, ms': performance.now() - startedMs,
      ...Object.fromEntries(NODE_IDS.map((id) => [`${id}: disk, MiB`, usedMib(disks[id])])),
      ...usageOf('node1', nodes.pidOf('node1')),
      ...usageOf('file shipper', files.pid),
      ...usageOf('syslog shipper', syslog.pid),
      'backups, MiB': backupMib,
    });
    for (const id of NODE_IDS) expect(nodes.logOf(id)).not.toMatch(/DISK_FULL|refuses writes/);
  }

  await sendRound();
  await Promise.all([
    repeat(ROUND_MS, sendRound),
    repeat(17_000, async () => {
      await run(`backup --to backups --cluster ${urls}`);
      await run('backups prune --from backups --keep 2 --yes');
      backupMib = readdirSync(at('backups/chunks')).reduce(
        (sum, name) => sum + statSync(at(`backups/chunks/${name}`)).size / MIB,
        0,
      );
      done.backups++;
    }),
    repeat(25_000, async () => {
      const id = done.restarts % 2 === 0 ? 'node2' : 'node3';
      await (done.restarts++ % 3 === 0 ? nodes.end(id) : nodes.kill([id]));
      await nodes.start([id]);
    }),
  ]);
  bulk.end();
  expect(failures).toEqual([]);
  for (const shipper of [files, syslog]) {
    await stopCleanly(shipper);
    expect(JSON.parse(shipper.stdout)).toMatchObject({ written: ROUNDS * LINES });
  }
  await run('verify-backup backups');

  const median = (name: string, quarter: number) => {
    const values = samples
      .slice(((quarter - 1) * ROUNDS) / 4, (quarter * ROUNDS) / 4)
      .map((sample) => sample[name] ?? Number.NaN);
    return Math.round(values.sort((a, b) => a - b)[values.length >> 1] ?? Number.NaN);
  };
  console.log(`${ROUNDS} rounds, ${done.backups} backups, ${done.restarts} restarts; medians by quarter:`);
  for (const name of Object.keys(samples[0] ?? {})) {
    console.log(`${name}: ${[1, 2, 3, 4].map((quarter) => median(name, quarter)).join(', ')}`);
    // What grows with the amount written is 1.4 times as large in the last quarter as in the third.
    expect
      .soft(median(name, 4), name)
      .toBeLessThan((name === 'query, ms' ? 1.35 : 1.15) * median(name, 3) + 3);
  }
});
