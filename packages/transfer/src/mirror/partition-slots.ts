/**
 * Bounds how many partitions a mirror follows at once, since each holds a batch and a tail's window in memory. If
 * there are more, they rotate. Silence alone does not show that a partition is idle: its consumer may be waiting for
 * a lease to expire or for a failover, and would have to start that wait again with its next slot.
 */
export const SLOTS = 16;
/** How long a partition keeps its slot while others wait, by how far it has come. */
const HOLD_MS = { starting: 30_000, writing: 10_000, done: 1000 };
const CHECK_MS = 200;

export interface Slot {
  /** Aborts when the partition has to make way. */
  readonly signal: AbortSignal;
  /** Other partitions were waiting when it began. */
  readonly isShared: boolean;
  /** The partition keeps its slot until the work has ended. */
  busy(work: () => Promise<void>): Promise<void>;
  /** The partition has caught up, so another may have the slot. */
  done(): void;
  /** Gives up the slot, even if no other partition waits. */
  release(): void;
  /** Leaves the rotation after this slot, until `follow` names the partition again. */
  leave(): void;
}

export class PartitionSlots {
  readonly #use: (partition: string, slot: Slot) => Promise<void>;
  readonly #waiting = new Set<string>();
  readonly #running = new Map<string, { readonly ended: AbortController; readonly freed: Promise<void> }>();
  #wanted = new Set<string>();
  #isStopped = false;

  /** `use` resolves once the slot's signal has aborted, and never rejects. */
  constructor(use: (partition: string, slot: Slot) => Promise<void>) {
    this.#use = use;
  }

  /** Sets the partitions to follow. Any other leaves the rotation after its current or next slot. */
  follow(partitions: Iterable<string>): void {
    this.#wanted = new Set(partitions);
    for (const partition of this.#wanted) if (!this.#running.has(partition)) this.#waiting.add(partition);
    this.#fill();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    const running = [...this.#running.values()];
    for (const { ended } of running) ended.abort();
    await Promise.all(running.map(({ freed }) => freed));
  }

  #fill(): void {
    for (const partition of this.#waiting) {
      if (this.#isStopped || this.#running.size >= SLOTS) return;
      this.#waiting.delete(partition);
      const ended = new AbortController();
      const freed = this.#run(partition, ended).then(() => {
        this.#running.delete(partition);
        if (this.#wanted.has(partition)) this.#waiting.add(partition);
        this.#fill();
      });
      this.#running.set(partition, { ended, freed });
    }
  }

  async #run(partition: string, ended: AbortController): Promise<void> {
    const beganMs = performance.now();
    let holdMs = HOLD_MS.starting;
    let isBusy = false;
    const check = (): void => {
      if (this.#waiting.size > 0 && !isBusy && performance.now() - beganMs >= holdMs) ended.abort();
    };
    const timer = setInterval(check, CHECK_MS);
    await this.#use(partition, {
      signal: ended.signal,
      isShared: this.#wanted.size > SLOTS,
      async busy(work) {
        isBusy = true;
        try {
          await work();
        } finally {
          isBusy = false;
          holdMs = Math.min(holdMs, HOLD_MS.writing);
          check();
        }
      },
      done() {
        holdMs = HOLD_MS.done;
        check();
      },
      release: () => ended.abort(),
      leave: () => this.#wanted.delete(partition),
    });
    clearInterval(timer);
  }
}
