/**
 * Which trace a write or a read belongs to, while core has it: core gives back the same bytes and questions, and knows nothing
 * of traces. Of those that go together the first one's trace has the spans of all.
 */

import { toMendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { startSpan } from '@mendlog/transport/tracing';

/** What was noted longer ago is done, or given up. */
const TRACED_MS = 60_000;

export class TracedWork {
  readonly #runtime: Runtime;
  readonly #traces = new WeakMap<object, string>();
  #notedMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Costs nothing where nobody traces. */
  note(parts: Iterable<object>, traceparent: string | undefined): void {
    if (traceparent === undefined) return;
    this.#notedMs = this.#runtime.now();
    for (const part of parts) this.#traces.set(part, traceparent);
  }

  /** Does the work in a span of the trace that one of its parts belongs to; `traceparent` is for whoever does it elsewhere. */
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
