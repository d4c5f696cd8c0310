/**
 * The values of pages, one after another. It does what an async generator with two loops does, with one promise for a value
 * that is at hand in place of that one's three turns of the microtask queue.
 */
export function flattened<Value>(
  pages: AsyncIterable<Generator<Value, void, undefined>>,
): AsyncGenerator<Value, void, undefined> {
  let current: Generator<Value, void, undefined> | undefined;
  async function* both() {
    for await (current of pages) for (const value of current) yield value;
  }
  const values = both();
  /** Calls that `values` has not answered yet: later ones queue behind them. */
  let waiting = 0;
  const queued = (answer: Promise<IteratorResult<Value, void>>) => {
    waiting++;
    return answer.finally(() => waiting--);
  };
  const flat = {
    [Symbol.toStringTag]: 'AsyncGenerator',
    next() {
      try {
        const atHand = waiting === 0 ? current?.next() : undefined;
        return atHand?.done === false ? Promise.resolve(atHand) : queued(values.next());
      } catch (thrown) {
        return queued(values.throw(thrown));
      }
    },
    return: () => queued(values.return()),
    throw: (thrown: unknown) => queued(values.throw(thrown)),
    [Symbol.asyncIterator]() {
      return this;
    },
    async [Symbol.asyncDispose]() {
      await this.return();
    },
  };
  return flat;
}
