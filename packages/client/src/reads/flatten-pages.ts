/**
 * Flattens pages into their values. Equivalent to an async generator with two nested loops, but a buffered
 * value costs one promise instead of three microtasks.
 */
export function flattenPages<Value>(
  pages: AsyncIterable<Generator<Value, void, undefined>>,
): AsyncGenerator<Value, void, undefined> {
  let current: Generator<Value, void, undefined> | undefined;
  async function* flatten() {
    for await (current of pages) for (const value of current) yield value;
  }
  const values = flatten();
  /** Pending calls to `values`. Later calls queue behind them. */
  let waiting = 0;
  const queued = (result: Promise<IteratorResult<Value, void>>) => {
    waiting++;
    return result.finally(() => waiting--);
  };
  const flat = {
    [Symbol.toStringTag]: 'AsyncGenerator',
    next() {
      try {
        const buffered = waiting === 0 ? current?.next() : undefined;
        return buffered?.done === false ? Promise.resolve(buffered) : queued(values.next());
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
