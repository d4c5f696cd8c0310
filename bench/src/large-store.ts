/**
 * Fills one node with a log file, repeated, and times its starts after a clean stop and after SIGKILL:
 * `npm run build && node bench/dist/large-store.js FILE DIRECTORY LINES`. The directory is kept, and filled up to LINES.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '@mendlog/node/free-ports';
import { gauge } from './background/many-partitions.js';
import { bodiesOf, sendBody } from './logs/bodies.js';

const IN_FLIGHT = 4;
/** They nearly fill a journal file. */
const LINES_BEFORE_STOP = 20_000;
const [file = '', dataDir = '', wanted = '0'] = process.argv.slice(2);
const listen = `127.0.0.1:${await freePorts(1)}`;
const url = `http://${listen}`;
const bodies: Buffer[] = [];
for await (const body of bodiesOf(file)) bodies.push(body);

async function send(lines: number): Promise<void> {
  let [left, next] = [lines, 0];
  const sender = async (): Promise<void> => {
    while (left > 0) {
      const sent = await sendBody(`${url}/api/ingest/logs`, bodies[next++ % bodies.length] as Buffer);
      left -= sent;
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, sender));
}

let previous = 'the first start';
for (const signal of ['SIGTERM', 'SIGKILL', 'SIGTERM', 'SIGKILL', 'SIGTERM', 'SIGKILL', 'SIGTERM'] as const) {
  const startedMs = performance.now();
  const node = fork(join(import.meta.dirname, 'cluster/node-process.js'), [
    JSON.stringify({ id: 'node1', dataDir, listen }),
  ]);
  const [failure] = await once(node, 'message');
  if (failure !== '') throw new Error(failure);
  const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
  const held = await gauge(url, 'mendlog_records', AbortSignal.timeout(600_000));
  await send(Math.max(LINES_BEFORE_STOP, Number(wanted) - held));
  const kb = Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${node.pid}/status`, 'utf8'))?.[1]);
  console.log(
    `${previous}: ${seconds} s with ${held} lines; ${Math.round(kb / 1000)} MB of anonymous memory after the writes`,
  );
  node.kill(signal);
  await once(node, 'exit');
  previous = `the start after ${signal}`;
}
