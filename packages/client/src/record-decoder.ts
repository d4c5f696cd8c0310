/** Decodes frames into the records that the application sees. */
import {
  formatVersion,
  MendlogError,
  messageOf,
  readFrame,
  type Version,
  versionAfter,
  versionBefore,
} from '@mendlog/core';
import type { Codec } from './codec.js';
import type { SeenCounters } from './seen-counters.js';

export interface ReadRecord<T> {
  readonly version: string;
  readonly id: number;
  /** Wall clock of the coordinator, milliseconds since 1970. */
  readonly timeMs: number;
  /** Present if the record was written with `put()`. */
  readonly key?: string;
  readonly value: T;
}

export interface RecordDecoderOptions<T> {
  readonly partition: string;
  readonly codec: Codec<T>;
  readonly seen: SeenCounters;
}

export class RecordDecoder<T> {
  readonly #options: RecordDecoderOptions<T>;

  constructor(options: RecordDecoderOptions<T>) {
    this.#options = options;
  }

  /** Throws MALFORMED if the codec cannot decode the value. */
  read(frame: Uint8Array): ReadRecord<T> {
    const { partition, codec, seen } = this.#options;
    const { version, timeMs, value, key } = readFrame(frame);
    seen.note(partition, version.counter);
    let decoded: T;
    try {
      decoded = codec.decode(value);
    } catch (cause) {
      throw unreadable(partition, version, cause);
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

function unreadable(partition: string, version: Version, cause: unknown): MendlogError {
  const text = formatVersion(version);
  const why = messageOf(cause);
  const [next, previous] = [versionAfter(version), versionBefore(version)];
  return new MendlogError(
    'MALFORMED',
    `cannot decode record ${text} of ${partition} (${why}); read it with textCodec or bytesCodec, or let a scan or tail skip it with onUnreadable`,
    {
      details: {
        version: text,
        ...(next === undefined ? {} : { next: formatVersion(next) }),
        ...(previous === undefined ? {} : { previous: formatVersion(previous) }),
      },
      cause,
    },
  );
}
