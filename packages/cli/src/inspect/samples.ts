/** Takes a bounded sample of a file or a partition. */
import { createReadStream } from 'node:fs';
import { addAbortSignal } from 'node:stream';
import { bytesCodec, type Client } from '@mendlog/client';
import { LIMITS, MendlogError, messageOf } from '@mendlog/core';
import { decodedInput } from '@mendlog/node/decoded-input';
import { isBlank } from '@mendlog/node/split-input';
import { inputLines } from '../records/input-lines.ts';
import { LineJoiner, type Multiline } from '../records/line-joiner.ts';

const SAMPLE_BYTES_MAX = 16 * 1024 * 1024;

export interface SampledRecord {
  /** The record's line number in a file, or its id in a partition. */
  readonly at: number;
  readonly value: Uint8Array;
  readonly timeMs: number;
}

export interface Sample {
  readonly records: readonly SampledRecord[];
  /** Whether the sample covers the whole file or partition. */
  readonly isComplete: boolean;
  readonly hints: readonly string[];
}

interface SampleOptions {
  readonly limit: number;
  readonly multiline?: Multiline;
  readonly signal: AbortSignal;
}

/** Samples the first records of a file, or of standard input for `-`. Throws BAD_REQUEST if it is unreadable. */
export async function sampleFile(path: string, { limit, multiline, signal }: SampleOptions): Promise<Sample> {
  const [records, hints]: [SampledRecord[], Set<string>] = [[], new Set()];
  const timeMs = Date.now();
  let [at, bytes] = [1, 0];
  const add = (value: Uint8Array, lineCount: number): void => {
    if (value.length > LIMITS.valueBytesMax) hints.add('lines over 1 MiB were left out');
    else if (!isBlank(value)) records.push({ at, value, timeMs });
    at += lineCount;
  };
  const joiner = multiline && new LineJoiner(multiline, add);
  const input = path === '-' ? process.stdin : createReadStream(path);
  const isFull = (): boolean => records.length > limit || bytes > SAMPLE_BYTES_MAX;
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of decodedInput(addAbortSignal(signal, input))) {
      bytes += chunk.length;
      if (isFull()) return;
      yield chunk;
    }
  }
  try {
    for await (const lines of inputLines(chunks(), { keepGoing: true })) {
      for (const line of lines) {
        if (isFull()) break;
        if (joiner === undefined) add(line, 1);
        else joiner.add(line);
      }
      if (isFull()) break;
    }
  } catch (cause) {
    signal.throwIfAborted();
    // A full sample ends wherever its last chunk does, perhaps inside an array.
    if (!isFull())
      throw new MendlogError('BAD_REQUEST', `cannot read ${path}: ${messageOf(cause)}`, { cause });
  } finally {
    input.destroy();
  }
  joiner?.flush();
  return { records: records.slice(0, limit), isComplete: !isFull(), hints: [...hints] };
}

/** Samples the last records of a partition, oldest first. */
export async function samplePartition(
  client: Client,
  name: string,
  { limit, signal }: SampleOptions,
): Promise<Sample> {
  const records: SampledRecord[] = [];
  let [bytes, isComplete] = [0, true];
  const scan = client
    .partition(name, { codec: bytesCodec })
    .scan({ reverse: true, limit: limit + 1, signal });
  for await (const { id, value, timeMs } of scan) {
    bytes += value.length;
    isComplete = records.length < limit && bytes <= SAMPLE_BYTES_MAX;
    if (!isComplete) break;
    records.push({ at: id, value, timeMs });
  }
  return { records: records.reverse(), isComplete, hints: [] };
}
