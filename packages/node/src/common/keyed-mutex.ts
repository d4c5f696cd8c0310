/** Work under one name is done one after another, in the order in which it was asked for. */
export class KeyedMutex {
  readonly #last = new Map<string, Promise<void>>();
  readonly #counts = new Map<string, number>();

  /** How many works under a name have not ended, the one that is under way included. */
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

  /** Resolves when all that was asked for has ended. */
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
