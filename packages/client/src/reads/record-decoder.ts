/** Decodes frames into the records that the application sees. */
import { formatVersion, frameIsTombstone, MendlogError, readFrame, unreadable } from '@mendlog/core';
import { uidOf } from '@mendlog/transport/record-uid';
import type { TailCursor } from '@mendlog/transport/tail';
import type { Codec } from '../codec.ts';
import type { SeenCounters } from '../writes/seen-counters.ts';

/** A stored record with its decoded value. */
export interface ReadRecord<T> {
  /** The record's permanent, unique identifier, such as `1042-0k3v9x2m7q1ab`. */
  readonly version: string;
  /** The counter part of the version. Two records can share it. */
  readonly id: number;
  /** When the record was written, in milliseconds since 1970 by the coordinator's clock. */
  readonly timeMs: number;
  /** Present if the record was written with `put()`. */
  readonly key?: string;
  /** The decoded value. */
  readonly value: T;
}

/** A record delivered to a consumer. If `deleted` is true, it is the deletion of a key and has no value. */
export type ConsumedRecord<T> = ((ReadRecord<T> & { readonly deleted?: never }) | DeletedKey) & {
  /** Identifies the write. A repeat has the same `uid`, even if a node's failure has given it another version. */
  readonly uid: string;
};

/**
 * A record delivered by `tail()`. If `deleted` is true, it is the deletion of a key and has no value. Pass
 * its `cursor` to `tail({ from })` to resume after it.
 */
export type TailedRecord<T> = ConsumedRecord<T> & {
  /** The name of the record's partition. */
  readonly partition: string;
  /** Pass it to `tail({ from: cursor })` to resume after this record. A short string. */
  readonly cursor: TailCursor;
};

/** The tombstone written by `delete()`. It has a version like any record, but no value. */
interface DeletedKey extends Omit<ReadRecord<never>, 'value'> {
  /** Always absent. */
  readonly value?: never;
  /** Distinguishes a deletion from a record with a value. */
  readonly deleted: true;
}

type OnUnreadable = ((error: MendlogError) => void) | undefined;

interface RecordDecoderOptions<T> {
  readonly partition: string;
  readonly codec: Pick<Codec<T>, 'decode'>;
  readonly seen: SeenCounters;
}

const ADVICE =
  'let a scan, tail or consumer skip it with onUnreadable, let a consumer set it aside with deadLetter, or read it with textCodec or bytesCodec';

export class RecordDecoder<T> {
  readonly #options: RecordDecoderOptions<T>;

  constructor(options: RecordDecoderOptions<T>) {
    this.#options = options;
  }

  /** Decodes a frame into a record. Throws MALFORMED if the codec cannot decode the value. */
  read(frame: Uint8Array): ReadRecord<T> {
    const { partition, codec, seen } = this.#options;
    const { version, timeMs, value, key } = readFrame(frame);
    seen.note(partition, version.counter);
    let decoded: T;
    try {
      decoded = codec.decode(value);
    } catch (cause) {
      throw unreadable({ partition, version }, cause, ADVICE);
    }
    const named = formatVersion(version);
    // Two literals, because spreading the shared properties would dominate the cost of this method.
    return key === undefined
      ? { version: named, id: version.counter, timeMs, value: decoded }
      : { version: named, id: version.counter, timeMs, key, value: decoded };
  }

  /** Like `read()`, but if `onUnreadable` is set, passes it any decoding error and returns undefined. */
  readOr(frame: Uint8Array, onUnreadable: OnUnreadable): ReadRecord<T> | undefined {
    if (onUnreadable === undefined) return this.read(frame);
    try {
      return this.read(frame);
    } catch (thrown) {
      if (!(thrown instanceof MendlogError)) throw thrown;
      onUnreadable(thrown);
      return undefined;
    }
  }

  /** Like `readOr()`, for a tail or consumer, which also gets deletions. */
  arrived(frame: Uint8Array, onUnreadable: OnUnreadable): ConsumedRecord<T> | undefined {
    const record = frameIsTombstone(frame) ? deletedKey(frame) : this.readOr(frame, onUnreadable);
    return record && Object.assign(record, { uid: uidOf(frame, record.version) });
  }
}

function deletedKey(frame: Uint8Array): DeletedKey {
  const { version, timeMs, key = '' } = readFrame(frame);
  return { version: formatVersion(version), id: version.counter, timeMs, key, deleted: true };
}
