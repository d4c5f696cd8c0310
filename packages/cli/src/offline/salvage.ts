/** `mendlog salvage`: exports the intact records of a store that cannot be opened. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { damagedPlaces, LmdbStore, type SalvageReport, salvageStore } from '@mendlog/storage';
import { TargetDirectory } from '@mendlog/storage/backup';
import { exportPartition } from '@mendlog/transfer/offline';
import { counted } from '../terminal/format-numbers.ts';
import { type FolderOptions, storeOptionsOf, warn } from './stopped-node.ts';

/** The prefix of the internal partitions for consumer positions and retention rules, which cannot be imported. */
const RESERVED_PREFIX = '__mendlog.';

export async function runSalvage(
  options: FolderOptions & { readonly to: string },
  signal: AbortSignal,
): Promise<void> {
  const { dataDir, nodeId, kernel, secret } = storeOptionsOf(options);
  const { path: to } = new TargetDirectory(options.to);
  const scratch = join(to, 'unfinished');
  const target = LmdbStore.open({ dataDir: scratch, nodeId, kernel, secret });
  try {
    const report = await salvageStore({ dataDir, kernel, secret, target, signal });
    const files = await writeExports(target, report, { to, signal });
    if (files > 0)
      warn(
        'import each file with mendlog import FILE --into NAME, with --cluster URL if the node has peers; if its partition was written to since, choose a new name, because IDs may have been used again',
      );
    const flaws = [...flawsOf(report, { dataDir, to })];
    if (files === 0)
      throw new MendlogError('NOT_FOUND', [`${dataDir} has no intact records`, ...flaws].join('; '));
    if (flaws.length > 0)
      throw new MendlogError('LOG_DAMAGED', `the exports are written, but ${flaws.join('; ')}`);
  } finally {
    await target.close();
    await rm(scratch, { recursive: true, force: true });
  }
}

/** Yields each way in which the exports may differ from what the node had stored. */
function* flawsOf(
  { missing, isUncertain, unassigned }: SalvageReport,
  { dataDir, to }: { dataDir: string; to: string },
): Generator<string> {
  const places = damagedPlaces(dataDir).map((place) => `--data ${join(dataDir, place)}`);
  if (places.length > 0) yield `what was set aside was not read: give ${places.join(', then ')}`;
  for (const [partition, records] of missing) yield `${partition} lacks ${counted(records, 'record')}`;
  if (isUncertain)
    yield 'some changes are unknown: records may be missing, and deleted or erased ones may have returned';
  if (unassigned.size > 0)
    yield `${join(to, 'unassigned')} has ${counted(unassigned.size, 'block')} of unknown partitions, whose records are not verified, and may have been trimmed, replaced or erased`;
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
