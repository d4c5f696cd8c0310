/**
 * Writes synthetic log lines during the demo, so that a killed node misses some writes. Retention and a time limit
 * bound their disk space.
 */
import { type Client, textCodec } from '@mendlog/client';

export const TRAFFIC = {
  partition: 'demo-traffic',
  linesPerSecond: 200,
  recordsMax: 100_000,
  minutesMax: 10,
};

const TICKS_PER_SECOND = 10;
const PREPARE_TIMEOUT_MS = 10_000;
const PATHS = ['/cart', '/checkout', '/orders', '/products', '/search'];
const AGENT =
  'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0 Safari/537.36';

export class Traffic {
  readonly #client: Client;
  readonly #signal: AbortSignal;
  #ticks: NodeJS.Timeout | undefined;
  #isAppending = false;
  #lines = 0;

  constructor(client: Client, signal: AbortSignal) {
    this.#client = client;
    this.#signal = signal;
  }

  get isWriting(): boolean {
    return this.#ticks !== undefined;
  }

  /** Creates the traffic partition or, if it exists, resets its retention limit. */
  async prepare(): Promise<void> {
    await this.#client.ensurePartition(TRAFFIC.partition, {
      retention: { maxRecords: TRAFFIC.recordsMax },
      update: true,
      timeoutMs: PREPARE_TIMEOUT_MS,
      signal: this.#signal,
    });
  }

  start(): void {
    this.stop();
    let ticksLeft = TRAFFIC.minutesMax * 60 * TICKS_PER_SECOND;
    this.#ticks = setInterval(() => {
      if (ticksLeft-- === 0 || this.#signal.aborted) this.stop();
      else if (!this.#isAppending) void this.#tick();
    }, 1000 / TICKS_PER_SECOND).unref();
  }

  stop(): void {
    clearInterval(this.#ticks);
    this.#ticks = undefined;
  }

  async append(lines: number): Promise<void> {
    const values = Array.from({ length: lines }, () => logLine(++this.#lines));
    await this.#partition.appendAll(values, { signal: this.#signal });
  }

  /** Reads every record from every replica, and returns their number. */
  async readAll(): Promise<number> {
    let records = 0;
    for await (const _ of this.#partition.scan({ consistency: 'ALL', signal: this.#signal })) records++;
    return records;
  }

  get #partition() {
    return this.#client.partition(TRAFFIC.partition, { codec: textCodec });
  }

  async #tick(): Promise<void> {
    this.#isAppending = true;
    // Ignore failures: writes fail while the user keeps two nodes down, and resume afterwards.
    await this.append(TRAFFIC.linesPerSecond / TICKS_PER_SECOND).catch(() => {});
    this.#isAppending = false;
  }
}

function logLine(request: number): string {
  const outcome =
    request % 97 === 0
      ? { level: 'error', msg: 'request failed', status: 503 }
      : { level: 'info', msg: 'request completed', status: 200 };
  return JSON.stringify({
    time: new Date(),
    ...outcome,
    request,
    path: PATHS[request % PATHS.length],
    agent: AGENT,
  });
}
