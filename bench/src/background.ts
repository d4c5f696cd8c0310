/**
 * What nodes do in the background, and what it costs: `npm run build && node bench/dist/background.js TASK`. CPU time says
 * more than time where others use the machine too.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { TASKS } from './background/tasks.js';
import { NODE_PROCESS } from './cluster/cluster-nodes.js';

const USAGE = `node bench/dist/background.js ${Object.keys(TASKS).join('|')} [--partitions N] [--records OF_EACH] [--seconds N] [--profile FOLDER] [--beside CHECKOUT]`;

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
const [partitions, records, seconds] = [values.partitions, values.records, values.seconds].map(Number);
const task = Object.entries(TASKS).find(([name]) => name === positionals[0])?.[1];

if (values.help) console.log(USAGE);
else if (task === undefined || !partitions || !records || !seconds) {
  console.error(`background: a task and positive numbers are needed; ${USAGE}`);
  process.exitCode = 2;
} else if (values.beside !== undefined && !existsSync(join(values.beside, NODE_PROCESS))) {
  console.error(`background: ${values.beside} is no built checkout: run npm run build there`);
  process.exitCode = 2;
} else {
  const stopping = new AbortController();
  process.once('SIGINT', () => stopping.abort(new Error('interrupted')));
  for (const checkout of new Set([values.beside, undefined])) {
    if (values.beside !== undefined) console.log(`The nodes of ${checkout ?? 'this checkout'}:`);
    const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
    try {
      await task({ partitions, records, seconds, folder, profiles: values.profile, checkout, stopping });
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
}
