/** Appends standard input: decodes it, splits it into lines, joins multi-line events, and reports what was written. */

import { fstatSync } from 'node:fs';
import { MendlogError, messageOf } from '@mendlog/core';
import type { WriteLevel } from '@mendlog/core/quorum';
import { decodedInput } from '@mendlog/node/decoded-input';
import { PARTLY_WRITTEN } from '../common/exit-status.ts';
import { counted } from '../terminal/format-numbers.ts';
import { Progress } from '../terminal/progress.ts';
import { say, warn } from '../terminal/standard-error.ts';
import { BadLines } from './bad-lines.ts';
import type { AddedFields } from './field-envelope.ts';
import { inputLines } from './input-lines.ts';
import { type BatchTarget, LineAppender } from './line-appender.ts';
import { LineJoiner, type Multiline } from './line-joiner.ts';
import { isStackFrame, MULTILINE_HINT } from './stack-traces.ts';
import type { ValueFormat } from './value-format.ts';

export interface InputOptions {
  readonly format: ValueFormat;
  readonly consistency?: WriteLevel;
  readonly keepGoing?: boolean;
  readonly multiline?: Multiline;
  readonly field?: AddedFields;
  readonly json?: boolean;
}

export async function appendInput(
  partition: BatchTarget & { readonly name: string },
  options: InputOptions,
  signal: AbortSignal,
): Promise<number> {
  const { stdin } = process;
  const { keepGoing, multiline, json = false } = options;
  if (stdin.isTTY) say('Each line that you type becomes a record. Press Ctrl-D to finish.');
  const bad = keepGoing ? new BadLines(say, options.field) : undefined;
  const appender = new LineAppender(partition, {
    ...options,
    // When following a log the next line may take a long time, so stop reading immediately.
    onEnough: () => stdin.destroy(),
    onLongOutage: ({ message }) => warn(`waiting for the cluster: ${message}`),
    onInvalid: bad?.salvage.bind(bad),
  });
  const joiner = multiline && new LineJoiner(multiline, (record, count) => appender.append(record, count));
  const stop = () => {
    joiner?.flush();
    appender.stop();
  };
  signal.addEventListener('abort', stop);
  const beganMs = performance.now();
  const unreadable = await appendLines(appender, joiner, options).then(
    () => undefined,
    // Once the appender has stopped, a read error comes from our own stdin.destroy(), so ignore it.
    (cause) => (appender.mayProceed ? readFailure(appender, cause) : undefined),
  );
  await appender.allEnded();
  signal.removeEventListener('abort', stop);
  stdin.destroy();
  const seconds = Math.round(performance.now() - beganMs) / 1000;
  if (joiner?.hasMatched === false && appender.lines > 0)
    say(
      'no line matched --multiline, so none were joined; the pattern must match the first line of a record',
    );
  // Report what was written before throwing, so that the user sees both.
  report(partition.name, appender, { seconds, json, bad });
  signal.throwIfAborted();
  const error = failureOf(appender) ?? unreadable;
  if (error !== undefined) throw error;
  return bad !== undefined && bad.counts.skipped > 0 ? PARTLY_WRITTEN : 0;
}

async function appendLines(
  appender: LineAppender,
  joiner: LineJoiner | undefined,
  { format, keepGoing }: InputOptions,
): Promise<void> {
  const stat = fstatSync(0);
  if (stat.isDirectory()) throw new Error('it is a directory');
  const onZerosSkipped = (count: number) => say(`skipped ${count} zero bytes at the start of the input`);
  const decoded = format === 'bytes' ? process.stdin : decodedInput(process.stdin, onZerosSkipped);
  const batches = inputLines(decoded, {
    keepGoing,
    isBinary: format === 'bytes',
    onArray: () => {
      appender.unit = 'element';
    },
  });
  using progress = new Progress('records');
  let seeksTraces = format !== 'bytes' && joiner === undefined;
  try {
    for await (const lines of joiner && !stat.isFile() ? joiner.flushingWhenIdle(batches) : batches) {
      if (seeksTraces && lines.some(isStackFrame)) {
        seeksTraces = false;
        say(MULTILINE_HINT);
      }
      for (const line of lines) {
        if (appender.isFull) await appender.waitForCapacity();
        if (!appender.mayProceed) return;
        if (joiner === undefined) appender.append(line);
        else joiner.add(line);
      }
      progress.show(appender.written, stat.size > 0 ? process.stdin.bytesRead / stat.size : undefined);
    }
  } finally {
    joiner?.flush();
  }
}

function readFailure({ lines, unit }: LineAppender, cause: unknown): MendlogError {
  const where = lines > 0 ? ` after ${unit} ${lines}` : '';
  return new MendlogError('BAD_REQUEST', `cannot read standard input${where}: ${messageOf(cause)}`, {
    cause,
  });
}

interface Run {
  readonly seconds: number;
  readonly json: boolean;
  readonly bad: BadLines | undefined;
}

function report(name: string, { written, failed, inDoubt }: LineAppender, { seconds, json, bad }: Run): void {
  if (json) {
    const failure = failed && { failedLine: failed.number, code: failed.error.code };
    process.stdout.write(`${JSON.stringify({ written, seconds, ...bad?.counts, ...failure })}\n`);
  }
  const perSecond = Math.round(written / Math.max(seconds, 0.001));
  const parts = [
    `${counted(written, 'record')} appended to ${name} in ${seconds.toFixed(1)} s, ${perSecond}/s`,
    ...(inDoubt > 0 ? [`${inDoubt} more with unknown outcome`] : []),
    ...(bad?.summary() ?? []),
  ];
  say(parts.join('; '));
}

function failureOf({ written, failed, inDoubt, unit }: LineAppender): MendlogError | undefined {
  if (failed === undefined) return undefined;
  const { error, number, isInvalid } = failed;
  const parts = [
    `${unit} ${number}: ${error.message}`,
    ...(number > 1 ? [`all earlier ${unit}s were written`] : []),
    ...(isInvalid ? ['use --keep-going to continue past such lines'] : []),
  ];
  const details = { isPartlyWritten: written + inDoubt > 0 };
  return new MendlogError(error.code, parts.join('; '), { cause: error, details });
}
