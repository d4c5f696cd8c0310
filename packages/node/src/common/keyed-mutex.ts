/** Runs tasks with the same name one at a time, in submission order. */
export class KeyedMutex {
  /** By name, the number of unfinished tasks, and the end of the last one. */
  readonly #queues = new Map<string, { count: number; last: Promise<void> }>();

  /** The number of unfinished tasks with this name, including the running one. */
  count(name: string): number {
    return this.#queues.get(name)?.count ?? 0;
  }

  async run<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    const queue = this.#queues.getOrInsert(name, { count: 0, last: Promise.resolve() });
    const result = queue.last.then(work);
    const end = (): void => {
      if (--queue.count === 0) this.#queues.delete(name);
    };
    queue.count++;
    queue.last = result.then(end, end);
    return await result;
  }

  /** Resolves when all submitted tasks have finished. */
  async settled(): Promise<void> {
    await Promise.all(this.#queues.values().map(({ last }) => last));
  }
}
