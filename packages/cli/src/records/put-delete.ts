/** `mendlog put` and `mendlog delete`: one write of a key. */

import { addAbortSignal } from 'node:stream';
import {
  bytesCodec,
  type KeyConditions,
  type Partition,
  type PutOptions,
  type WriteResult,
} from '@mendlog/client';
import { codeOf, LIMITS, MendlogError } from '@mendlog/core';
import { isExpectedVersion } from '@mendlog/core/extensions';
import type { WriteLevel } from '@mendlog/core/quorum';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { say } from '../terminal/standard-error.ts';
import { storedValue, type ValueFormat } from './value-format.ts';

export interface WriteCommandOptions extends ClusterOptions, KeyConditions {
  readonly consistency?: WriteLevel;
}

export interface PutCommandOptions extends WriteCommandOptions {
  readonly format: ValueFormat;
}

/** Sets a key to the value argument or, if there is none, to all of stdin. */
export async function runPut(
  [name, key, value]: readonly [name: string, key: string, value: string | undefined],
  options: PutCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  const given = value === undefined ? await standardInput(signal) : Buffer.from(value);
  const stored = storedValue(given, options.format);
  await using cluster = await connectCluster(options, signal);
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  printWritten(await partition.put(key, stored, writeOptions(options, signal)), options);
}

function writeOptions(
  { consistency, ifAbsent, ifVersion }: WriteCommandOptions,
  signal: AbortSignal,
): PutOptions {
  return { consistency, signal, ifAbsent, ...(ifVersion !== undefined && { ifVersion }) };
}

/** Reads stdin, stopping as soon as it exceeds the value size limit. */
async function standardInput(signal: AbortSignal): Promise<Uint8Array> {
  if (process.stdin.isTTY) say('Type the value. Press Ctrl-D to finish.');
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of addAbortSignal(signal, process.stdin)) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > LIMITS.valueBytesMax) break;
  }
  return Buffer.concat(chunks);
}

export async function runDelete(
  name: string,
  key: string,
  options: WriteCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  if (isExpectedVersion(key)) await expectNotRecord(partition, key, signal);
  printWritten(await partition.delete(key, writeOptions(options, signal)), options);
}

/** Rejects with BAD_REQUEST if the text is the version of a record, and not a key. A token may be unable to check. */
async function expectNotRecord(
  partition: Partition<Uint8Array>,
  text: string,
  signal: AbortSignal,
): Promise<void> {
  const [record, entry] = await Promise.all([
    partition.read(text, { signal }),
    partition.get(text, { signal }),
  ]).catch((thrown: unknown) => (codeOf(thrown) === 'FORBIDDEN' ? [] : Promise.reject(thrown)));
  if (record === undefined || entry !== undefined) return;
  const remedy =
    record.key === undefined ? 'use mendlog erase --record' : `delete its key, ${JSON.stringify(record.key)}`;
  throw new MendlogError(
    'BAD_REQUEST',
    `${text} is a record's version, not a key: to remove the record, ${remedy}`,
  );
}

/** Prints the version, which identifies the record permanently, for use in scripts. */
export function printWritten({ version, id, acks }: WriteResult, { json = false }: ClusterOptions): void {
  process.stdout.write(`${json ? JSON.stringify({ version, id, acks }) : version}\n`);
}
