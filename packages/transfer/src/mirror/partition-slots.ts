/**
 * Bounds how many partitions a mirror follows at once, since each holds a batch and a tail's window in memory. If
 * there are more, they rotate: one gives up its slot when it is idle or has had it for a while.
 */
const SLOTS = 16;
const IDLE_MS = 1000;
const SLICE_MS = 10_000;
const CHECK_MS = 200;

export interface Slot {
  /** Aborts when the partition has to make way. */
  readonly signal: AbortSignal;
  /** Other partitions were waiting when it began. */
  readonly isShared: boolean;
  /** The slot is not idle until the work has ended. */
  busy(work: () => Promise<void>): Promise<void>;
}

export class PartitionSlots {
  readonly #use: (partition: string, slot: Slot) => Promise<void>;
  readonly #known = new Set<string>();
  readonly #waiting: string[] = [];
  readonly #running = new Map<AbortController, Promise<void>>();
  #isStopped = false;

  /** `use` resolves once the slot's signal has aborted, and never rejects. */
  constructor(use: (partition: string, slot: Slot) => Promise<void>) {
    this.#use = use;
  }

  add(partitions: Iterable<string>): void {
    for (const partition of partitions) {
      if (!this.#known.has(partition)) this.#waiting.push(partition);
      this.#known.add(partition);
    }
    this.#fill();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const ended of this.#running.keys()) ended.abort();
    await Promise.all(this.#running.values());
  }

  #fill(): void {
    while (!this.#isStopped && this.#running.size < SLOTS) {
      const partition = this.#waiting.shift();
      if (partition === undefined) return;
      const ended = new AbortController();
      const running = this.#run(partition, ended).then(() => {
        this.#running.delete(ended);
        this.#waiting.push(partition);
        this.#fill();
      });
      this.#running.set(ended, running);
    }
  }

  async #run(partition: string, ended: AbortController): Promise<void> {
    const isShared = this.#known.size > SLOTS;
    const beganMs = performance.now();
    let idleSinceMs: number | undefined = beganMs;
    const check = setInterval(() => {
      if (this.#waiting.length === 0 || idleSinceMs === undefined) return;
      if (performance.now() - idleSinceMs >= IDLE_MS) ended.abort();
    }, CHECK_MS);
    const busy: Slot['busy'] = async (work) => {
      idleSinceMs = undefined;
      try {
        await work();
      } finally {
        idleSinceMs = performance.now();
        if (this.#waiting.length > 0 && idleSinceMs - beganMs >= SLICE_MS) ended.abort();
      }
    };
    await this.#use(partition, { signal: ended.signal, isShared, busy }).finally(() => clearInterval(check));
  }
}
