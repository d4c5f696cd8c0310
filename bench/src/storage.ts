/**
 * Write throughput of one store by number of partitions, compared with a plain LMDB loop that puts each
 * record under its partition and number.
 * `npm run build && node bench/dist/storage.js [--keys | --puts KEYS] [--records 1024] [--groups 1024]
 * [--no-plain] [SECONDS] [PARTITIONS ...]`
 *
 * --keys gives each record an append key (UUIDv7), as idempotent appends do. --puts makes each a put of a
 * random one of KEYS keys per partition. --no-plain skips the plain loop.
 *
 * Records have 256 bytes. A commit holds --records records in at most --groups partitions, and four commits
 * are in flight. The store's figure includes its last checkpoint. The Merkle rows, which are
 * part of the index, are also reported as a share of the value bytes.
 */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { PackedGroup } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/node/storage';
import { open } from 'lmdb';
import { commits, VALUE_BYTES } from './storage/commits.js';

const { values: flags, positionals } = parseArgs({
  options: {
    keys: { type: 'boolean', default: false },
    puts: { type: 'string' },
    records: { type: 'string', default: '1024' },
    groups: { type: 'string' },
    plain: { type: 'boolean', default: true },
  },
  allowNegative: true,
  allowPositionals: true,
});
const COMMIT_RECORDS = Number(flags.records);
const COMMIT_GROUPS_MAX = Number(flags.groups ?? COMMIT_RECORDS);
const COMMITS_IN_FLIGHT = 4;
const keys = flags.keys ? 'append' : flags.puts === undefined ? undefined : Number(flags.puts);
const seconds = Number(positionals[0] ?? 10);
const partitionCounts = positionals.length > 1 ? positionals.slice(1).map(Number) : [1, 16, 256, 4096];
const kernel = loadKernel();

async function perSecond(
  partitions: number,
  write: (groups: PackedGroup[]) => Promise<unknown>,
  settled: () => Promise<void>,
) {
  const source = commits({ partitions, records: COMMIT_RECORDS, groupsMax: COMMIT_GROUPS_MAX, keys });
  const startedMs = performance.now();
  const startedCpu = process.cpuUsage();
  let records = 0;
  const latenciesMs: number[] = [];
  const writer = async () => {
    while (performance.now() - startedMs < seconds * 1000) {
      const groups = source.next().value as PackedGroup[];
      const sentMs = performance.now();
      await write(groups);
      latenciesMs.push(performance.now() - sentMs);
      records += COMMIT_RECORDS;
    }
  };
  await Promise.all(Array.from({ length: COMMITS_IN_FLIGHT }, writer));
  const writtenMs = performance.now() - startedMs;
  await settled();
  const settledMs = performance.now() - startedMs;
  const { user, system } = process.cpuUsage(startedCpu);
  latenciesMs.sort((a, b) => a - b);
  const at = (part: number) => latenciesMs[Math.floor(part * (latenciesMs.length - 1))] ?? 0;
  return {
    records,
    perSecond: (1000 * records) / settledMs,
    cpuUs: (user + system) / records,
    lagMs: settledMs - writtenMs,
    p50: at(0.5),
    p99: at(0.99),
  };
}

/** Each record put on its own, under its partition and number. */
async function plainLoop(path: string, partitions: number) {
  const env = open({
    path,
    overlappingSync: false,
    eventTurnBatching: false,
    encoding: 'binary',
    keyEncoding: 'binary',
  });
  const figures = await perSecond(
    partitions,
    (groups) =>
      env.batch(() => {
        for (const { partition, bytes, ends } of groups) {
          for (let i = 0; i < ends.length; i++) {
            const frame = bytes.subarray(i === 0 ? 0 : ends[i - 1], ends[i]);
            const key = Buffer.allocUnsafe(12);
            key.writeUInt32BE(Number(partition.slice(1)), 0);
            key.set(frame.subarray(2, 10), 4);
            void env.put(key, frame as Buffer);
          }
        }
      }),
    async () => undefined,
  );
  await env.close();
  return figures;
}

/** Size of the pages that store an index's digest rows. */
async function rowBytes(path: string): Promise<number> {
  const env = open({ path, readOnly: true });
  const rows = env.openDB({ name: 'segments', encoding: 'binary', keyEncoding: 'binary' });
  const stats: Record<string, unknown> = { ...rows.getStats() };
  await env.close();
  const { pageSize, treeBranchPageCount, treeLeafPageCount } = stats;
  return Number(pageSize) * (Number(treeBranchPageCount) + Number(treeLeafPageCount));
}

const table: Record<string, string | number>[] = [];
for (const partitions of partitionCounts) {
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
  const store = LmdbStore.open({
    dataDir: join(folder, 'store'),
    nodeId: 'bench',
    kernel,
    secret: new Uint8Array(32),
  });
  const ours = await perSecond(
    partitions,
    (groups) => store.apply(groups, []),
    () => store.checkpoint(),
  );
  await store.close();
  const log = join(folder, 'store', 'log');
  const bytesPerRecord = (pattern: RegExp) =>
    Math.round(
      readdirSync(log).reduce(
        (sum, name) => sum + (pattern.test(name) ? statSync(join(log, name)).size : 0),
        0,
      ) / ours.records,
    );

  const plain = flags.plain ? await plainLoop(join(folder, 'plain'), partitions) : undefined;
  table.push({
    partitions,
    'records/s': Math.round(ours.perSecond),
    'plain loop/s': plain === undefined ? '' : Math.round(plain.perSecond),
    'CPU us/record': ours.cpuUs.toFixed(2),
    'plain loop CPU us': plain?.cpuUs.toFixed(2) ?? '',
    'p50 ms': ours.p50.toFixed(1),
    'p99 ms': ours.p99.toFixed(1),
    'index behind ms': Math.round(ours.lagMs),
    'records/partition': Math.round(ours.records / partitions),
    'value B': VALUE_BYTES,
    'log B/record': bytesPerRecord(/segment$/),
    'index B/record': bytesPerRecord(/^data/),
    'Merkle rows, % of values': ((100 * (await rowBytes(log))) / (ours.records * VALUE_BYTES)).toFixed(3),
  });
  rmSync(folder, { recursive: true });
  console.log(JSON.stringify(table.at(-1)));
}
console.table(table);
