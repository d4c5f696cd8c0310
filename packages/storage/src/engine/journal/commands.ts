/**
 * Everything that changes the store is a command. It is journaled as it was requested, and its outcome is decided
 * after the flush, in journal order. So a replay decides the same, and a failed write leaves nothing to undo.
 *
 *   length of the fields u32 | records u32 | fields (MessagePack) | ends u32 | frames
 */

import type { HintBatch, RecordKey, RecordSource, StoredHintBatch, Version } from '@mendlog/core';
import { LIMITS, MendlogError, type PartitionSummary } from '@mendlog/core';
import { viewOf } from '../../bytes/view-of.js';
import type { EncodedBlock } from '../encoding/block-encoding.js';
import { cacheChecksums } from '../encoding/checksums.js';
import { type Frames, uninitialized } from '../encoding/frames.js';
import { tupleFormat } from '../tables/row-format.js';

/** `to` is the index after its last frame, and `adopting` the purge watermark that was being adopted, or 0. */
export type CommandGroup = readonly [partition: string, to: number, adopting: number];

export type DocumentKind = 'jobs' | 'catalog' | 'votes' | 'corrupt' | 'notes' | 'history';

/** `atMs` is set for a change of a partition's watermarks. */
export type Command = Change & { readonly atMs?: number };

type Change =
  | ApplyCommand
  | {
      readonly kind: 'trim';
      readonly partition: string;
      readonly counter: number;
      readonly retried: Uint8Array;
    }
  /** Unconditional without `purgedTo`. */
  | {
      readonly kind: 'fence';
      readonly partition: string;
      readonly counter: number;
      readonly purgedTo?: number;
    }
  | { readonly kind: 'purge'; readonly partition: string; readonly counter: number }
  | { readonly kind: 'remove'; readonly partition: string; readonly versions: readonly Version[] }
  | { readonly kind: 'discard'; readonly partition: string }
  | { readonly kind: 'forgetKeys'; readonly partition: string; readonly upTo: RecordKey }
  | { readonly kind: 'putHint'; readonly hint: StoredHintBatch }
  | { readonly kind: 'deleteHints'; readonly hints: readonly Pick<StoredHintBatch, 'target' | 'sequence'>[] }
  /** A value of null deletes the document. */
  | {
      readonly kind: 'documents';
      readonly of: DocumentKind;
      readonly entries: readonly (readonly [string, unknown])[];
    }
  /** One step of removing trimmed records. */
  | { readonly kind: 'clean'; readonly partitionId: number }
  /** Sets the watermarks of a partition that was copied from another store format. */
  | ({ readonly kind: 'restorePartition'; readonly retried: Uint8Array } & Pick<
      PartitionSummary,
      'partition' | 'head' | 'trimmedTo' | 'fencedTo' | 'purgedTo'
    >)
  | ({ readonly kind: 'restoreCounters' } & StoreCounters)
  /** The store has taken this ID. */
  | { readonly kind: 'renew'; readonly storeId: string };

export interface ApplyCommand {
  readonly kind: 'apply';
  readonly groups: readonly CommandGroup[];
  readonly hints: readonly HintBatch[];
  readonly source: RecordSource;
  /** The positions of the corrupt records that it repairs. A replay may find them readable, but must replace them too. */
  readonly repairs: readonly number[];
  /** Set if the frames are placeholders: the hashes that they stand for. */
  readonly tags?: Uint8Array;
  /** Set if the frames were copied from another store format. They ascend from the store's next position or later. */
  readonly positions?: readonly number[];
}

/** The numbers that a store keeps when it is converted. */
export interface StoreCounters {
  readonly lastArrival: number;
  readonly changes: number;
  readonly nextHint: number;
  readonly partitionChangedMs: number;
}

export interface DecodedCommand {
  readonly command: Command;
  /** A view of the encoded command. */
  readonly frames: Frames;
  /** The block that each group came in. It is not journaled, since it only saves work. */
  readonly shipped?: readonly (EncodedBlock | undefined)[] | undefined;
}

export const NO_CHANGE: Command = { kind: 'documents', of: 'history', entries: [] };

const HEAD_BYTES = 8;
/** The groups of a write are JSON, which takes a fraction of the time for hundreds of short names. */
const FIELDS = tupleFormat(
  (command: Command) =>
    command.kind === 'apply' ? { ...command, groups: JSON.stringify(command.groups) } : command,
  (fields): Command => (fields.kind === 'apply' ? { ...fields, groups: JSON.parse(fields.groups) } : fields),
);

/** Copies everything, so that the caller may reuse its buffers. */
export function encodeCommand(
  command: Command,
  groups: readonly Frames[] = [],
): DecodedCommand & { readonly encoded: Uint8Array } {
  const fields = FIELDS.encode(command);
  let [records, frameBytes] = [0, 0];
  for (const { bytes, ends } of groups) {
    records += ends.length;
    frameBytes += bytes.length;
  }
  const endsAt = HEAD_BYTES + fields.length;
  const framesAt = endsAt + 4 * records;
  const encoded = uninitialized(framesAt + frameBytes);
  const [view, allEnds] = [viewOf(encoded), new Uint32Array(records)];
  view.setUint32(0, fields.length);
  view.setUint32(4, records);
  encoded.set(fields, HEAD_BYTES);
  let [place, start] = [0, 0];
  for (const { bytes, ends } of groups) {
    for (let i = 0; i < ends.length; i++, place++) {
      allEnds[place] = start + (ends[i] as number);
      view.setUint32(endsAt + 4 * place, start + (ends[i] as number));
    }
    encoded.set(bytes, framesAt + start);
    start += bytes.length;
  }
  cacheChecksums(encoded);
  // The fields of a plain write share nothing with the caller.
  const own = command.kind === 'apply' && command.hints.length === 0 ? command : FIELDS.decode(fields);
  return { encoded, command: own, frames: { bytes: encoded.subarray(framesAt), ends: allEnds } };
}

/** Decodes consecutive commands, whose checksum was verified. */
export function decodeCommands(encoded: Uint8Array): DecodedCommand[] {
  const view = viewOf(encoded);
  const commands: DecodedCommand[] = [];
  for (let at = 0; at < encoded.length; ) {
    const endsAt = at + HEAD_BYTES + view.getUint32(at);
    const command = FIELDS.decode(encoded.subarray(at + HEAD_BYTES, endsAt));
    const ends = new Uint32Array(view.getUint32(at + 4));
    for (let i = 0; i < ends.length; i++) ends[i] = view.getUint32(endsAt + 4 * i);
    const framesAt = endsAt + ends.byteLength;
    at = framesAt + (ends.at(-1) ?? 0);
    commands.push({ command, frames: { bytes: encoded.subarray(framesAt, at), ends } });
  }
  return commands;
}

/** Throws TOO_LARGE for a name that cannot be a key: once it is journaled, every checkpoint would fail. */
export function checkNames(command: Command): void {
  const hints = command.kind === 'putHint' ? [command.hint] : 'hints' in command ? command.hints : [];
  const names =
    command.kind === 'documents' ? command.entries.map(([name]) => name) : hints.map(({ target }) => target);
  if (names.some((name) => Buffer.byteLength(name) > LIMITS.keyBytesMax))
    throw new MendlogError('TOO_LARGE', `a name is longer than ${LIMITS.keyBytesMax} bytes`);
}
