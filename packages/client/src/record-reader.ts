/** Frames as the records that an app gets to see. */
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
  /** Of a record that was put. */
  readonly key?: string;
  readonly value: T;
}

export interface RecordReaderOptions<T> {
  readonly partition: string;
  readonly codec: Codec<T>;
  readonly seen: SeenCounters;
}

export class RecordReader<T> {
  readonly #options: RecordReaderOptions<T>;

  constructor(options: RecordReaderOptions<T>) {
    this.#options = options;
  }

  /** Throws MALFORMED where the codec cannot read the value. */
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
    // Copies of the properties that both have would cost more than all else here.
    return key === undefined
      ? { version: named, id: version.counter, timeMs, value: decoded }
      : { version: named, id: version.counter, timeMs, key, value: decoded };
  }

  /** Undefined for a value that the codec cannot read, once `onUnreadable` knows; without that it throws. */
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
    `record ${text} of ${partition} is not what this codec reads (${why}); read it with textCodec or bytesCodec`,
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
