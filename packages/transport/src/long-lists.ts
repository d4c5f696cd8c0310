/**
 * Encodes and decodes an answer whose lists are too long for one turn of the event loop. It is ordinary MessagePack,
 * which any release can also decode at once. Only such an answer has the longest form of a map's header.
 */

import { MendlogError } from '@mendlog/core';
import {
  asBuffer,
  decodeResponse,
  decodeValue,
  Encoded,
  encodedBytes,
  encodeValue,
  type ResponseMessage,
} from './messages.ts';
import type { Runtime } from './runtime.ts';

type Turns = Pick<Runtime, 'nextIteration'>;

const SLICE_BYTES = 128 * 1024;
const ARRAY_16 = 0xdc;
const ARRAY_32 = 0xdd;
const MAP_16 = 0xde;
const MAP_32 = 0xdf;
const HEADER_BYTES = 5;

export async function encodeInSlices(answer: object, turns: Turns): Promise<Encoded> {
  const slices: Uint8Array[] = [];
  let [parts, bytes]: [Uint8Array[], number] = [[], 0];
  for (const part of partsOf(answer)) {
    parts.push(part);
    bytes += part.length;
    if (bytes < SLICE_BYTES) continue;
    slices.push(Buffer.concat(parts));
    [parts, bytes] = [[], 0];
    await turns.nextIteration();
  }
  return new Encoded([...slices, ...parts]);
}

function* partsOf(answer: object): Generator<Uint8Array> {
  const members = Object.entries(answer);
  yield headerOf(MAP_32, members.length);
  for (const [name, value] of members) {
    yield encodeValue(name);
    if (Array.isArray(value)) yield headerOf(ARRAY_32, value.length);
    for (const item of Array.isArray(value) ? value : [value]) yield encodeValue(item);
  }
}

function headerOf(marker: number, count: number): Uint8Array {
  return Uint8Array.of(marker, count >>> 24, count >>> 16, count >>> 8, count);
}

/** Like decodeResponse(), but the `data` of a long answer from encodeInSlices() is a promise. */
export function decodeInSlices(bytes: Uint8Array, turns: Turns): ResponseMessage {
  // The data follows the header of the message, its id and its kind.
  const at = 2 + encodedBytes(bytes, 1);
  if (bytes.length <= SLICE_BYTES || bytes[at] !== MAP_32) return decodeResponse(bytes);
  const head = decodeResponse(Buffer.concat([bytes.subarray(0, at), encodeValue(null)]));
  if (head.type !== 'answer') return decodeResponse(bytes);
  const data = membersOf(asBuffer(bytes.subarray(at)), turns).catch((cause: unknown) => {
    throw new MendlogError('MALFORMED', 'an answer is not MessagePack', { cause });
  });
  // The caller may have stopped waiting.
  data.catch(() => {});
  return { ...head, data };
}

async function membersOf(bytes: Buffer, turns: Turns): Promise<object> {
  let at = HEADER_BYTES;
  /** Decodes up to `most` values, or as many as fill a slice. */
  const take = (most: number): unknown[] => {
    const start = at;
    let count = 0;
    for (; count < most && at - start < SLICE_BYTES; count++) at = endOfValue(bytes, at);
    return decodeValue(Buffer.concat([headerOf(ARRAY_32, count), bytes.subarray(start, at)])) as unknown[];
  };
  const takeList = async (): Promise<unknown[]> => {
    const [items, length]: [unknown[], number] = [[], partCount(bytes, at)];
    for (at += HEADER_BYTES; items.length < length;) {
      if (items.length > 0) await turns.nextIteration();
      for (const item of take(length - items.length)) items.push(item);
    }
    return items;
  };
  const members: [string, unknown][] = [];
  while (2 * members.length < partCount(bytes, 0))
    members.push([String(take(1)[0]), bytes[at] === ARRAY_32 ? await takeList() : take(1)[0]]);
  return Object.fromEntries(members);
}

/** Throws if the bytes end first. */
function endOfValue(bytes: Buffer, start: number): number {
  let at = start;
  for (let left = 1; left > 0; at += encodedBytes(bytes, at)) left += partCount(bytes, at) - 1;
  return at;
}

/** The number of items of an array, or of keys and values of a map. Any other value has none. */
function partCount(bytes: Buffer, at: number): number {
  const marker = bytes.readUInt8(at);
  if (marker >= 0x80 && marker <= 0x9f) return (marker & 0xf) * (marker < 0x90 ? 2 : 1);
  if (marker < ARRAY_16 || marker > MAP_32) return 0;
  return bytes.readUIntBE(at + 1, marker % 2 === 0 ? 2 : 4) * (marker < MAP_16 ? 1 : 2);
}
