/** `mendlog append`: the values of the command line, else a record for each line of standard input. */
import { fstatSync } from 'node:fs';
import { bytesCodec, type Partition } from '@mendlog/client';
import { MendlogError, messageOf, type WriteLevel } from '@mendlog/core';
import { isOutcomeUnknown } from '../exit-status.js';
import { Progress } from '../progress.js';
import { type ClusterOptions, runningCluster } from '../running-cluster.js';
import { counted } from '../words.js';
import { inputLines } from './input-lines.js';
import { LineAppender } from './line-appender.js';
import { storedValue, type ValueFormat } from './value-format.js';
import { printWritten } from './write.js';

export interface AppendCommandOptions extends ClusterOptions {
  readonly format: ValueFormat;
  readonly consistency?: WriteLevel;
}

/** Of an attempt: nobody waits for a single line, and one that was given up may be written or not. */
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
  if (stdin.isTTY) process.stderr.write('Each line that you type becomes a record. Ctrl-D ends.\n');
  // Whoever follows a log may wait long for the next line: the reading ends at once.
  const appender = new LineAppender(partition, { ...options, onEnough: () => stdin.destroy() });
  const stop = () => appender.stop();
  signal.addEventListener('abort', stop);
  const beganMs = performance.now();
  let unreadable: MendlogError | undefined;
  try {
    await appendLines(appender);
  } catch (cause) {
    // Otherwise it was ended from here.
    if (appender.mayProceed)
      unreadable = new MendlogError('BAD_REQUEST', `cannot read standard input: ${messageOf(cause)}`, {
        cause,
      });
  }
  await appender.allEnded();
  signal.removeEventListener('abort', stop);
  stdin.destroy();
  const seconds = Math.round(performance.now() - beganMs) / 1000;
  // What is written stands before what went wrong, so that both can be read.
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
      if (appender.isFull) await appender.room();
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
  const doubt = inDoubt > 0 ? `; of ${inDoubt} more the outcome is unknown` : '';
  process.stderr.write(
    `${counted(written, 'record')} appended to ${name} in ${seconds.toFixed(1)} s, ${perSecond}/s${doubt}\n`,
  );
}

function failureOf({ written, failed, inDoubt }: LineAppender): MendlogError | undefined {
  if (failed === undefined) return undefined;
  const { error, number, recordsBefore } = failed;
  const behind = written - recordsBefore;
  const facts = [
    `line ${number}: ${error.message}`,
    ...(number > 1 ? ['all lines before it are written'] : []),
    ...(behind > 0 ? [`lines behind it that are written: ${behind}`] : []),
  ];
  const details = { isPartlyWritten: written + inDoubt > 0 };
  return new MendlogError(error.code, facts.join('; '), { cause: error, details });
}
