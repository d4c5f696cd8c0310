/** `mendlog retention` lists retention rules. A rule or a partition's limits change after showing what that deletes. */

import { bytesCodec, type Client, type PartitionDetails } from '@mendlog/client';
import { MendlogError, toMendlogError } from '@mendlog/core';
import {
  hasLimits,
  type LimitPatch,
  limitChangeOf,
  type RetentionRule,
  ruleFor,
} from '@mendlog/core/extensions';
import type { RetentionPreview } from '@mendlog/node';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { durationText } from '../flags/value-parsers.ts';
import { expectConfirmation } from '../terminal/confirm-prompt.ts';
import { bytesInWords, counted } from '../terminal/format-numbers.ts';
import { say } from '../terminal/standard-error.ts';
import { type Columns, printRows, sizeCell } from '../terminal/table.ts';
import { warnIfOvertaken } from './consumers.ts';

export interface RuleCommandOptions extends ClusterOptions {
  readonly maxAge?: number;
  readonly maxTotal?: number;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

/** The request timeout, which is long because a preview examines every matching partition. */
const TIMEOUT_MS = 60_000;

const RULE_COLUMNS: Columns<RetentionRule> = {
  pattern: ({ pattern }) => pattern,
  'max age': ({ maxAgeMs }) => maxAgeMs && durationText(maxAgeMs),
  'max total': ({ maxTotalBytes }) => sizeCell(maxTotalBytes),
};

const PREVIEW_COLUMNS: Columns<RetentionPreview['partitions'][number]> = {
  partition: ({ partitionId }) => partitionId,
  records: ({ records }) => records,
  'on disk': ({ storedBytes }) => sizeCell(storedBytes),
  'to delete': ({ deletedRecords }) => deletedRecords,
  frees: ({ deletedBytes }) => sizeCell(deletedBytes),
  'held back': ({ heldBackRecords, waitFor }) =>
    [
      ...(heldBackRecords > 0 ? [`${counted(heldBackRecords, 'record')} from the oldest live key on`] : []),
      ...(waitFor === undefined ? [] : [`whatever ${waitFor} has not handled`]),
    ].join('; '),
};

export async function runList(options: ClusterOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const rules = await cluster.client.retention.list({ signal });
  if (rules.length === 0) say('there are no retention rules');
  else printRows(rules, RULE_COLUMNS, options);
}

export async function runSet(
  pattern: string,
  options: RuleCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  const limits = { maxAgeMs: options.maxAge, maxTotalBytes: options.maxTotal };
  if (!hasLimits(limits))
    throw new MendlogError('BAD_REQUEST', 'specify a limit, such as --max-age 14d or --max-total 50G');
  await using cluster = await connectCluster(options, signal, { timeoutMs: TIMEOUT_MS });
  const { retention } = cluster.client;
  await printPreview(cluster.client, await retention.preview(pattern, { ...limits, signal }), {
    ...options,
    signal,
  });
  say(`From then on, the rule for ${pattern} deletes ${limitsInWords(limits)}.`);
  say(
    pattern.endsWith('*')
      ? 'It also covers future partitions.'
      : `It covers only that name; for a prefix, use '${pattern}*'.`,
  );
  if (limits.maxTotalBytes !== undefined)
    say("Partitions under one --max-total can push each other's records out.");
  const before = ruleFor(await retention.list({ signal }), pattern);
  if (before?.pattern === pattern) say(`It replaces the rule that deletes ${limitsInWords(before)}.`);
  else if (before !== undefined)
    say(
      `Only one rule applies to a partition, so the rule for ${before.pattern} will no longer delete ${limitsInWords(before)} from these.`,
    );
  if (before?.maxTotalBytes !== undefined && limits.maxTotalBytes === undefined)
    say('They will have no size limit, and can fill the disks: to keep one, add --max-total.');
  if (before?.maxAgeMs !== undefined && limits.maxAgeMs === undefined)
    say('They will have no age limit: to keep one, add --max-age.');
  if (!(await isConfirmed(options, signal))) return;
  await retention.set(pattern, { ...limits, signal });
  say(`The rule for ${pattern} is set.`);
}

export async function runRemove(
  pattern: string,
  options: RuleCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal, { timeoutMs: TIMEOUT_MS });
  const { retention } = cluster.client;
  const preview = await retention.preview(pattern, { signal });
  const isTakenOver = preview.total.partitions > 0;
  if (isTakenOver) {
    const others = (await retention.list({ signal })).filter((rule) => rule.pattern !== pattern);
    say(
      `Without this rule, a broader one applies: ${ruleFor(others, pattern)?.pattern ?? 'one outside your prefix'}. It then covers:`,
    );
    await printPreview(cluster.client, preview, { ...options, signal });
  } else say('Removing this rule deletes nothing.');
  if (!(await isConfirmed({ yes: !isTakenOver, ...options }, signal))) return;
  await retention.remove(pattern, { signal });
  say(`The rule for ${pattern} is removed.`);
}

