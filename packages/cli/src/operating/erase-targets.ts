/** The ways to tell `mendlog erase` what to erase: a filter, versions, unreadable records, and saved receipts. */

import { bytesCodec, type Client, type ErasedMatches, type EraseMatchesOptions } from '@mendlog/client';
import {
  checkEraseFilter,
  eraseVersions,
  noMatchWarning,
  poolOf,
  substringFilterOf,
} from '@mendlog/client/internal';
import {
  chunksOf,
  decodeFrame,
  decodeItems,
  frameIsEraser,
  LIMITS,
  MendlogError,
  rangeOfCounters,
  toMendlogError,
  type Version,
  victimOf,
} from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import type { NodeCalls } from '@mendlog/node';
import { findUnreadable, reapplyReceipts, type UnreadableRecords } from '@mendlog/transfer';
import { unlessAborted } from '../common/signals.ts';
import { requirePartition } from '../connection/require-partition.ts';
import { expectPartitions, patternsOf } from '../search/partition-argument.ts';
import { counted } from '../terminal/format-numbers.ts';
import { warn } from '../terminal/standard-error.ts';

export type Erased = Pick<ErasedMatches, 'erased' | 'keys' | 'copies' | 'isComplete'>;

export interface EraseTarget {
  /** Prints what would be erased. Resolves to the number of records, if that is known. */
  preview(client: Client, signal: AbortSignal): Promise<number | undefined>;
  erase(client: Client, options: EraseMatchesOptions): Promise<Erased>;
}

const SAMPLES = 5;
const SAMPLE_LENGTH_MAX = 200;

export function matchesOf(names: string, filter: string): EraseTarget {
  checkEraseFilter(filter);
  if (filter.trim().includes('\n'))
    throw new MendlogError(
      'BAD_REQUEST',
      'the filter has several lines, all of which would have to match: join them with OR or AND',
    );
  const patterns = patternsOf(names, filter);
  let passes = 0;
  return {
    async preview(client, signal) {
      const query = <Row>(pipes: string) =>
        client.query<Row>(patterns, `${filter}\n| ${pipes}`, { consistency: 'QUORUM', signal });
      const {
        rows,
        partitions,
        warnings = [],
      } = await query<{ records: number }>('stats count() as records');
      for (const pattern of patterns)
        expectPartitions(
          [pattern],
          partitions.filter((name) => covers(pattern, name)),
        );
      for (const warning of warnings) warn(warning);
      const records = Number(rows[0]?.records ?? 0);
      if (records === 0) warn(noMatchWarning(filter));
      warn(
        `The filter matches ${counted(records, 'record')} in ${counted(partitions.length, 'searched partition')}.`,
      );
      const samples = await query<Record<string, string>>(
        `limit ${SAMPLES} | fields _partition, _version, _raw`,
      );
      for (const { _partition, _version, _raw = '' } of samples.rows)
        printSample(`${_partition} ${_version}`, _raw);
      const { wider, isPlainText } = substringFilterOf(filter) ?? {};
      const others =
        wider &&
        (await client.query<{ records: number }>(
          patterns,
          `${wider} NOT (${filter}\n) | stats count() as records`,
          {
            signal,
          },
        ));
      const missed = others ? Number(others.rows[0]?.records ?? 0) : 0;
      const notMatched = `Not matched: ${counted(missed, 'other record')} with this text in a longer word or another field`;
      if (missed > 0 && isPlainText)
        throw new MendlogError(
          'BAD_REQUEST',
          `nothing was erased. ${notMatched}. To erase them too, write ${wider}. To keep them, write _raw:${filter.trim()}`,
        );
      if (missed > 0) warn(`${notMatched}. To see them, run this with ${wider} and --dry-run.`);
      return records;
    },
    async erase(client, options) {
      // The first pass may have removed a field. The warning about that must not fail the search after the wipe.
      const left =
        passes++ === 0 ? undefined : await client.erase(patterns, filter, { ...options, dryRun: true });
      return left?.erased === 0 ? left : await client.erase(patterns, filter, options).catch(leftovers);
    },
  };
}

export function versionsOf(name: string, versions: readonly string[]): EraseTarget {
  return {
    async preview(client, signal) {
      const partition = client.partition(name, { codec: bytesCodec });
      await requirePartition(partition, signal);
      const { erased, notFound } = await partition.erase(versions, { dryRun: true, signal });
      await expectErased(client, [name, notFound], signal);
      warn(`Found ${counted(erased.length, 'appended record')}.`);
      for (const { version } of erased.slice(0, SAMPLES)) {
        const record = await partition.read(version, { signal }).catch(() => undefined);
        printSample(
          `${name} ${version}`,
          record === undefined ? '(unreadable)' : Buffer.from(record.value).toString(),
        );
      }
      return erased.length;
    },
    erase: (client, { signal, onReceipt }) =>
      client
        .partition(name)
        .erase(versions, { signal, onReceipt })
        .then(
          ({ erased, isComplete }) => ({ erased: erased.length, keys: [], copies: [], isComplete }),
          leftovers,
        ),
  };
}

