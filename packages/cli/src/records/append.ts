/** `mendlog append`: appends the values on the command line, or one record per line of stdin. */

import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, type HeadCondition } from '@mendlog/client';
import {
  type AppendRetries,
  appendBatch,
  DEFAULT_RETRIES,
  outcomesOf,
  poolOf,
} from '@mendlog/client/internal';
import { backoffMs, MendlogError, toMendlogError } from '@mendlog/core';
import { isOutcomeUnknown } from '@mendlog/core/quorum';
import { unlessAborted } from '../common/signals.ts';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { say } from '../terminal/standard-error.ts';
import { appendInput, type InputOptions } from './append-input.ts';
import type { BatchTarget } from './line-appender.ts';
import { localZone } from './local-zone.ts';
import { PartitionZones } from './partition-zones.ts';
import { printWritten } from './put-delete.ts';
import { storedValue } from './value-format.ts';

export type AppendCommandOptions = ClusterOptions & InputOptions & HeadCondition;

/** Timeout per attempt. It is generous: latency is unimportant, and a timeout leaves the outcome unknown. */
const TIMEOUT_MS = 20_000;

export async function runAppend(
  name: string,
  values: readonly string[],
  options: AppendCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  if (values.length > 0 && (options.keepGoing || options.multiline))
    throw new MendlogError(
      'BAD_REQUEST',
      '--keep-going and --multiline apply to stdin, not to value arguments',
    );
  const { consistency, ifHead } = options;
  if (values.length === 0 && ifHead !== undefined)
    throw new MendlogError(
      'BAD_REQUEST',
      '--if-head needs the values as arguments, because stdin is stored in several writes',
    );
  const given = values.map((value) => storedValue(Buffer.from(value), options.format, options.field));
  await using cluster = await connectCluster(options, signal, { timeoutMs: TIMEOUT_MS });
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  const zones = new PartitionZones(poolOf(cluster.client), localZone());
  if (given.length === 0) {
    const append: BatchTarget['append'] = async (batch, retries) => {
      await retried(() => zones.settle(name, batch), retries);
      await appendBatch(cluster.client, { partition: name, values: batch, level: consistency, retries });
    };
    return await appendInput({ name, append }, options, signal);
  }
  await unlessAborted(
    signal,
    retried(() => zones.settle(name, given), DEFAULT_RETRIES),
  );
  const path = values.find((value) => /\w\.\w+$/.test(value) && existsSync(value));
  if (path !== undefined && !options.json)
    say(`storing the name ${path} itself; to store the file's lines, use < before its name`);
  if (ifHead !== undefined) {
    for (const written of await partition.appendAll(given, { consistency, ifHead, signal }))
      printWritten(written, options);
    return 0;
  }
  const outcomes = await outcomesOf(partition.appendAll(given, { consistency, signal }));
  for (const outcome of outcomes) if (outcome.ok) printWritten(outcome, options);
  const errors = outcomes.map((outcome) => (outcome.ok ? undefined : outcome.error));
  const error = errors.find((found) => found !== undefined);
  if (error === undefined) return 0;
  const isPartlyWritten = errors.some((other) => other === undefined || isOutcomeUnknown(other));
  const which = given.length === 1 ? '' : `value ${errors.indexOf(error) + 1}: `;
  throw new MendlogError(error.code, `${which}${error.message}`, {
    cause: error,
    details: { isPartlyWritten },
  });
}

/** Repeats a step that stores no record, within the budget of the append that follows it. */
async function retried(step: () => Promise<void>, { backoff, budgetAfter }: AppendRetries): Promise<void> {
  for (let failures = 1; ; failures++)
    try {
      return await step();
    } catch (thrown) {
      const error = toMendlogError(thrown);
      const { isExpired, sendsMax } = budgetAfter(error);
      if (!error.retryable && !isOutcomeUnknown(error)) throw error;
      if (isExpired || failures >= sendsMax)
        throw isOutcomeUnknown(error)
          ? new MendlogError('UNAVAILABLE', error.message, { cause: error })
          : error;
      await delay(backoffMs(backoff, failures, Math.random()));
    }
}
