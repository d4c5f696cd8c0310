/**
 * Measures the cost of background work: `npm run build && node bench/dist/background.js TASK`. On a shared
 * machine, CPU time is more reliable than elapsed time.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '@mendlog/core';
import { TASKS } from './background/tasks.js';
import { NODE_PROCESS } from './cluster/cluster-nodes.js';

const USAGE = `node bench/dist/background.js ${Object.keys(TASKS).join('|')} [OPTIONS]

docs/performance.md describes each task.

  --partitions N     partitions to fill first (10000)
  --records N        records per partition (10)
  --seconds N        duration of idle, loss and viewer (30)
  --beside CHECKOUT  run the task on the nodes of another built checkout first
  --profile FOLDER   write CPU profiles of the nodes`;

try {
  await run();
} catch (thrown) {
  console.error(`background: ${messageOf(thrown)}`);
  process.exitCode = 2;
}

async function run(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      partitions: { type: 'string', default: '10000' },
      records: { type: 'string', default: '10' },
      seconds: { type: 'string', default: '30' },
      profile: { type: 'string' },
      beside: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  const { beside, profile: profiles, help } = values;
  if (help) return console.log(USAGE);
  const task = Object.entries(TASKS).find(([name]) => name === positionals[0])?.[1];
  if (task === undefined) throw new Error(`specify one of the tasks ${Object.keys(TASKS).join(', ')}`);
  const positive = (name: 'partitions' | 'records' | 'seconds') => {
    if (Number(values[name]) > 0) return Number(values[name]);
    throw new Error(`--${name} takes a positive number, not ${values[name]}`);
  };
  const sizes = {
    partitions: positive('partitions'),
    records: positive('records'),
    seconds: positive('seconds'),
  };
  if (beside !== undefined && !existsSync(join(beside, NODE_PROCESS)))
    throw new Error(`${beside} is not a built checkout: run npm run build there`);

  const stopping = new AbortController();
  process.once('SIGINT', () => stopping.abort(new Error('interrupted')));
  for (const checkout of new Set([beside, undefined])) {
    if (beside !== undefined) console.log(`The nodes of ${checkout ?? 'this checkout'}:`);
    const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
    try {
      await task({ ...sizes, folder, profiles, checkout, stopping });
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
}
