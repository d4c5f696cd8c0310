/** Runs tasks with the same name one at a time, in submission order. */
export class KeyedMutex {
  readonly #last = new Map<string, Promise<void>>();
  readonly #counts = new Map<string, number>();

  /** The number of unfinished tasks with this name, including the running one. */
  count(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  async run<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    const result = (this.#last.get(name) ?? Promise.resolve()).then(work);
    this.#counts.set(name, this.count(name) + 1);
    const ended = result.then(
      () => this.#ended(name),
      () => this.#ended(name),
    );
    this.#last.set(name, ended);
    return await result;
  }

  /** Resolves when all submitted tasks have finished. */
  async settled(): Promise<void> {
    await Promise.all(this.#last.values());
  }

  #ended(name: string): void {
    const left = this.count(name) - 1;
    if (left > 0) {
      this.#counts.set(name, left);
    } else {
      this.#counts.delete(name);
      this.#last.delete(name);
    }
  }
}
