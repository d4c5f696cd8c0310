/**
 * Encodes and decodes an answer whose lists are too long for one turn of the event loop. It is ordinary MessagePack,
 * which any release can also decode at once. Only such an answer has the longest form of a map's header.
 */

import { MendlogError } from '@mendlog/core';
import { inSlices, type Turns } from './in-slices.ts';
import {
  asBuffer,
  decodeResponse,
  decodeValue,
  Encoded,
  encodedBytes,
  encodeValue,
  type ResponseMessage,
} from './messages.ts';

/** A response of up to this size is decoded at once. */
const SHORT_BYTES_MAX = 128 * 1024;
const ARRAY_16 = 0xdc;
const ARRAY_32 = 0xdd;
const MAP_16 = 0xde;
const MAP_32 = 0xdf;
const HEADER_BYTES = 5;

export async function encodeInSlices(answer: object, turns: Turns): Promise<Encoded> {
  const slices: Uint8Array[] = [];
  for await (const parts of inSlices(turns, partsOf(answer))) slices.push(Buffer.concat(parts));
  return new Encoded(slices);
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
  if (bytes.length <= SHORT_BYTES_MAX || bytes[at] !== MAP_32) return decodeResponse(bytes);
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
  const next = (): Buffer => {
    const start = at;
    at = endOfValue(bytes, at);
    return bytes.subarray(start, at);
  };
  function* items(): Generator<Buffer> {
    const count = partCount(bytes, at);
    at += HEADER_BYTES;
    for (let i = 0; i < count; i++) yield next();
  }
  const takeList = async (): Promise<unknown[]> => {
    const list: unknown[] = [];
    for await (const slice of inSlices(turns, items()))
      list.push(...(decodeValue(Buffer.concat([headerOf(ARRAY_32, slice.length), ...slice])) as unknown[]));
    return list;
  };
  const members: [string, unknown][] = [];
  while (2 * members.length < partCount(bytes, 0))
    members.push([
      String(decodeValue(next())),
      bytes[at] === ARRAY_32 ? await takeList() : decodeValue(next()),
    ]);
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
