// examples/job-service as three processes behind a load balancer, with its page in Chromium. The oracle is the list of
// each job's acknowledged events: the pages must show exactly those, in order, and the projection must count them.
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { startBalancer } from '@mendlog/test-support/balancer';
import { type Command, startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { launchChromium } from './support/console.ts';

const REPLICA = resolve(import.meta.dirname, '../../examples/job-service/src/replica.ts');
const PATIENTLY = { timeout: 60_000 };
const ALL = [0, 1, 2];

async function startService() {
  const [stack, port] = [new AsyncDisposableStack(), await freeBasePort()];
  const folder = stack.use(temporaryFolder());
  const peers = Object.fromEntries(ALL.map((i) => [`node${i}`, `http://127.0.0.1:${port + 3 + i}`]));
  const dataDirOf = (i: number) => join(folder.path, `node${i}`);
  const [replicas, inService] = [new Map<number, Command>(), new Set<number>()];
  const { url } = stack.use(await startBalancer(() => [...inService].map((i) => port + i)));
  return {
    url,
    wipe: (i: number) => rmSync(dataDirOf(i), { recursive: true }),
    async start(i: number) {
      const env = {
        PORT: String(port + i),
        NODE_ID: `node${i}`,
        DATA_DIR: dataDirOf(i),
        PEERS: JSON.stringify(peers),
        CLUSTER_SECRET: 'the secret of this test',
        STRICT_MENDLOG_TASKS: '1',
      };
      const replica = stack.use(startCommand(process.execPath, [REPLICA], { env }));
      replicas.set(i, replica);
      const probe = async () => {
        const response = await fetch(`http://127.0.0.1:${port + i}/readyz`).catch(() => undefined);
        return { status: response?.status, stderr: replica.stderr };
      };
      await eventually(`node${i} to be ready`, probe, ({ status }) => status === 200);
      inService.add(i);
    },
    async stop(i: number, signal: 'SIGKILL' | 'SIGTERM') {
      inService.delete(i);
      replicas.get(i)?.kill(signal);
      // It must not have ended by itself, as it does if its projection fails.
      const ending = await replicas.get(i)?.ended;
      expect(ending, ending?.stderr).toMatchObject(signal === 'SIGKILL' ? { signal } : { status: 0 });
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

test('job service: pages and the projection match the oracle after a kill, a wiped disk and a rolling deploy', async () => {
  await using service = await startService();
  await Promise.all(ALL.map(service.start));
  await using browser = await launchChromium();

  const oracle = new Map<string, string[]>();
  async function report(job: string): Promise<void> {
    const texts = oracle.getOrInsert(job, []);
    const text = `step ${texts.length} of ${job}`;
    const send = async () => {
      const response = await fetch(`${service.url}/jobs/${job}/events/${texts.length}`, {
        method: 'PUT',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ text }),
      });
      return `${response.status} ${await response.text()}`;
    };
    await expect.poll(send, PATIENTLY).toMatch(/^200/);
    texts.push(text);
  }

  const errors: string[] = [];
  /** How often each job's page has asked for its events from the start. */
  const starts = new Map<string, number>();
  async function open(job: string): Promise<Page> {
    const page = await browser.newPage();
    page.on('pageerror', ({ message }) => errors.push(`${job}: ${message}`));
    page.on('websocket', (socket) =>
      socket.on('framesent', ({ payload }) => {
        if (/"job\..*"from":"start"/.test(String(payload))) starts.set(job, (starts.get(job) ?? 0) + 1);
      }),
    );
    await page.goto(`${service.url}/?job=${job}`);
    return page;
  }
  async function expectOracle(page: Page, job: string): Promise<void> {
    const shown = async () => ({
      errors,
      events: await page.locator('#events li').allTextContents(),
      progress: (await page.locator('#progress li').allTextContents()).sort(),
    });
    const progress = [...oracle].map(
      ([name, texts]) => `job.${name}@serial: ${texts.length} events, last ${texts.at(-1)}`,
    );
    await expect
      .poll(shown, PATIENTLY)
      .toEqual({ errors: [], events: oracle.get(job), progress: progress.sort() });
  }

  // One page stays open, one is reloaded during each fault, and one is away during all of them.
  const pages = { open: await open('open'), reloaded: await open('reloaded'), away: await open('away') };
  /** Reports events of the pages' jobs and of a new one, from before the fault until after it. */
  async function during(name: string, fault: () => Promise<unknown>): Promise<void> {
    const jobs = [...Object.keys(pages), name];
    let isOver = false;
    const round = () => Promise.all(jobs.map(report));
    const work = async () => {
      while (!isOver) await round();
      await round();
    };
    await round();
    const suffer = () =>
      fault().finally(() => {
        isOver = true;
      });
    await Promise.all([work(), suffer()]);
    await expectOracle(pages.open, 'open');
    await expectOracle(pages.reloaded, 'reloaded');
  }
  async function restart(i: number, signal: 'SIGKILL' | 'SIGTERM', meanwhile = () => {}): Promise<void> {
    await service.stop(i, signal);
    meanwhile();
    await Promise.all([pages.reloaded.reload(), service.start(i)]);
  }

  await during('calm', () => pages.reloaded.waitForSelector('#events li'));
  await expectOracle(pages.away, 'away');
  await pages.away.goto(`${service.url}/readyz`);
  await during('kill', () => restart(0, 'SIGKILL'));
  await during('wipe', () => restart(1, 'SIGKILL', () => service.wipe(1)));
  await during('deploy', async () => {
    for (const i of ALL) await restart(i, 'SIGTERM');
  });
  await pages.away.goto(`${service.url}/?job=away`);
  await expectOracle(pages.away, 'away');
  expect(Object.fromEntries(starts)).toEqual({ open: 1, reloaded: 1, away: 1 });
}, 300_000);
