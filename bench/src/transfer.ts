/**
 * Compares each mirror with the client that wrote its backlog, and a second backup with the first:
 * `node bench/dist/transfer.js [RECORDS] [PARTITIONS]`. It needs Linux, and what the servers in targets/ need.
 */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, createClient } from '@mendlog/client';
import { backupCluster } from '@mendlog/transfer';
import { ClusterNodes } from './cluster/cluster-nodes.js';
import { startKafka } from './targets/kafka-broker.js';
import { BUCKET, startS3 } from './targets/s3-server.js';

const COMMAND = join(import.meta.dirname, '../../packages/cli/dist/main.js');
const IN_FLIGHT = 1024;

const [records = 1_000_000, partitions = 16] = process.argv.slice(2).map(Number);
const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
const over = new AbortController();
const { signal } = over;

try {
  await using nodes = await ClusterNodes.start({
    folder,
    profiles: undefined,
    signal,
    onLost: (why) => over.abort(why),
  });
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  await using kafka = await startKafka(folder);
  await using s3 = await startS3(folder);
  await kafka.createTopic('logs');
  const appendRate = await append(client, records);
  const rows = [];
  for (const to of [`kafka://${kafka.address}/logs`, `s3://${BUCKET}/archive`]) {
    const { rate, peakMb } = await drain(client, ['--to', to, '--cluster', nodes.urls.join()], s3.env);
    const ratio = (rate / appendRate).toFixed(2);
    rows.push({
      target: to.split(':')[0],
      'appends/s': appendRate,
      'records/s': rate,
      ratio,
      'peak RSS, MB': peakMb,
    });
  }
  console.table(rows);

  const backUp = async () => {
    const startedMs = performance.now();
    const { sentBytes } = await backupCluster(client, {
      to: `s3://${BUCKET}/backup`,
      s3: s3.options,
      signal,
    });
    return { sentBytes, seconds: ((performance.now() - startedMs) / 1000).toFixed(1) };
  };
  const first = await backUp();
  await append(client, records / 100);
  const second = await backUp();
  console.table({
    first,
    'after 1% more': { ...second, share: (second.sentBytes / first.sentBytes).toFixed(4) },
  });
} finally {
  over.abort();
  rmSync(folder, { recursive: true });
}

/** Appends log lines of about 256 bytes, and resolves to records per second. */
async function append(client: Client, count: number): Promise<number> {
  const logs = Array.from({ length: partitions }, (_, i) => client.partition(`api${i}`));
  const noise = randomBytes(1 << 20).toString('hex');
  const startedMs = performance.now();
  let sent = 0;
  const write = async (): Promise<void> => {
    for (let i = sent++; i < count; i = sent++) {
      const at = (i * 61) % (noise.length - 64);
      const line = {
        level: 30,
        time: Date.now(),
        reqId: noise.slice(at, at + 32),
        msg: 'request completed'.padEnd(170, '.'),
      };
      await logs[i % partitions]?.append(line);
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, write));
  return Math.round((1000 * count) / (performance.now() - startedMs));
}

/** From the start of `mendlog mirror` until its consumers have committed the last record. */
async function drain(client: Client, args: readonly string[], env: Readonly<Record<string, string>>) {
  const name = randomBytes(4).toString('hex');
  const startedMs = performance.now();
  const child = spawn(
    process.execPath,
    [COMMAND, 'mirror', 'api*', '--name', name, '--batch-wait', '200ms', ...args],
    {
      env: { ...process.env, ...env },
      stdio: ['ignore', 'inherit', 'ignore'],
    },
  );
  const exited = once(child, 'exit');
  try {
    // A listing may time out while the cores are saturated.
    const drained = async () =>
      (await client.consumers.list().catch(() => [])).filter((one) => one.name === name && one.lag === 0)
        .length;
    while ((await drained()) < partitions) {
      if (child.exitCode !== null) throw new Error(`mendlog mirror has exited with status ${child.exitCode}`);
      await delay(200, undefined, { signal });
    }
    const [, peakKb] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8')) ?? [];
    return {
      rate: Math.round((1000 * records) / (performance.now() - startedMs)),
      peakMb: Math.round(Number(peakKb) / 1024),
    };
  } finally {
    child.kill();
    await exited;
  }
}