/**
 * Shows what a change of a partition's own limits deletes, and whether a rule starts or stops applying. If it has
 * any such effect, asks for confirmation. Resolves to whether to make the change.
 */
export async function isLimitChangeConfirmed(
  client: Client,
  [details, patch]: readonly [PartitionDetails, LimitPatch],
  options: Pick<RuleCommandOptions, 'dryRun' | 'yes'>,
  signal: AbortSignal,
): Promise<boolean> {
  const { name, records, waitFor } = details;
  const { stopped, started, mayHaveRule, deleted, deletedAtMost, uncounted, isHarmless } =
    await limitChangeOf(details, patch, {
      rules: () => client.retention.list({ signal }),
      tokens: () => client.tokens({ signal }),
      async firstId(maxAgeMs) {
        const range = { fromTimeMs: maxAgeMs && Math.max(0, Date.now() - maxAgeMs), limit: 1, signal };
        return (await Array.fromAsync(client.partition(name, { codec: bytesCodec }).scan(range)))[0]?.id;
      },
    });
  signal.throwIfAborted();
  if (stopped)
    say(
      `A partition with limits of its own follows no rule, so the rule for ${stopped.pattern} will no longer delete ${limitsInWords(stopped)} from ${name}.`,
    );
  if (started)
    say(
      `Without limits of its own, ${name} follows the rule for ${started.pattern}, which deletes ${limitsInWords(started)}. To keep its records, use --max-age 100y instead.`,
    );
  if (mayHaveRule) say(`Without limits of its own, ${name} follows any rule that covers its whole tenant.`);
  if (deleted > 0)
    say(
      `Of ${counted(records, 'record')} in ${name}, up to about ${deleted} will be permanently deleted now.`,
    );
  if (uncounted)
    say(
      `Any records older than ${durationText(uncounted.maxAgeMs)} will be permanently deleted now. They cannot be counted: ${toMendlogError(uncounted.cause).message}`,
    );
  const deletion = { records, deletedRecords: deletedAtMost, waitFor };
  await warnIfOvertaken(client, new Map([[name, deletion]]), signal);
  return await isConfirmed({ yes: isHarmless, ...options }, signal);
}

async function printPreview(
  client: Client,
  { total, partitions, unreachable }: RetentionPreview,
  options: ClusterOptions & { readonly signal: AbortSignal },
): Promise<void> {
  if (partitions.length > 0) printRows(partitions, PREVIEW_COLUMNS, options);
  if (unreachable !== undefined)
    say(`${unreachable.join(', ')} cannot be reached: records that only they hold are not counted.`);
  const scope = `${counted(total.records, 'record')} in ${counted(total.partitions, 'partition')}`;
  say(
    total.deletedRecords === 0
      ? `Of ${scope}, none will be deleted now.`
      : `Of ${scope}, ${total.deletedRecords} (${bytesInWords(total.deletedBytes)}) will be permanently deleted now.`,
  );
  await warnIfOvertaken(client, new Map(partitions.map((one) => [one.partitionId, one])), options.signal);
}

function limitsInWords({ maxAgeMs, maxTotalBytes }: Omit<RetentionRule, 'pattern'>): string {
  return [
    ...(maxAgeMs === undefined ? [] : [`records older than ${durationText(maxAgeMs)}`]),
    ...(maxTotalBytes === undefined ? [] : [`the oldest records beyond ${bytesInWords(maxTotalBytes)}`]),
  ].join(' and ');
}

/**
 * Asks for confirmation unless `--yes` is given, and returns whether to make the change: false for a dry run. Rejects
 * with BAD_REQUEST if the user declines, or cannot be asked.
 */
async function isConfirmed({ dryRun, yes }: RuleCommandOptions, signal: AbortSignal): Promise<boolean> {
  if (dryRun === true) {
    say('This was a dry run: nothing was changed.');
    return false;
  }
  if (yes !== true) await expectConfirmation('Go ahead? [y/N] ', signal);
  return true;
}
