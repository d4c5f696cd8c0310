/** `mendlog salvage`: exports the intact records of a store that cannot be opened. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { damagedPlaces, LmdbStore, type SalvageReport, salvageStore } from '@mendlog/storage';
import { TargetDirectory } from '@mendlog/storage/backup';
import { exportPartition } from '@mendlog/transfer/offline';
import { counted } from '../terminal/format-numbers.js';
import { type FolderOptions, storeOptionsOf, warn } from './stopped-node.js';

/** The prefix of the internal partitions for consumer positions and retention rules, which cannot be imported. */
const RESERVED_PREFIX = '__mendlog.';

export async function runSalvage(
  options: FolderOptions & { readonly to: string },
  signal: AbortSignal,
): Promise<number> {
  const { dataDir, nodeId, kernel, secret } = storeOptionsOf(options);
  for (const place of damagedPlaces(dataDir))
    warn(`this reads the current store; for the one that was set aside, give --data ${join(dataDir, place)}`);
  const { path: to } = new TargetDirectory(options.to);
  const scratch = join(to, 'unfinished');
  const target = LmdbStore.open({ dataDir: scratch, nodeId, kernel, secret });
  try {
    const report = await salvageStore({ dataDir, kernel, secret, target, signal });
    const files = await writeExports(target, report, { to, signal });
    for (const [partition, records] of report.missing)
      warn(`${partition} lacks ${counted(records, 'record')}`);
    if (files === 0) throw new MendlogError('NOT_FOUND', `${dataDir} has no intact records`);
    if (report.isUncertain)
      warn('some changes are unknown: records may be missing, and deleted or erased ones may have returned');
    if (report.unassigned.size > 0)
      warn(
        `${join(to, 'unassigned')} has ${counted(report.unassigned.size, 'block')} of unknown partitions: their records are not verified, and may have been trimmed, replaced or erased; repeat your erasures by filter after importing them`,
      );
    warn(
      'import each file with mendlog import FILE --into NAME, with --cluster URL if the node has peers; if its partition was written to since, choose a new name, because IDs may have been used again',
    );
    return 0;
  } finally {
    await target.close();
    await rm(scratch, { recursive: true, force: true });
  }
}

/** Writes an export file for each salvaged partition that has records, and returns the number of files. */
async function writeExports(
  store: LmdbStore,
  { unassigned }: SalvageReport,
  { to, signal }: { to: string; signal: AbortSignal },
): Promise<number> {
  const taken = new Set<string>();
  for (const { partition, records } of store.partitions()) {
    if (records === 0 || partition.startsWith(RESERVED_PREFIX)) continue;
    let name = encodeURIComponent(partition).replace(/^\./, '%2E');
    // Some file systems ignore case.
    while (taken.has(name.toLowerCase())) name += '+';
    taken.add(name.toLowerCase());
    const path = join(to, unassigned.has(partition) ? 'unassigned' : '', `${name}.jsonl`);
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFile(path, exportPartition(store, partition), { signal, mode: 0o600, flush: true });
    process.stdout.write(`${path}: ${counted(records, 'record')}\n`);
  }
  return taken.size;
}
