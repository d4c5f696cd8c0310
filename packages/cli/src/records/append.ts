/** `mendlog append`: appends the values on the command line, or one record per line of stdin. */
import { fstatSync } from 'node:fs';
import { bytesCodec, type Partition } from '@mendlog/client';
import { MendlogError, messageOf, type WriteLevel } from '@mendlog/core';
import { isOutcomeUnknown } from '../exit-status.js';
import { counted } from '../format.js';
import { Progress } from '../progress.js';
import { type ClusterOptions, runningCluster } from '../running-cluster.js';
import { inputLines } from './input-lines.js';
import { LineAppender } from './line-appender.js';
import { storedValue, type ValueFormat } from './value-format.js';
import { printWritten } from './write.js';

export interface AppendCommandOptions extends ClusterOptions {
  readonly format: ValueFormat;
  readonly consistency?: WriteLevel;
}

/** Timeout per attempt. It is generous: latency is unimportant, and a timeout leaves the outcome unknown. */
const TIMEOUT_MS = 20_000;

export async function runAppend(
  name: string,
  values: readonly string[],
  options: AppendCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const given = values.map((value) => storedValue(Buffer.from(value), options.format));
  await using cluster = await runningCluster(options, signal, { timeoutMs: TIMEOUT_MS });
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  if (given.length === 0) return await appendInput(partition, options, signal);
  const how = { consistency: options.consistency, pipeline: 'ordered', signal } as const;
  const outcomes = await partition.appendMany(given, how);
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

async function appendInput(
  partition: Partition<Uint8Array>,
  options: AppendCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const { stdin } = process;
  if (stdin.isTTY)
    process.stderr.write('Each line that you type becomes a record. Press Ctrl-D to finish.\n');
  // When following a log the next line may take a long time, so stop reading immediately.
  const appender = new LineAppender(partition, { ...options, onEnough: () => stdin.destroy() });
  const stop = () => appender.stop();
  signal.addEventListener('abort', stop);
  const beganMs = performance.now();
  let unreadable: MendlogError | undefined;
  try {
    await appendLines(appender);
  } catch (cause) {
    // Otherwise the error comes from our own stdin.destroy().
    if (appender.mayProceed)
      unreadable = new MendlogError('BAD_REQUEST', `cannot read standard input: ${messageOf(cause)}`, {
        cause,
      });
  }
  await appender.allEnded();
  signal.removeEventListener('abort', stop);
  stdin.destroy();
  const seconds = Math.round(performance.now() - beganMs) / 1000;
  // Report what was written before throwing, so that the user sees both.
  report(partition.name, appender, { seconds, json: options.json ?? false });
  signal.throwIfAborted();
  const error = failureOf(appender) ?? unreadable;
  if (error !== undefined) throw error;
  return 0;
}

async function appendLines(appender: LineAppender): Promise<void> {
  const { size: bytes } = fstatSync(0);
  let read = 0;
  using progress = new Progress('records');
  for await (const lines of inputLines(process.stdin)) {
    for (const line of lines) {
      if (appender.isFull) await appender.waitForCapacity();
      if (!appender.mayProceed) return;
      appender.append(line);
      read += line.length + 1;
    }
    progress.show(appender.written, bytes > 0 ? read / bytes : undefined);
  }
}

interface Run {
  readonly seconds: number;
  readonly json: boolean;
}

function report(name: string, { written, failed, inDoubt }: LineAppender, { seconds, json }: Run): void {
  if (json) {
    const failure = failed && { failedLine: failed.number, code: failed.error.code };
    process.stdout.write(`${JSON.stringify({ written, seconds, ...failure })}\n`);
  }
  const perSecond = Math.round(written / Math.max(seconds, 0.001));
  const doubt = inDoubt > 0 ? `; ${inDoubt} more with unknown outcome` : '';
  process.stderr.write(
    `${counted(written, 'record')} appended to ${name} in ${seconds.toFixed(1)} s, ${perSecond}/s${doubt}\n`,
  );
}

function failureOf({ written, failed, inDoubt }: LineAppender): MendlogError | undefined {
  if (failed === undefined) return undefined;
  const { error, number, recordsBefore } = failed;
  const behind = written - recordsBefore;
  const parts = [
    `line ${number}: ${error.message}`,
    ...(number > 1 ? ['all earlier lines were written'] : []),
    ...(behind > 0 ? [`later lines written: ${behind}`] : []),
  ];
  const details = { isPartlyWritten: written + inDoubt > 0 };
  return new MendlogError(error.code, parts.join('; '), { cause: error, details });
}
