/** A node stores an append with an idempotency key more slowly than others, so such an append overlaps with none. */

interface Line {
  /** The end of all appends so far, and of the last that has a key. */
  readonly all: Promise<void>;
  readonly keyed: Promise<void> | undefined;
}

export class AppendOrder {
  readonly #lines = new Map<string, Line>();

  run<Result>(partition: string, hasKey: boolean, send: () => Promise<Result>): Promise<Result> {
    const line = this.#lines.get(partition);
    const sending = (hasKey ? line?.all : line?.keyed)?.then(send) ?? send();
    const all = Promise.allSettled([line?.all, sending]).then(() => {
      if (this.#lines.get(partition)?.all === all) this.#lines.delete(partition);
    });
    this.#lines.set(partition, { all, keyed: hasKey ? all : line?.keyed });
    return sending;
  }
}