export function unreadableIn(name: string): EraseTarget {
  let found: UnreadableRecords = { versions: [], keys: [] };
  const erasedBefore = new Set<string>();
  return {
    async preview(client, signal) {
      await requirePartition(client.partition(name), signal);
      found = await findUnreadable(client, name, { signal });
      const { length } = found.versions;
      warn(`Found ${counted(length, 'record')} of which no replica has an intact copy.`);
      if (length > 0)
        warn('Once they are erased, they cannot be imported again: first get what you need from a backup.');
      return length;
    },
    async erase(client, { signal, onReceipt }) {
      // Records may have been restored, and keys written again, while the command waited for its confirmation.
      found = await findUnreadable(client, name, { signal, among: found });
      const stuck = found.versions.filter((version) => erasedBefore.has(version));
      if (stuck.length > 0)
        throw new MendlogError(
          'LOG_DAMAGED',
          `${counted(stuck.length, 'unreadable record')} of ${name}, from ${stuck[0]} on, cannot be erased, because their index was lost with them: they stay until retention removes them, and scans can continue after ${stuck.at(-1)}`,
        );
      let [erased, isComplete] = [0, found.keys.length === 0];
      for (const versions of chunksOf(found.versions, LIMITS.erasedVersionsMax)) {
        // Any other copy is the last intact one, and stays.
        const result = await eraseVersions(poolOf(client), name, versions, { signal, onReceipt });
        erased += result.erased.length;
        for (const { version } of result.erased) erasedBefore.add(version);
        isComplete &&= result.isComplete;
      }
      return { erased, keys: found.keys.map((key) => ({ partition: name, key })), copies: [], isComplete };
    },
  };
}

export function receiptsIn(backups: string): EraseTarget {
  return {
    async preview() {
      warn(`This erases the records of all receipts in ${backups}.`);
      return undefined;
    },
    erase: (client, { signal }) =>
      reapplyReceipts(client, { backups, signal }).then(
        (result) => ({ ...result, keys: [], copies: [] }),
        leftovers,
      ),
  };
}

/** Returns the result of an erasure that has left keys or copies, which the command lists after the wipe. Throws other errors. */
function leftovers(thrown: unknown): Erased {
  const { erased, keys, partitions, copies } = toMendlogError(thrown).details;
  if (
    typeof erased !== 'number' ||
    !Array.isArray(keys) ||
    !Array.isArray(partitions) ||
    !Array.isArray(copies)
  )
    throw thrown;
  return {
    erased,
    keys: keys.map((key, i) => ({ partition: partitions[i], key })),
    copies,
    isComplete: false,
  };
}

/** Rejects with NOT_FOUND unless the partition has an eraser for each version, as after an interrupted run. */
async function expectErased(
  client: Client,
  [partition, versions]: readonly [string, readonly string[]],
  signal: AbortSignal,
): Promise<void> {
  const left = new Set(versions);
  // An eraser's counter exceeds that of its victim.
  const all = rangeOfCounters({ from: Number.parseInt(versions[0] ?? '1', 10), to: Number.MAX_SAFE_INTEGER });
  for (let from: Version | undefined = all.from; from !== undefined && left.size > 0;) {
    const input: Parameters<NodeCalls['batches']['scan']['query']>[0] = {
      partition,
      range: { ...all, from },
      withErasers: true,
      consistency: 'QUORUM',
    };
    const page = await unlessAborted(
      signal,
      poolOf(client).read(partition, ({ call }) => call.batches.scan.query(input), signal),
    );
    for (const frame of decodeItems(page.packed))
      if (frameIsEraser(frame)) left.delete(victimOf(decodeFrame(frame)).version);
    from = page.next;
  }
  if (left.size > 0)
    throw new MendlogError(
      'NOT_FOUND',
      `${partition} has no record ${[...left].join(', ')}, so nothing was erased: if it was trimmed or replaced, run mendlog wipe`,
    );
}

function printSample(name: string, value: string): void {
  warn(
    `  ${name}  ${value.slice(0, SAMPLE_LENGTH_MAX).replaceAll('\n', ' ')}${value.length > SAMPLE_LENGTH_MAX ? '...' : ''}`,
  );
}
