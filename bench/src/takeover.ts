/**
 * Times how long a standby consumer takes to get its first record after the active process is killed, alone or together
 * with a node: `node bench/dist/takeover.js [RUNS]`. A frozen node is like a machine that has lost power.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { ClusterNodes } from './cluster/cluster-nodes.js';

const WRITE_PAUSE_MS = 20;
const QUIET = { onError() {} };
const FAULTS = {
  'no node fails': undefined,
  'a node is killed': 'SIGKILL',
  'a node freezes': 'SIGSTOP',
} as const;

if (process.send === undefined) {
  const runs = Number(process.argv[2] ?? 6);
  const rows: Record<string, object> = {};
  for (const [fault, signal] of Object.entries(FAULTS)) {
    const results = [];
    for (let run = 0; run < runs; run++) results.push(await takeOver(`node${(run % 3) + 1}`, signal));
    rows[fault] = {
      seconds: results
        .map(({ seconds }) => seconds.toFixed(1))
        .sort()
        .join(' '),
      'most repeats': Math.max(...results.map(({ repeats }) => repeats)),
    };
  }
  console.table(rows);
} else {
  process.on('disconnect', () => process.exit());
  const orders = createClient({ nodes: process.argv.slice(2) }).partition('orders');
  await orders.consume('billing', (records) => process.send?.(records.map(({ version }) => version)), QUIET);
}

async function takeOver(node: string, fault: NodeJS.Signals | undefined) {
  using cleanup = {
    folder: mkdtempSync(join(tmpdir(), 'mendlog-bench-')),
    [Symbol.dispose]() {
      rmSync(this.folder, { recursive: true });
    },
  };
  const over = new AbortController();
  const { signal } = over;
  await using nodes = await ClusterNodes.start({
    folder: cleanup.folder,
    profiles: undefined,
    signal,
    onLost() {},
  });
  await using client = createClient({ nodes: nodes.urls });
  const orders = client.partition('orders');
  const writer = setInterval(() => orders.append('order').catch(() => {}), WRITE_PAUSE_MS);
  const active = fork(import.meta.filename, nodes.urls);
  const handled = new Set<string>();
  active.on('message', (versions: string[]) => {
    for (const version of versions) handled.add(version);
  });
  await once(active, 'message');

  let [firstMs, repeats] = [Number.POSITIVE_INFINITY, 0];
  const standby = orders.consume(
    'billing',
    (records) => {
      firstMs = Math.min(firstMs, performance.now());
      const repeated = records.filter(({ version }) => handled.has(version)).length;
      repeats += repeated;
      if (repeated < records.length) over.abort();
    },
    { ...QUIET, signal },
  );
  await delay(2000 + 1000 * Math.random());
  const pid = nodes.pids[node] as number;
  const killedMs = performance.now();
  active.kill('SIGKILL');
  if (fault !== undefined) process.kill(pid, fault);
  await standby.finally(() => {
    clearInterval(writer);
    if (fault === 'SIGSTOP') process.kill(pid, 'SIGCONT');
  });
  return { seconds: (firstMs - killedMs) / 1000, repeats };
}
