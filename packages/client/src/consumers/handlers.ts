/** The two kinds of handler that an application can give a consumer: for one record, or for a batch. */
import { MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

/** The second argument of a handler for one record. */
export interface RecordContext {
  /**
   * Pass it to `fetch` and other requests. It aborts when another process takes over, the records are removed by
   * `partition.drop()`, or the handler runs out of time. What the handler finishes after that does not count as
   * handled. A clean stop does not abort it.
   */
  readonly signal: AbortSignal;
  /** The partition that is being consumed. */
  readonly partition: string;
}

/** The second argument of a handler for batches. */
export interface ConsumeContext extends RecordContext {
  /**
   * Marks a record, or an array of records, as handled. A handler that uses it gets every record that it leaves unmarked
   * again. Marks are committed within a second, up to the first record without one. If the consumer is stopping and all
   * marks can be committed, it then throws, to end the handler. Throws BAD_REQUEST for a record of another batch.
   */
  readonly markHandled: (
    records: { readonly version: string } | readonly { readonly version: string }[],
  ) => void;
}

/** Handles one record, and may return a promise. The record counts as handled unless the handler throws. */
export type RecordHandler<Item> = (record: Item, context: RecordContext) => unknown;

/** Handles one batch of records, and may return a promise. */
export type ConsumeHandler<Item, Context = ConsumeContext> = (records: Item[], context: Context) => unknown;

/** A handler of either kind, as a delivery calls it. All partitions of a pattern share one. */
export interface Handling<Item> {
  readonly call: ConsumeHandler<Item>;
  /** Whether only marked records count as handled. It can become true during a call. */
  usesMarks: boolean;
  /** Whether a failure concerns only the first unmarked record, and no work is in progress at a mark. */
  readonly isPerRecord: boolean;
}

/** How long a synchronous handler may run from record to record before timers, signals and lease renewals run. */
const BLOCKING_MS_MAX = 50;

/** Calls the handler with one record at a time, and marks each. Throws BAD_REQUEST unless it is a function. */
export function handlingRecords<Item extends { readonly version: string }>(
  handler: RecordHandler<Item>,
  runtime: Runtime,
): Handling<Item> {
  checkHandler('consumeEach', handler);
  const call: ConsumeHandler<Item> = async (records, { signal, partition, markHandled }) => {
    let yieldedMs = runtime.now();
    for (const record of records) {
      const { version } = record;
      await handler(record, { signal, partition });
      if (runtime.now() - yieldedMs > BLOCKING_MS_MAX) {
        await runtime.nextIteration();
        yieldedMs = runtime.now();
      }
      signal.throwIfAborted();
      markHandled({ version });
    }
  };
  return { call, usesMarks: true, isPerRecord: true };
}

/**
 * Calls the handler with whole batches. Throws BAD_REQUEST unless it is a function.
 *
 * Every record of the first batch may fail, so the first mark would come too late to tell that a handler uses marks. It
 * uses them if its source has `.markHandled(`, or once it reads that property, as destructuring does. Copying or logging
 * the whole context does not count.
 */
export function handlingBatches<Item>(handler: ConsumeHandler<Item>): Handling<Item> {
  checkHandler('consume', handler);
  const call: ConsumeHandler<Item> = (records, context) => {
    let isEnumerated = false;
    const markHandled: ConsumeContext['markHandled'] = (handled) => {
      handling.usesMarks = true;
      context.markHandled(handled);
    };
    const watcher: ProxyHandler<ConsumeContext> = {
      ownKeys(target) {
        isEnumerated = true;
        return Reflect.ownKeys(target);
      },
      get(target, name) {
        handling.usesMarks ||= name === 'markHandled' && !isEnumerated;
        return Reflect.get(target, name);
      },
    };
    return handler(records, new Proxy({ ...context, markHandled }, watcher));
  };
  const handling = { call, usesMarks: String(handler).includes('.markHandled('), isPerRecord: false };
  return handling;
}

function checkHandler(method: string, handler: unknown): void {
  if (typeof handler !== 'function')
    throw new MendlogError('BAD_REQUEST', `the handler of ${method}() must be a function`);
}
