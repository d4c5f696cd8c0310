/** Records as the application sees them. */
import type { SearchPage } from '@mendlog/node';

export interface BrowserRecord {
  readonly version: string;
  readonly id: number;
  /** Milliseconds since 1970. */
  readonly timeMs: number;
  readonly key?: string;
  readonly value: unknown;
}

type Entry = Omit<SearchPage['records'][number], 'partitionId' | 'eventTimeMs'>;

/** Values that are not JSON, which other programs may store, are returned as text. */
export function recordOf({ version, id, timeMs, key, message, messageBase64 }: Entry): BrowserRecord {
  let value: unknown = message ?? messageBase64;
  try {
    if (message !== undefined) value = JSON.parse(message);
  } catch {
    // Not JSON: keep the text.
  }
  return { version, id, timeMs, ...(key === undefined ? {} : { key }), value };
}
