/** `mendlog backups list` and `mendlog backups prune`. */
import { MendlogError } from '@mendlog/core';
import {
  type ListedBackup,
  listBackups,
  type PruneOptions,
  type PruneSummary,
  pruneBackups,
} from '@mendlog/transfer';
import { answersYes } from '../terminal/confirm-prompt.ts';
import { bytesInWords, counted, percentOf } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { type Columns, printRows } from '../terminal/table.ts';

const COLUMNS: Columns<ListedBackup> = {
  backup: ({ id }) => id,
  state: ({ state }) => state,
  made: ({ madeAt }) => madeAt,
  partitions: ({ partitions }) => partitions,
  records: ({ records }) => records,
  bytes: ({ bytes }) => bytes,
};

export async function runListBackups(
  { from, json }: { readonly from: string; readonly json?: boolean },
  signal: AbortSignal,
): Promise<void> {
  const backups = await listBackups({ from, signal });
  if (backups.length === 0) throw new MendlogError('NOT_FOUND', `${from} has no backup of a cluster`);
  printRows(backups, COLUMNS, { json });
  const printer = new MessagePrinter(process.stderr);
  for (const { state, warnings } of backups)
    if (state === 'unreadable') printer.say(`warning: ${warnings.join()}`);
}

export async function runPruneBackups(
  { yes, ...options }: Pick<PruneOptions, 'from' | 'keep' | 'dryRun'> & { readonly yes?: boolean },
  signal: AbortSignal,
): Promise<void> {
  const { stdin: input, stderr: output, stdout } = process;
  const asks = !yes && !options.dryRun;
  if (asks && !(input.isTTY && output.isTTY))
    throw new MendlogError(
      'BAD_REQUEST',
      'nothing was pruned: pass --yes to confirm, or --dry-run to see what would be deleted',
    );
  const printer = new MessagePrinter(output);
  const summary = await pruneBackups({
    ...options,
    signal,
    onProgress: ({ records, recordsInAll }) =>
      printer.progress(`verifying the newest backup: ${percentOf(records, recordsInAll)}`),
    async onPlan(plan) {
      printer.clear();
      for (const warning of plan.warnings) printer.say(`warning: ${warning}`);
      if (!asks || plan.deleted.length + plan.deletedChunks + plan.warnings.length === 0) return;
      output.write(preview(plan));
      const agrees = await answersYes('Go ahead? [y/N] ', { input, output, signal });
      if (!agrees) throw new MendlogError('BAD_REQUEST', 'nothing was pruned');
    },
  }).finally(() => printer.clear());
  stdout.write(options.dryRun ? preview(summary) : `deleted ${totals(summary)}\n`);
}

function preview(plan: PruneSummary): string {
  return [...plan.deleted, totals(plan)].map((what) => `would delete ${what}\n`).join('');
}

function totals({ deleted, deletedChunks, deletedBytes, kept }: PruneSummary): string {
  return `${counted(deleted.length, 'backup')} and ${counted(deletedChunks, 'chunk')} (${bytesInWords(deletedBytes)}); ${counted(kept.length, 'backup')} kept`;
}
