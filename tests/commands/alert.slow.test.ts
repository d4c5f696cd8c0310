// `mendlog alert` as a process, with real nodes and a local webhook.
import { createHash } from 'node:crypto';
import { globSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mendlog, runMendlog, untilPrinted } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startWebhook } from '@mendlog/test-support/webhook';
import { startCluster } from '@mendlog/testing';
import { beforeEach, expect, test, vi } from 'vitest';

const TIMEOUT_MS = 120_000;
const headingOf = (text: string) => text.split('*')[1];
const savedStates = () =>
  globSync(`${process.env.XDG_STATE_HOME}/**/*.state`)
    .map((path) => readFileSync(path, 'utf8'))
    .join();

beforeEach(() => {
  const home = temporaryFolder();
  vi.stubEnv('XDG_STATE_HOME', home.path);
  return () => {
    using _home = home;
    vi.unstubAllEnvs();
  };
});

test(
  'alert: each state change is posted once, even when a node or the majority is lost',
  async () => {
    await using cluster = await startCluster();
    using webhook = await startWebhook();
    const api = cluster.client.partition('api');
    await api.appendAll([{ level: 30, msg: 'started' }]);
    const args = ['alert', 'api', '_level:>=error', '--over', '4s', '--every', '100ms', '--above', '1'];
    await using alert = mendlog([...args, '--webhook', webhook.url], {
      env: { MENDLOG_CLUSTER: cluster.urls[0] },
    });
    await untilPrinted(alert, 'ok: 0 matches', 'stdout');

    await cluster.kill('node1');
    await api.appendAll(Array.from({ length: 7 }, (_, n) => ({ level: 50, msg: `declined ${n}` })));
    const [firing = ''] = await webhook.until(2);
    expect(firing).toContain('7 matches in 4s (threshold 1)');
    expect(firing.match(/(?<=declined )\d/g)?.join('')).toBe('65432');
    const linked = /<(http[^#]+)\/#/.exec(firing)?.[1];
    expect(linked).not.toBe(cluster.urls[0]);
    expect((await fetch(`${linked}/api/health`)).ok).toBe(true);
    expect(firing).toMatch(
      /<http:\S+\/#\/search\?partition=api&amp;from=[^&]+&amp;to=[^&]+&amp;query=_level\S+\|/,
    );

    await cluster.kill('node2');
    await webhook.until(3);
    await cluster.restart('node1');
    await webhook.until(4);
    alert.kill('SIGTERM');
    expect(await alert.ended).toMatchObject({ status: 143 });
    expect((await webhook.until(4)).map(headingOf)).toEqual([
      'Firing',
      'Resolved',
      'Cannot check',
      'Resolved',
    ]);
  },
  TIMEOUT_MS,
);

test(
  'alert: --once handles the threshold, a missing partition and an unresponsive cluster',
  async () => {
    await using cluster = await startCluster({ nodes: 1 });
    using webhook = await startWebhook();
    using folder = temporaryFolder();
    const file = join(folder.path, 'webhook');
    writeFileSync(file, `\ufeff${webhook.url}\r\n`, 'utf16le');
    await cluster.client
      .partition('api')
      .appendAll([{ msg: 'failed' }, { msg: 'failed', time: Date.now() + 3_600_000 }]);
    const once = (partition: string, ...args: string[]) =>
      runMendlog(['alert', partition, 'failed', '--once', '--no-late', '--webhook-file', file, ...args], {
        env: { MENDLOG_CLUSTER: cluster.urls[0] },
      });

    expect(JSON.parse((await once('api', '--above', '1', '--json')).stdout)).toMatchObject({
      state: 'ok',
      count: 1,
    });
    expect(await once('api', '--console-url', 'https://logs.example.com/m/')).toMatchObject({ status: 0 });
    expect(await once('apj')).toMatchObject({ status: 2 });
    await cluster.pause('node1');
    expect(await once('api', '--timeout', '200ms')).toMatchObject({ status: 4 });
    expect(await webhook.until(3)).toEqual([
      expect.stringMatching(/Firing.*<https:\/\/logs.example.com\/m\/#\/search\?\S+query=failed\|/s),
      expect.stringMatching(/Cannot check.*there is no partition apj.*mendlog partitions create/s),
      expect.stringMatching(/Cannot check.*did not respond within 0.2 s/s),
    ]);
  },
  TIMEOUT_MS,
);

test(
  'alert: late lines are posted once, also across a restart and from a new partition',
  async () => {
    await using cluster = await startCluster({ nodes: 1 });
    using webhook = await startWebhook();
    using folder = temporaryFolder();
    const log = (partition: string, leadMs: number) =>
      cluster.client.partition(partition).appendAll(Array(3).fill({ level: 50, time: Date.now() + leadMs }));
    const args = [
      'alert',
      'api*',
      '_level:error',
      '--every',
      '100ms',
      '--state',
      folder.path,
      '--webhook',
      webhook.url,
    ];
    const env = { MENDLOG_CLUSTER: cluster.urls[0] };
    await log('api', 0);
    await log('other', -600_000);
    await using alert = mendlog(args, { env });
    await webhook.until(1);
    expect((await runMendlog(args, { env })).stderr).toContain('the same alert is already using');
    await log('api', -600_000);
    await webhook.until(2);
    await log('api', -600_000);
    await untilPrinted(alert, '3 more', 'stderr');
    alert.kill('SIGTERM');
    await alert.ended;

    await log('api-east', 3_600_000);
    const { stdout } = await runMendlog([...args, '--once', '--json'], { env });
    expect(JSON.parse(stdout)).toMatchObject({ state: 'firing', count: 3, late: 3 });
    const posts = await webhook.until(3);
    expect(posts.map(headingOf)).toEqual(['Firing', 'Late', 'Late']);
    expect(posts[1]).toMatch(/3 matches dated outside the last 5m.*"level":50/s);

    for (const name of readdirSync(folder.path)) writeFileSync(join(folder.path, name), '{}');
    expect((await runMendlog(args, { env })).stderr).toContain('is corrupt; delete it');
    for (const name of readdirSync(folder.path)) rmSync(join(folder.path, name));
    expect(JSON.parse((await runMendlog([...args, '--once', '--json'], { env })).stdout)).toMatchObject({
      state: 'firing',
    });
  },
  TIMEOUT_MS,
);

test(
  'alert: --state covers the time between two runs, and keeps what the webhook did not take',
  async () => {
    await using cluster = await startCluster({ nodes: 1 });
    using webhook = await startWebhook([503]);
    using folder = temporaryFolder();
    const api = cluster.client.partition('api');
    const args = [
      'alert',
      'api',
      'failed',
      '--over',
      '1s',
      '--once',
      '--state',
      folder.path,
      '--webhook',
      webhook.url,
    ];
    const run = async () => (await runMendlog(args, { env: { MENDLOG_CLUSTER: cluster.urls[0] } })).status;
    await api.append('started');
    expect(await run()).toBe(0);
    await api.append('payment failed');
    const endMs = Date.now() + 1000;
    await eventually('the end of the period', Date.now, (nowMs) => nowMs > endMs);
    expect([await run(), await run(), await run()]).toEqual([4, 0, 0]);
    expect(await webhook.until(2)).toEqual([
      expect.stringMatching(/Firing.*1 match in 1s.*is late.*payment failed/s),
      expect.stringContaining('Resolved'),
    ]);
  },
  TIMEOUT_MS,
);

test(
  'alert: by default, a restart posts nothing twice and misses nothing, and each cluster and prefix has its own state',
  async () => {
    await using cluster = await startCluster({ nodes: 1 });
    await using other = await startCluster({ nodes: 1 });
    using webhook = await startWebhook();
    const args = ['alert', 'api', 'failed', '--every', '100ms', '--webhook', webhook.url];
    const run = async ({ urls }: { urls: readonly string[] }, state: string, posts: number, token = '') => {
      await using alert = mendlog(args, { env: { MENDLOG_CLUSTER: urls[0], MENDLOG_TOKEN: token } });
      await untilPrinted(alert, state, 'stdout');
      await webhook.until(posts);
      // The webhook has the post before the alert has the reply.
      await eventually('the state to be saved', () => !savedStates().includes('"unsent":["'));
      alert.kill('SIGKILL');
      await alert.ended;
    };
    for (const { client } of [cluster, other]) await client.partition('api').put('job', 'failed');

    await run(cluster, 'firing', 1);
    await run(cluster, 'firing', 1);
    await run(other, 'firing', 2);
    await cluster.client.partition('acme.api').put('job', 'acme failed');
    const { token } = await cluster.client.createToken('acme', { read: ['*'], prefix: 'acme.' });
    await run(cluster, 'firing', 3, token);
    await cluster.client.partition('api').put('job', 'done');
    await run({ urls: cluster.urls.map((url) => url.replace('127.0.0.1', 'localhost')) }, 'ok', 4);
    const renewed = await cluster.client.createToken('acme', { read: ['*'], prefix: 'acme.' });
    await cluster.client.partition('acme.api').put('job', 'done');
    await run(cluster, 'ok', 5, renewed.token);
    const posts = await webhook.until(5);
    expect(posts.map(headingOf)).toEqual(['Firing', 'Firing', 'Firing', 'Resolved', 'Resolved']);
    expect(posts[2]).toContain('acme failed');
  },
  TIMEOUT_MS,
);

test.each([
  [{ XDG_STATE_HOME: import.meta.filename }, 'cannot write the --state directory'],
  [{ XDG_STATE_HOME: '', HOME: '', USERPROFILE: '' }, 'specify --state'],
])(
  'alert: without a directory for its state, it refuses to start (%#)',
  async (env, message) => {
    using webhook = await startWebhook();
    expect(await runMendlog(['alert', 'api', 'failed', '--webhook', webhook.url], { env })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(message),
    });
  },
  TIMEOUT_MS,
);

test(
  'alert: neither a trial run nor a version that was passed keeps it silent',
  async () => {
    await using cluster = await startCluster({ nodes: 1 });
    using webhook = await startWebhook();
    using folder = temporaryFolder();
    const api = cluster.client.partition('api');
    const args = ['alert', 'api', 'failed', '--once', '--json', '--state', folder.path];
    const run = async (...more: string[]) =>
      JSON.parse(
        (await runMendlog([...args, ...more], { env: { MENDLOG_CLUSTER: cluster.urls[0] } })).stdout,
      );
    await api.appendAll(['started', 'failed']);
    await run();
    await run('--webhook', webhook.url);
    expect((await webhook.until(1)).map(headingOf)).toEqual(['Firing']);

    // As after a restore, the counters are used again.
    await using restored = await startCluster({ nodes: 1 });
    await restored.client
      .partition('api')
      .appendAll([{ msg: 'failed', time: Date.now() - 600_000 }, 'paid', 'paid']);
    const there = ['--cluster', restored.urls.join()];
    expect([(await run(...there)).late, (await run(...there)).late]).toEqual([1, undefined]);
  },
  TIMEOUT_MS,
);

test.each([
  [['error'], 'specify --webhook'],
  [['error', '--webhook', ''], 'must be one URL'],
  [['error', '--once', '--every', '6m'], 'must not be longer than --over'],
  [['error', '--once', '--timeout', '1y'], 'at most 1d'],
  [['error', '--once', '--for', '1m'], 'add --state'],
  [['error', '--once', '--above', '1', '--below', '2'], 'must not exceed --above'],
  [['error', '--once', '--state', ''], '--state is empty'],
  [['* | stats count()', '--once'], 'counts the matches itself'],
  [['a:in(* | fields a)', '--once'], 'takes no subquery'],
  [['error', '--once'], '--cluster is empty'],
])(
  'alert: invalid arguments make the command exit with an error (%j)',
  async (args, message) => {
    const ending = await runMendlog(['alert', 'api', ...args, '--cluster', '']);
    expect(ending).toMatchObject({ status: 1, stderr: expect.stringContaining(message) });
  },
  TIMEOUT_MS,
);

test(
  "alert: a partition's format gives the level and the time, also of late lines",
  async () => {
    await using cluster = await startCluster({ nodes: 1 });
    using webhook = await startWebhook();
    await cluster.client.createPartition('tills', {
      logFormat: { pattern: '<_level>;<_time>;<_message>', timeLayout: '%s', levelScale: '1=info,9=error' },
    });
    await using alert = mendlog(
      ['alert', 'tills', '_level:error', '--over', '1m', '--every', '100ms', '--webhook', webhook.url],
      { env: { MENDLOG_CLUSTER: cluster.urls[0] } },
    );
    await untilPrinted(alert, 'ok: 0 matches', 'stdout');

    const tills = cluster.client.partition('tills');
    await tills.appendAll([`1;${Date.now()};opened`, `9;${Date.now() - 300_000};jammed`]);
    expect((await webhook.until(1))[0]).toMatch(/late.*jammed/is);
    await tills.appendAll([`9;${Date.now()};declined`]);
    expect((await webhook.until(2))[1]).toMatch(/Firing.*1 match.*declined/s);
  },
  TIMEOUT_MS,
);

test(
  'alert: with a mistaken filter or partition, it can fire but is never ok',
  async () => {
    await using cluster = await startCluster({ nodes: 1 });
    using webhook = await startWebhook();
    await cluster.client.partition('api').append({ level: 50, status: 500 });
    const check = async (...args: string[]) => {
      const { status, stdout } = await runMendlog(
        ['alert', ...args, '--once', '--json', '--webhook', webhook.url],
        {
          env: { MENDLOG_CLUSTER: cluster.urls[0] },
        },
      );
      return [status, JSON.parse(stdout).state];
    };
    expect(await check('api', 'level:error')).toEqual([1, 'unknown']);
    expect(await check('api,apj', '_level:fatal')).toEqual([1, 'unknown']);
    expect(await check('api,apj', '_level:error')).toEqual([0, 'firing']);
    expect(await check('api', 'err.code:ECONNRESET')).toEqual([0, 'ok']);
    expect(await webhook.until(3)).toEqual([
      expect.stringMatching(/Cannot check.*write _level:error/s),
      expect.stringMatching(/Cannot check.*there is no partition apj/s),
      expect.stringContaining('Firing'),
    ]);
  },
  TIMEOUT_MS,
);

test(
  'alert: each webhook has its own state, and the first takes over that of an earlier release',
  async () => {
    await using cluster = await startCluster({ nodes: 1 });
    using chat = await startWebhook();
    using pager = await startWebhook();
    using folder = temporaryFolder();
    await cluster.client.partition('api').append('failed');
    const run = ({ url }: { url: string }) =>
      runMendlog(['alert', 'api', 'failed', '--once', '--state', folder.path, '--webhook', url], {
        env: { MENDLOG_CLUSTER: cluster.urls[0] },
      });
    await run(chat);
    const [saved = ''] = readdirSync(folder.path).filter((name) => name.endsWith('.state'));
    const hash = createHash('sha256').update('[["api"],"failed",300000,0,null,null,true]').digest('hex');
    renameSync(join(folder.path, saved), join(folder.path, `alert-${hash.slice(0, 16)}.state`));
    for (const webhook of [chat, pager, chat, pager]) await run(webhook);
    expect([chat.posts.length, pager.posts.length]).toEqual([1, 1]);
  },
  TIMEOUT_MS,
);

test(
  'alert: a late line is found in a busy log',
  async () => {
    await using cluster = await startCluster({ nodes: 1 });
    const app = cluster.client.partition('app');
    for (let n = 0; n < 40; n++) await app.appendAll(Array(250).fill(`level=info msg=${'x'.repeat(2000)}`));
    await app.append('2020-01-31T12:00:00Z FATAL out of memory');
    const args = ['alert', 'app', '_level:fatal', '--once', '--json'];
    const { stdout } = await runMendlog(args, { env: { MENDLOG_CLUSTER: cluster.urls[0] } });
    expect(JSON.parse(stdout)).toMatchObject({ state: 'ok', late: 1 });
  },
  TIMEOUT_MS,
);
