/**
 * `mendlog erase`: shows the matching records, asks for confirmation, erases them, and wipes their bytes from all
 * disks.
 *
 * A wipe first delivers all hints, which may reveal matches that no replica had. So the command searches for matches
 * again after a wipe.
 */

import { addAbortSignal } from 'node:stream';
import type { Client, EraseReceipt } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { MendlogError, textOf, toMendlogError } from '@mendlog/core';
import { listBackups, saveReceipt } from '@mendlog/transfer';
import { unlessAborted } from '../common/signals.ts';
import { connectCluster } from '../connection/connect-cluster.ts';
import { expectConfirmation } from '../terminal/confirm-prompt.ts';
import { counted } from '../terminal/format-numbers.ts';
import { Progress } from '../terminal/progress.ts';
import { warn } from '../terminal/standard-error.ts';
import { printResult } from '../terminal/table.ts';
import {
  type Erased,
  type EraseTarget,
  matchesOf,
  receiptsIn,
  unreadableIn,
  versionsOf,
} from './erase-targets.ts';
import { UNREACHED_COPIES, type WipeCommandOptions, wipeWithProgress } from './wipe.ts';

export interface EraseCommandOptions extends WipeCommandOptions {
  readonly record?: readonly string[];
  readonly backups?: string;
  readonly reapply?: boolean;
  readonly unreadable?: boolean;
  readonly wipe: boolean;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

type Arguments = Readonly<Record<'names' | 'filter', string | undefined>>;

const WIPES_MAX = 2;
const QUERY_TIMEOUT_MS = 300_000;
const FILTER_BYTES_MAX = 64 * 1024;

export async function runErase(
  names: string | undefined,
  filter: string | undefined,
  options: EraseCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const { backups, json } = options;
  const target = await targetOf({ names, filter }, options, signal);
  await using cluster = await connectCluster(options, signal, { timeoutMs: QUERY_TIMEOUT_MS });
  if (backups !== undefined) await checkBackups(cluster.client, { ...options, backups }, signal);
  const matches = await target.preview(cluster.client, signal);
  if (options.dryRun) {
    if (json) process.stdout.write(`${JSON.stringify({ matches })}\n`);
    warn('This was a dry run: nothing was changed.');
    return 0;
  }
  if (!options.yes) await expectConfirmation('Erase for good? [y/N] ', signal);
  const result = await eraseAndWipe(cluster.client, target, options, signal);
  const { erased, isComplete, isWiped } = result;
  printResult(
    result,
    `${counted(erased, 'record')} erased${isWiped ? ', and all nodes wiped' : ''}.`,
    options,
  );
  for (const line of remarksOn(result, options)) warn(line);
  return isComplete && (isWiped || !options.wipe) ? 0 : 1;
}

async function targetOf(
  { names, filter }: Arguments,
  { record, reapply, unreadable, backups }: EraseCommandOptions,
  signal: AbortSignal,
): Promise<EraseTarget> {
  if (reapply) {
    if (backups !== undefined && names === undefined) return receiptsIn(backups);
    throw new MendlogError('BAD_CONFIG', '--reapply needs --backups, and takes no partition or filter');
  }
  if (unreadable) {
    if (names !== undefined && filter === undefined) return unreadableIn(names);
    throw new MendlogError('BAD_CONFIG', '--unreadable needs the name of a partition, and takes no filter');
  }
  if (names === undefined || (filter === undefined) === (record === undefined))
    throw new MendlogError('BAD_CONFIG', 'name the partitions, and give either a filter or --record');
  if (filter === undefined) return versionsOf(names, record ?? []);
  return matchesOf(names, filter === '-' ? await readFilter(signal) : filter);
}

async function readFilter(signal: AbortSignal): Promise<string> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of addAbortSignal(signal, process.stdin)) {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length > FILTER_BYTES_MAX)
      throw new MendlogError('TOO_LARGE', 'standard input is too long for a filter');
  }
  const filter = textOf(bytes);
  if (filter === undefined)
    throw new MendlogError('BAD_REQUEST', 'the filter on standard input is neither UTF-8 nor UTF-16');
  return filter.trim();
}

/**
 * Checks that erase receipts saved in `from` would take effect on a restore. Rejects if the client uses a token,
 * because a token with a prefix would put the wrong partition names in them. Rejects with NOT_FOUND if the location
 * has no backups, as it may be mistyped. `--reapply` needs only receipts.
 */
async function checkBackups(
  client: Client,
  { backups: from, reapply }: EraseCommandOptions & { readonly backups: string },
  signal: AbortSignal,
): Promise<void> {
  await unlessAborted(
    signal,
    poolOf(client).read('', ({ call }) => call.transfer.founders.query({}), signal),
  );
  if (reapply) return;
  const found = await listBackups({ from, signal }).catch((thrown: unknown) => {
    if (toMendlogError(thrown).code !== 'BACKUP_INVALID') throw thrown;
    return [];
  });
  if (found.length === 0)
    throw new MendlogError(
      'NOT_FOUND',
      `${from} has no backups of a cluster, so nothing was erased: correct --backups, or omit it if you have none`,
    );
}

async function eraseAndWipe(
  client: Client,
  target: EraseTarget,
  options: EraseCommandOptions,
  signal: AbortSignal,
): Promise<Erased & { isWiped: boolean }> {
  const { backups } = options;
  const onReceipt =
    backups === undefined ? undefined : (receipt: EraseReceipt) => saveReceipt(receipt, { backups, signal });
  using bar = new Progress('records');
  // Copies in other partitions are found only while their records are still stored.
  const copies = new Set<string>();
  for (let [erased, wipes] = [0, 0]; ; wipes++) {
    const pass = await target.erase(client, {
      signal,
      onReceipt,
      onProgress: (more) => bar.show(erased + more),
    });
    bar.clear();
    erased += pass.erased;
    for (const partition of pass.copies) copies.add(partition);
    const isWiped = wipes > 0 && pass.erased === 0;
    const isComplete = pass.isComplete && copies.size === 0;
    const result = { erased, keys: pass.keys, copies: [...copies], isComplete, isWiped };
    if (isWiped || !options.wipe || wipes === WIPES_MAX) return result;
    warn(`Erased ${counted(erased, 'record')}. Wiping ...`);
    await wipeWithProgress(client, options, signal).catch((thrown: unknown) => {
      for (const line of remarksOn(result, { ...options, wipe: false })) warn(line);
      throw thrown;
    });
  }
}

function* remarksOn(
  { keys, copies, isComplete, isWiped }: Erased & { isWiped: boolean },
  { wipe, backups }: EraseCommandOptions,
): Generator<string> {
  if (keys.length > 0)
    yield 'These keys were not erased. Remove them with mendlog delete, and run this again:';
  else if (!isComplete && copies.length === 0)
    yield 'A replica did not respond, and may hold more: run this again when all nodes are up, upgraded and can write.';
  for (const { partition, key } of keys) yield `  ${partition} ${JSON.stringify(key)}`;
  if (copies.length > 0)
    yield `An import or restore has left the same records in ${copies.join(', ')}: erase them there too.`;
  if (!wipe) yield 'The bytes stay on the nodes until you run mendlog wipe.';
  else if (!isWiped)
    yield 'Matching records are still being written, and the latest are not wiped: stop their source, and run this again.';
  yield backups === undefined
    ? 'No receipts were saved, so a restore brings the records back: take a backup now, which saves them.'
    : 'Receipts were saved only for the records of this run: if you have erased others without them, take a backup now.';
  yield 'Older backups still restore matches that were deleted, overwritten, trimmed or dropped, until you prune them.';
  yield UNREACHED_COPIES;
}
