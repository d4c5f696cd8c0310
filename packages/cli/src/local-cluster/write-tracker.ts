/**
 * Tracks writes and verifies them: every acknowledged line must be stored byte for byte under its version,
 * and nothing may be stored that was never written.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { bytesCodec, type Client } from '@mendlog/client';
import { createClientWithRetries } from '@mendlog/client/internal';
import { type RetryPolicy, sendWithRetries } from '@mendlog/core/quorum';

const OUTSTANDING_MAX = 256;
/**
 * How a line is retried. Each call of `append()` uses a new idempotency key, so a line is appended again only if
 * it is certain that nothing was written.
 */
const RETRIES: RetryPolicy = {
  budgetAfter: () => ({ sendsMax: 5, attemptsMax: 1, waitsOut: ({ retryable }) => retryable }),
  pause: (failures) => delay(100 * failures),
};

/**
 * Creates a client that retries long enough to resolve writes with an unknown outcome even on a slow machine, so that
 * every line is acknowledged.
 */
export function createPatientClient(nodes: readonly string[]): Client {
  const backoff = { firstMs: 100, maxMs: 500 };
  return createClientWithRetries({ nodes }, { backoff, budgetAfter: () => ({ sendsMax: 20 }) });
}

/** Lines to append to one partition. */
export interface Lines {
  readonly partition: string;
  readonly lines: readonly Uint8Array[];
}

export interface Comparison {
  readonly read: number;
  readonly missing: number;
  readonly altered: number;
  /** Records that match no acknowledged write. */
  readonly unexpected: number;
}

export class WriteTracker {
  acknowledged = 0;
  /** Per partition, acknowledged lines by version. */
  readonly #lines = new Map<string, Map<string, Uint8Array>>();
  readonly #client: Client;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Concurrently appends each file's lines between the fractions `from` and `to`. */
  async write(
    files: readonly Lines[],
    from: number,
    to: number,
    onProgress: (done: number) => void,
  ): Promise<number> {
    let done = 0;
    const cursors = files.map((file) => ({
      file,
      next: Math.round(file.lines.length * from),
      end: Math.round(file.lines.length * to),
    }));
    const workers = Array.from({ length: OUTSTANDING_MAX }, async (_, worker) => {
      for (let round = worker; ; round++) {
        const open = cursors.filter(({ next, end }) => next < end);
        const mine = open[round % open.length];
        if (mine === undefined) return;
        const line = mine.file.lines[mine.next++];
        if (line === undefined) continue;
        await this.#append(mine.file.partition, line);
        onProgress(++done);
      }
    });
    await Promise.all(workers);
    return done;
  }

  /** Acknowledged lines of a partition, by version. */
  acknowledgedIn(partition: string): ReadonlyMap<string, Uint8Array> {
    return this.#lines.get(partition) ?? new Map();
  }

  /** Reads all partitions, by default with the client that wrote them, and compares them with the writes. */
  async compare(onProgress: (read: number) => void, client = this.#client): Promise<Comparison> {
    let read = 0;
    let missing = 0;
    let altered = 0;
    let unexpected = 0;
    for (const [partition, expected] of this.#lines) {
      const open = new Map(expected);
      for await (const { version, value } of client.partition(partition, { codec: bytesCodec }).scan()) {
        onProgress(++read);
        const line = open.get(version);
        if (line === undefined) unexpected++;
        else if (Buffer.compare(line, value) !== 0) altered++;
        open.delete(version);
      }
      missing += open.size;
    }
    return { read, missing, altered, unexpected };
  }

  async #append(partition: string, line: Uint8Array): Promise<void> {
    const { version } = await sendWithRetries(RETRIES, () =>
      this.#client.partition(partition, { codec: bytesCodec }).append(line),
    );
    this.#lines.getOrInsertComputed(partition, () => new Map()).set(version, line);
    this.acknowledged++;
  }
}
