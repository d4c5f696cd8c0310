/** The wire format of a write request, which gateways and nodes forward to the coordinator, and of its outcomes. */
import {
  decodePacked,
  type ErrorShape,
  encodePacked,
  LIMITS,
  MendlogError,
  type PackedGroup,
} from '@mendlog/core';
import type { KeyOutcome, WriteLevel, WriteOptions, WriteOutcome } from '@mendlog/core/quorum';
import type { z } from 'zod';
import type { BatchWriteInput } from './schemas.ts';

type PackedWrite = z.infer<typeof BatchWriteInput>;

export function packWrite(
  groups: readonly PackedGroup[],
  { level, order, byToken }: WriteOptions,
): PackedWrite {
  const write: PackedWrite = { packed: encodePacked(groups), consistency: level, order, byToken };
  if (groups.some(({ headMax }) => headMax !== undefined))
    write.headsMax = groups.map(({ headMax }) => headMax ?? 0);
  if (groups.some(({ turn }) => turn !== undefined))
    write.turns = groups.flatMap(({ turn, follows }) => [turn ?? 0, follows ?? 0]);
  return write;
}

export function groupsOfWrite({ packed, headsMax, turns }: PackedWrite): PackedGroup[] {
  const groups = decodePacked(packed);
  if (headsMax === undefined && turns === undefined) return groups;
  return groups.map(({ partition, bytes, ends }, i) => ({
    partition,
    bytes,
    ends,
    headMax: headsMax?.[i] || undefined,
    turn: turns?.[2 * i] || undefined,
    follows: turns?.[2 * i + 1] || undefined,
  }));
}

export interface PackedOutcomes {
  /** The first counter of each group; 0 if the group was refused. */
  readonly counters: number[];
  readonly acks: number[];
  /** The distinct origins. `originOf` holds each group's index into them, as `levelOf` does for `levels`. */
  readonly origins: readonly string[];
  readonly originOf: number[];
  readonly levels: readonly WriteLevel[];
  readonly levelOf: number[];
  /** The refused groups, by index. */
  readonly refused: readonly (readonly [index: number, error: ErrorShape])[];
}

/**
 * The wire format of write outcomes. It is columnar, because a request has hundreds of small groups, nearly
 * all acknowledged by the same coordinator.
 */
export function packOutcomes(outcomes: readonly WriteOutcome[]): PackedOutcomes {
  const counters = new Array<number>(outcomes.length).fill(0);
  const acks = new Array<number>(outcomes.length).fill(0);
  const originOf = new Array<number>(outcomes.length).fill(0);
  const levelOf = new Array<number>(outcomes.length).fill(0);
  const origins: string[] = [];
  const levels: WriteLevel[] = [];
  const refused: [number, ErrorShape][] = [];
  for (let i = 0; i < outcomes.length; i++) {
    const outcome = outcomes[i] as WriteOutcome;
    if (!outcome.ok) refused.push([i, outcome.error]);
    else {
      counters[i] = outcome.firstCounter;
      acks[i] = outcome.acks;
      originOf[i] = indexIn(origins, outcome.origin);
      levelOf[i] = indexIn(levels, outcome.level);
    }
  }
  return { counters, acks, origins, originOf, levels, levelOf, refused };
}

function indexIn<T>(distinct: T[], value: T): number {
  const known = distinct.indexOf(value);
  if (known !== -1) return known;
  return distinct.push(value) - 1;
}

export function unpackOutcomes(packed: PackedOutcomes): WriteOutcome[] {
  const { counters, acks, origins, originOf, levels, levelOf, refused } = packed;
  const outcomes = counters.map((firstCounter, i): WriteOutcome => {
    const origin = origins[originOf[i] ?? 0] ?? '';
    return { ok: true, firstCounter, origin, acks: acks[i] ?? 0, level: levels[levelOf[i] ?? 0] ?? 'ONE' };
  });
  for (const [i, error] of refused) outcomes[i] = { ok: false, error };
  return outcomes;
}

export interface PackedKeyOutcomes {
  /** The frame of each key's current record; empty if there is none or the read failed. */
  readonly frames: readonly Uint8Array[];
  /** The indexes of the keys that were read-repaired. */
  readonly repaired: readonly number[];
  readonly failed: readonly (readonly [index: number, error: ErrorShape])[];
}

const NO_FRAME = new Uint8Array(0);
/** The maximum record bytes in one key read response. The last record may exceed this, and still fits a message. */
export const KEYS_BYTES_MAX = LIMITS.messageBytesMax / 4;
const RESPONSE_FULL = new MendlogError(
  'TOO_LARGE',
  'the response is too large to include this key; read it again',
).toShape();

/** Encodes the outcomes of a key read. Records beyond KEYS_BYTES_MAX fail with TOO_LARGE, and must be read again. */
export function packKeyOutcomes(outcomes: readonly KeyOutcome[]): PackedKeyOutcomes {
  const repaired: number[] = [];
  const failed: [number, ErrorShape][] = [];
  let bytes = 0;
  const frames = outcomes.map((outcome, i) => {
    const { frame = NO_FRAME } = outcome.ok ? outcome : {};
    if (!outcome.ok) failed.push([i, outcome.error]);
    else if (frame.length > 0 && bytes >= KEYS_BYTES_MAX) {
      failed.push([i, RESPONSE_FULL]);
      return NO_FRAME;
    } else if (outcome.repaired) repaired.push(i);
    bytes += frame.length;
    return frame;
  });
  return { frames, repaired, failed };
}

export function unpackKeyOutcomes({ frames, repaired, failed }: PackedKeyOutcomes): KeyOutcome[] {
  const isRepaired = new Set(repaired);
  const outcomes = frames.map(
    (frame, i): KeyOutcome => ({
      ok: true,
      frame: frame.length === 0 ? undefined : frame,
      repaired: isRepaired.has(i),
    }),
  );
  for (const [i, error] of failed) outcomes[i] = { ok: false, error };
  return outcomes;
}
