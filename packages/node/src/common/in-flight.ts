/** Tracks operations, so that a caller can wait for those that started before it while new ones keep coming. */

/** The operations started between two calls of `settled`. */
interface Generation {
  open: number;
  end: () => void;
}

export class InFlight {
  #generation: Generation = { open: 0, end: () => {} };
  #ended: Promise<unknown> = Promise.resolve();

  /** Registers an operation. Returns a function to call when the operation has ended. */
  begin(): () => void {
    const generation = this.#generation;
    generation.open++;
    return () => {
      if (--generation.open === 0) generation.end();
    };
  }

  /** Tracks a promise until it settles, and returns the same promise. */
  track<Result>(operation: Promise<Result>): Promise<Result> {
    const end = this.begin();
    operation.then(end, end);
    return operation;
  }

  /** Resolves when all operations started so far have ended. */
  async settled(): Promise<void> {
    const generation = this.#generation;
    if (generation.open > 0) {
      this.#generation = { open: 0, end: () => {} };
      const ended = new Promise<void>((resolve) => {
        generation.end = resolve;
      });
      this.#ended = this.#ended.then(() => ended);
    }
    await this.#ended;
  }
}
