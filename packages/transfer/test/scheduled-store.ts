// Processes that share a store, and whose operations on it take effect only when a test says so.
import type { ObjectStore } from '../src/stores/object-store.ts';

/** A store in memory. Each operation first waits for `before`. */
export function storeOn(files: Map<string, Uint8Array>, before = async (): Promise<void> => {}): ObjectStore {
  const later = <Result>(effect: () => Result) => before().then(effect);
  return {
    location: 'memory',
    put: (name, bytes) => later(() => void files.set(name, bytes)),
    get: (name) => later(() => files.get(name)),
    getStart: (name, bytes) => later(() => files.get(name)?.subarray(0, bytes)),
    delete: (name) => later(() => void files.delete(name)),
    list: (folder) =>
      later(
        () =>
          new Map(
            [...files]
              .filter(([name]) => name.startsWith(folder))
              .map(([name, { length }]) => [name, length]),
          ),
      ),
    [Symbol.dispose]() {},
  };
}

/** A process that gets no more steps has been killed. */
export class ScheduledProcess {
  hasEnded = false;
  readonly #waiting: (() => void)[] = [];
  readonly #ended: Promise<unknown>;
  #wake = (): void => {};

  constructor(files: Map<string, Uint8Array>, run: (store: ObjectStore) => Promise<unknown>) {
    const store = storeOn(
      files,
      () =>
        new Promise((resolve) => {
          this.#waiting.push(resolve);
          this.#wake();
        }),
    );
    this.#ended = run(store).finally(() => {
      this.hasEnded = true;
      this.#wake();
    });
    this.#ended.catch(() => {});
  }

  /** Performs up to this many operations. Rejects if the process fails. */
  async step(count = Number.POSITIVE_INFINITY): Promise<void> {
    for (let i = 0; i < count && !this.hasEnded; i++) {
      this.#waiting.shift()?.();
      await Promise.resolve();
      if (this.#waiting.length === 0 && !this.hasEnded)
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
    if (this.hasEnded) await this.#ended;
  }
}
