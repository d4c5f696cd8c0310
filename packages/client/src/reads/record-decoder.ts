/** Decodes frames into the records that the application sees. */
import { formatVersion, MendlogError, readFrame, unreadable } from '@mendlog/core';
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
  readOr(
    frame: Uint8Array,
    onUnreadable: ((error: MendlogError) => void) | undefined,
  ): ReadRecord<T> | undefined {
    if (onUnreadable === undefined) return this.read(frame);
    try {
      return this.read(frame);
    } catch (thrown) {
      if (!(thrown instanceof MendlogError)) throw thrown;
      onUnreadable(thrown);
      return undefined;
    }
  }
}
