// An application that fills libuv's thread pool while its node runs. Arguments: a scenario, a folder, and "worker".
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { openSync, read, writeSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import threads from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';

const [scenario, folder, mode] = process.argv.slice(2);
if (scenario !== 'full') {
  threads.Worker = class extends threads.Worker {
    constructor() {
      if (scenario === 'forbidden') throw new Error('threads are not allowed');
      super('process.exit(1)', { eval: true });
    }
  };
  syncBuiltinESMExports();
}
const warnings = [];
const log = { debug() {}, info() {}, warn: (message) => warnings.push(message), error() {} };
const node = await createNode({ dataDir: join(folder, 'data'), worker: mode === 'worker', log });
const client = createClient({ nodes: [node.url], timeoutMs: 50_000 });
const partition = client.partition('logins');

/** Has every thread read from an empty FIFO. Returns a function that frees them. */
function fillPool() {
  execFileSync('mkfifo', [join(folder, 'fifo')]);
  const [fifo, size] = [openSync(join(folder, 'fifo'), 'r+'), Number(process.env.UV_THREADPOOL_SIZE)];
  for (let i = 0; i < size; i++) read(fifo, Buffer.alloc(1), 0, 1, null, () => {});
  return () => writeSync(fifo, Buffer.alloc(size));
}

async function untilPoolIs(state) {
  for (; ; await setTimeout(50)) {
    const { status, nodes } = await node.service.health();
    assert.equal(nodes[0].flushes, undefined);
    assert.notEqual(nodes[0].steppedAside, 'disk');
    if (nodes[0].threadPool === state) return status;
  }
}

async function appendMebibytes(count) {
  for (let i = 0; i < 4 * count; i++) await partition.append(randomBytes(192 * 1024).toString('base64'));
}

if (scenario === 'full') {
  const free = fillPool();
  // The first record also changes meta.json.
  await partition.append('first');
  await partition.put('key', 1);
  await partition.delete('key');
  assert.ok((await fetch(`${node.url}/api/ingest/lines`, { method: 'POST', body: gzipSync('line\n') })).ok);
  // The journal grows, and switches to its second file.
  await appendMebibytes(10);
  assert.equal(await untilPoolIs('full'), 'UP');

  const beyondJournal = appendMebibytes(8);
  assert.equal(await untilPoolIs('stalled'), 'DOWN');
  assert.equal(await (await fetch(`${node.url}/readyz`)).text(), 'its thread pool is full\n');
  free();
  await untilPoolIs(undefined);
  await beyondJournal;
  assert.match(warnings.join(), /thread pool is full/);
  assert.doesNotMatch(warnings.join(), /disk/);
} else await partition.append('first');
await client.close();
await node.close();
