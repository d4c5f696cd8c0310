/**
 * The state of a serial partition's register, which is a batch of finished records, and its encoding.
 *
 *   u8 format | u32 length | JSON of that length: all other fields | packed groups
 */
import { MendlogError } from '../../errors/mendlog-error.ts';
import { decodePacked, encodePacked, itemsOf, type PackedGroup } from '../../protocol/packed.ts';
import { frameCounter } from '../../record/record.ts';
import { keyText } from '../../record/record-key.ts';
import type { StoredKey } from '../idempotency-keys.ts';
import type { CounterOrigins } from './counter-origins.ts';

export interface BatchState {
  /** The head before this batch. All records up to it are published. */
  readonly head: number;
  /** Trims and purges above this counter must first tell the owner. It defaults to the head. */
  readonly removableTo?: number | undefined;
  /** The batch's records in order. The counters of one run are consecutive, unless they are imported. */
  readonly runs: readonly PackedGroup[];
  /** The idempotency keys of the batch's writes, and earlier ones that are not yet published, by the name of their register. */
  readonly keys: readonly (readonly [name: string, state: StoredKey])[];
  /** Set as long as all of the partition's records, including these, come from imports or restores. */
  readonly isImported?: true | undefined;
  /** The owners that have assigned the latest counters, including this batch's. */
  readonly origins: CounterOrigins;
  /** Until this time, the shared partition of idempotency keys may have some of this one's, from format 14 or a restore. */
  readonly sharedKeysUntilMs?: number | undefined;
  /** Names the latest restore of all nodes after which an owner has looked for holes, by the start of its undone period. */
  readonly checkedRestoreMs?: number | undefined;
}

const STATE_FORMAT = 1;
const JSON_AT = 5;
declare const TextEncoder: new () => { encodeInto(text: string, bytes: Uint8Array): unknown };
const ENCODER = new TextEncoder();

export function emptyBatch(head: number): BatchState {
  return { head, runs: [], keys: [], origins: [] };
}

/** The partition's head once the batch is published. */
export function headAfter({ head, runs, isImported }: BatchState): number {
  if (isImported)
    return runs
      .flatMap((run) => [...itemsOf(run)])
      .reduce((max, frame) => Math.max(max, frameCounter(frame)), head);
  const last = runs.at(-1);
  return last === undefined ? head : frameCounter(last.bytes) + last.ends.length - 1;
}

/** The short form of a key of `modify()`, which has one put and no hash. A busy state has many. */
type SlotRow = [name: string, sequence: number, firstCounter: number, origin: string, acks: number];

export function encodeBatchState({ runs, keys: all, ...others }: BatchState): Uint8Array {
  const [keys, slots]: [BatchState['keys'][number][], SlotRow[]] = [[], []];
  for (const entry of all) {
    const [name, { hash, attempt, written, appendKeys }] = entry;
    if (hash !== '' || appendKeys.join() !== '') keys.push(entry);
    else slots.push([name, attempt, written.firstCounter, written.origin, written.acks]);
  }
  const fields = { ...others, keys, ...(slots.length > 0 && { slots, partition: all[0]?.[1].partition }) };
  // Names and hashes are ASCII.
  const json = JSON.stringify(fields);
  const packed = encodePacked(runs);
  const bytes = new Uint8Array(JSON_AT + json.length + packed.length);
  bytes[0] = STATE_FORMAT;
  for (let i = 1; i < JSON_AT; i++) bytes[i] = json.length >>> (8 * (JSON_AT - 1 - i));
  ENCODER.encodeInto(json, bytes.subarray(JSON_AT));
  bytes.set(packed, JSON_AT + json.length);
  return bytes;
}

/** Throws FORMAT_UNKNOWN for the state of a later release. */
export function decodeBatchState(bytes: Uint8Array): BatchState {
  const packedAt = endOfJson(bytes);
  const { slots = [], partition, ...fields } = JSON.parse(keyText(bytes.subarray(JSON_AT, packedAt)));
  for (const [name, attempt, firstCounter, origin, acks] of slots as SlotRow[]) {
    const written = { ok: true, firstCounter, origin, acks, level: 'QUORUM' };
    fields.keys.push([name, { step: 'stored', partition, hash: '', appendKeys: [''], attempt, written }]);
  }
  return { origins: [], ...fields, runs: runsOfBatchState(bytes) };
}

/** Returns only the records of an encoded state, as views of it. */
export function runsOfBatchState(bytes: Uint8Array): PackedGroup[] {
  return decodePacked(bytes.subarray(endOfJson(bytes)));
}

function endOfJson(bytes: Uint8Array): number {
  if (bytes[0] !== STATE_FORMAT)
    throw new MendlogError(
      'FORMAT_UNKNOWN',
      `a serial partition's register has the unknown format ${bytes[0]}`,
    );
  return JSON_AT + new DataView(bytes.buffer, bytes.byteOffset).getUint32(1);
}
