/**
 * Everything that changes the store is a command. It is journaled as it was requested, and its outcome is decided
 * after the flush, in journal order. So a replay decides the same, and a failed write leaves nothing to undo.
 *
 *   length of the fields u32 | records u32 | fields (MessagePack) | ends u32 | frames
 */

import {
  type HintBatch,
  LIMITS,
  MendlogError,
  mayKeep,
  type PartitionSummary,
  type RecordKey,
  type RecordSource,
  type StoredHintBatch,
  type Version,
} from '@mendlog/core';
import { viewOf } from '../../formats/bytes.ts';
import type { EncodedBlock } from '../blocks/block-encoding.ts';
import { cacheChecksums } from '../blocks/checksums.ts';
import { type Frames, longLived } from '../blocks/frames.ts';
import { tupleFormat } from '../tables/row-format.ts';

/**
 * One partition's frames within a write. `to` is the index after the group's last frame. `adopting` is the purge
 * watermark that the partition was adopting from a peer when the write was submitted, or 0.
 */
export type CommandGroup = readonly [partition: string, to: number, adopting: number];

export type DocumentKind = 'jobs' | 'catalog' | 'votes' | 'corrupt' | 'notes' | 'history';

/**
 * A change to the store, as it is journaled. `atMs`, the wall-clock time, is set if it changes a partition's
 * watermarks.
 */
export type Command = Change & { readonly atMs?: number };

type Change =
  | ApplyCommand
  | {
      readonly kind: 'trim';
      readonly partition: string;
      readonly counter: number;
      readonly retried: Uint8Array;
    }
  /** Raises a partition's fence. If `purgedTo` is set, it does so only if the purge watermark has that value. */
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
  /** Writes metadata documents. A value of null deletes the document. */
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
  /** Records that the store has a new ID, which lowers the fences to the purge watermarks. */
  | { readonly kind: 'renew'; readonly storeId: string };

export interface ApplyCommand {
  readonly kind: 'apply';
  readonly groups: readonly CommandGroup[];
  readonly hints: readonly HintBatch[];
  readonly source: RecordSource;
  /**
   * The arrival positions of the corrupt records that this write repairs. A replay may find those records readable, but
   * must replace them too.
   */
  readonly repairs: readonly number[];
  /** Set if the frames are placeholders for lost records: the hashes of those records. */
  readonly tags?: Uint8Array;
  /**
   * Set if the frames were copied from another store format: their arrival positions there. The positions ascend, and
   * start at or after this store's next position.
   */
  readonly positions?: readonly number[];
}

/** The counters that are preserved when a store is converted to another format. */
export interface StoreCounters {
  readonly lastArrival: number;
  readonly changes: number;
  readonly nextHint: number;
  readonly partitionChangedMs: number;
}

export interface DecodedCommand {
  readonly command: Command;
  /** The command's records, as a view of the encoded command. */
  readonly frames: Frames;
  /**
   * For each group, the compressed block in which another replica sent it, if any. It is not journaled, since it only
   * saves compressing the records again.
   */
  readonly shipped?: readonly (EncodedBlock | undefined)[] | undefined;
}

export const NO_CHANGE: Command = { kind: 'documents', of: 'history', entries: [] };

const HEAD_BYTES = 8;
/**
 * The encoding of a command's fields. A write's groups are encoded as JSON, which for hundreds of short names takes a
 * fraction of MessagePack's time.
 */
const FIELDS = tupleFormat(
  (command: Command) =>
    command.kind === 'apply' ? { ...command, groups: JSON.stringify(command.groups) } : command,
  (fields): Command => (fields.kind === 'apply' ? { ...fields, groups: JSON.parse(fields.groups) } : fields),
);

/**
 * Encodes a command and its frames for the journal. Copies everything, so that the caller may reuse its buffers, except
 * for one group that is a whole message from the network.
 */
export function encodeCommand(
  command: Command,
  groups: readonly Frames[] = [],
): DecodedCommand & { readonly encoded: readonly Uint8Array[] } {
  const fields = FIELDS.encode(command);
  let [records, frameBytes] = [0, 0];
  for (const { bytes, ends } of groups) {
    records += ends.length;
    frameBytes += bytes.length;
  }
  const endsAt = HEAD_BYTES + fields.length;
  const framesAt = endsAt + 4 * records;
  const kept = groups.length === 1 && groups[0] && mayKeep(groups[0].bytes) ? groups[0].bytes : undefined;
  const encoded = longLived(kept ? framesAt : framesAt + frameBytes);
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
    if (kept === undefined) encoded.set(bytes, framesAt + start);
    start += bytes.length;
  }
  cacheChecksums(kept ? new Uint8Array(kept.buffer) : encoded);
  // Decoding the fields copies them. A write without hints needs no copy, since it shares nothing with the caller.
  const own = command.kind === 'apply' && command.hints.length === 0 ? command : FIELDS.decode(fields);
  const frames = { bytes: kept ?? encoded.subarray(framesAt), ends: allEnds };
  return { encoded: kept ? [encoded, kept] : [encoded], command: own, frames };
}

/** Decodes consecutive commands, whose checksum was verified. */
export function decodeCommands(encoded: Uint8Array): DecodedCommand[] {
  const view = viewOf(encoded);
  const commands: DecodedCommand[] = [];
  for (let at = 0; at < encoded.length;) {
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

/**
 * Throws TOO_LARGE if a document name or hint target is too long for a database key. Once such a command was journaled,
 * every checkpoint would fail.
 */
export function checkNames(command: Command): void {
  const hints = command.kind === 'putHint' ? [command.hint] : 'hints' in command ? command.hints : [];
  const names =
    command.kind === 'documents' ? command.entries.map(([name]) => name) : hints.map(({ target }) => target);
  if (names.some((name) => Buffer.byteLength(name) > LIMITS.keyBytesMax))
    throw new MendlogError('TOO_LARGE', `a name is longer than ${LIMITS.keyBytesMax} bytes`);
}
