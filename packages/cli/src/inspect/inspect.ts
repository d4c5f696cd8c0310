/** `mendlog inspect`: shows how queries read a file or a partition. It changes nothing. */
import { statSync } from 'node:fs';
import { MendlogError, PARTITION_NAME_PATTERN, toMendlogError } from '@mendlog/core';
import type { LogFormat } from '@mendlog/core/cluster';
import { type ReadingOptions, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { formatFlags, formatOf } from '../common/log-format.ts';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { requirePartition } from '../connection/require-partition.ts';
import type { Multiline } from '../records/line-joiner.ts';
import { isStackFrame, MULTILINE_HINT } from '../records/stack-traces.ts';
import { counted } from '../terminal/format-numbers.ts';
import { Table } from '../terminal/table.ts';
import { safeJson } from '../terminal/terminal-text.ts';
import { type Findings, findingsOf } from './findings.ts';
import { type Sample, sampleFile, samplePartition } from './samples.ts';

export interface InspectOptions extends ClusterOptions, LogFormat {
  readonly limit: number;
  readonly partition?: boolean;
  readonly timeZone?: string;
  readonly multiline?: Multiline;
}

type Source = Sample & ReadingOptions & { readonly kind: 'file' | 'partition' };

const STORED_TRACES_HINT =
  'the lines of stack traces are stored as separate records; read them with mendlog query -A 20, and give append --multiline auto from now on';

export async function runInspect(name: string, options: InspectOptions, signal: AbortSignal): Promise<void> {
  const tried = formatOf(options);
  // Validate the flags, so that a mistake is reported before anything is read.
  readingOf({ timeZone: options.timeZone, logFormat: tried });
  const source = await sourceOf(name, options, signal);
  const logFormat = formatOf({ ...source.logFormat, ...tried });
  const reading = readingOf({ timeZone: options.timeZone ?? source.timeZone, logFormat });
  const findings = findingsOf(loadMatcher(), source.records, reading);
  const { kind, isComplete } = source;
  const hints = [...source.hints];
  const failed = findings.notUnderstood.examples;
  if (
    source.records.some(({ value }) => isStackFrame(value)) ||
    failed.some(({ text }) => isStackFrame(Buffer.from(text)))
  )
    hints.push(kind === 'file' ? MULTILINE_HINT : STORED_TRACES_HINT);
  else if (failed.length > 0 && logFormat === undefined)
    hints.push(
      'records without a time get their write time; if they state one, try --time-layout, --time-field or --pattern',
    );
  if (findings.formats.pattern === undefined && failed.length > 0 && logFormat?.pattern?.match(/<_?time>/))
    hints.push(
      'a line matches the pattern only if its time can be read; check the pattern and --time-layout',
    );
  if (tried !== undefined && findings.notUnderstood.records < findings.records) {
    const zone = options.timeZone === undefined ? '' : ` --time-zone ${options.timeZone}`;
    hints.push(
      `to use this format: mendlog partitions update ${kind === 'file' ? 'PARTITION' : name} ${formatFlags(tried)}${zone}`,
    );
  }
  const lines = options.json
    ? [safeJson(JSON.stringify({ kind, isComplete, logFormat, ...findings, hints }))]
    : linesOf(source, findings);
  process.stdout.write(`${lines.join('\n')}\n`);
  if (!options.json) for (const hint of hints) process.stderr.write(`${hint}\n`);
}

function isFile(name: string): boolean {
  if (name === '-' || !PARTITION_NAME_PATTERN.test(name)) return true;
  return statSync(name, { throwIfNoEntry: false })?.isDirectory() === false;
}

async function sourceOf(name: string, options: InspectOptions, signal: AbortSignal): Promise<Source> {
  if (!options.partition && isFile(name))
    return { kind: 'file', ...(await sampleFile(name, { ...options, signal })) };
  try {
    if (options.multiline)
      throw new MendlogError('BAD_REQUEST', '--multiline does not apply to stored records');
    await using cluster = await connectCluster(options, signal);
    const { timeZone, logFormat } = await requirePartition(cluster.client.partition(name), signal);
    return {
      kind: 'partition',
      timeZone,
      logFormat,
      ...(await samplePartition(cluster.client, name, { ...options, signal })),
    };
  } catch (cause) {
    if (signal.aborted || options.partition) throw cause;
    const { code, message } = toMendlogError(cause);
    throw new MendlogError(code, `${name} is not a file, and as a partition: ${message}`, { cause });
  }
}

function linesOf({ kind, isComplete }: Source, findings: Findings): string[] {
  const { records, formats, time, levels, fields, hasMoreFields, notUnderstood } = findings;
  if (records === 0) return [`the ${kind} has no records`];
  const listed = (counts: Findings['levels']): string =>
    Object.entries(counts)
      .map(([name, count]) => `${name} (${count})`)
      .join(', ');
  const [end, place] = kind === 'file' ? ['first', 'LINE'] : ['last', 'ID'];
  const summary = [
    [
      'sample',
      isComplete
        ? `the whole ${kind}, ${counted(records, 'record')}`
        : `the ${end} ${counted(records, 'record')} of the ${kind}`,
    ],
    ['format', listed(formats)],
    ['time', time.records === 0 ? 'none' : `${time.earliest} to ${time.latest} (${time.records})`],
    ...(time.withoutZone === 0 ? [] : [['zone', `not stated, read as ${time.zone} (${time.withoutZone})`]]),
    ['level', listed(levels)],
    ['not understood', String(notUnderstood.records)],
  ];
  const problems = notUnderstood.examples.map(({ at, problem, text }) => [at, problem, text]);
  return [
    ...new Table().lines(summary),
    '',
    ...new Table().lines([
      ['FIELD', 'RECORDS', 'EXAMPLE'],
      ...fields.map((field) => [field.name, field.records, field.example]),
    ]),
    ...(hasMoreFields ? ['and rarer fields'] : []),
    ...(problems.length === 0 ? [] : ['', ...new Table().lines([[place, 'PROBLEM', 'TEXT'], ...problems])]),
  ];
}
