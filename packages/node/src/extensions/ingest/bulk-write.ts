/** Tracks what became of each item of a bulk request, whose documents are appended in batches per partition. */

import { type ErrorShape, partsOf } from '@mendlog/core';
import type { BulkItem } from './bulk-items.ts';
import type { EventSource, Events } from './events.ts';

export interface ItemOutcome {
  readonly item: BulkItem;
  /** Why the item failed, or undefined if its document is stored. */
  readonly error: ErrorShape | undefined;
}

const NOT_ATTEMPTED: ErrorShape = {
  code: 'UNAVAILABLE',
  message: 'the document was not written, because an earlier batch of this request failed; send it again',
};

export class BulkWrite {
  readonly #items: readonly BulkItem[];
  /** By partition, the result for each record whose append has ended, in order. */
  readonly #results = new Map<string, (ErrorShape | undefined)[]>();

  constructor(items: readonly BulkItem[]) {
    this.#items = items;
  }

  get hasStarted(): boolean {
    return this.#results.size > 0;
  }

  get source(): EventSource {
    return {
      isEnvelope: true,
      events: () => this.#events(),
      onAppended: (partition, count, error) => {
        const results = this.#results.getOrInsert(partition, []);
        // Keep only the code and message, because an Error object would retain its stack trace.
        const shape = error && { code: error.code, message: error.message };
        for (let i = 0; i < count; i++) results.push(shape);
      },
    };
  }

  outcomes(): ItemOutcome[] {
    const pending = new Map([...this.#results].map(([partition, results]) => [partition, results.values()]));
    return this.#items.map((item) => {
      if (item.refusal !== undefined) return { item, error: item.refusal };
      const results = partsOf(item.value).map(() => pending.get(item.partition)?.next());
      const errors = results.map((result) =>
        result === undefined || result.done ? NOT_ATTEMPTED : result.value,
      );
      return { item, error: errors.find((error) => error !== undefined) };
    });
  }

  *#events(): Events {
    for (const item of this.#items) yield item.refusal === undefined ? item : undefined;
  }
}
