/**
 * Maps writes and reads to their traces while they pass through core, which knows nothing of tracing but
 * returns the same buffers and query objects. The spans of a batch go to the trace of its first traced part.
 */

import { toMendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { startSpan } from '@mendlog/transport/tracing';

/** How long after the last traced request parts are still looked up. Older work has finished or been abandoned. */
const TRACED_MS = 60_000;

export class TracedWork {
  readonly #runtime: Runtime;
  readonly #traces = new WeakMap<object, string>();
  #notedMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Associates the parts of a request (its buffers or queries) with its trace. Costs nothing when tracing is off. */
  note(parts: Iterable<object>, traceparent: string | undefined): void {
    if (traceparent === undefined) return;
    this.#notedMs = this.#runtime.now();
    for (const part of parts) this.#traces.set(part, traceparent);
  }

  /** Runs the work in a span of its parts' trace. `work` receives the `traceparent` for remote calls. */
  async run<Result>(
    name: string,
    { node, parts }: { readonly node: string; readonly parts: () => Iterable<object> },
    work: (traceparent: string | undefined) => Promise<Result>,
  ): Promise<Result> {
    const isTraced = this.#runtime.now() - this.#notedMs < TRACED_MS;
    const parent = isTraced ? this.#traceOf(parts()) : undefined;
    if (parent === undefined) return await work(undefined);
    const span = startSpan(name, { kind: 'client', parent, attributes: { 'mendlog.node': node } });
    try {
      const result = await work(span?.traceparent ?? parent);
      span?.end();
      return result;
    } catch (thrown) {
      span?.end(toMendlogError(thrown));
      throw thrown;
    }
  }

  #traceOf(parts: Iterable<object>): string | undefined {
    for (const part of parts) {
      const trace = this.#traces.get(part);
      if (trace !== undefined) return trace;
    }
    return undefined;
  }
}
