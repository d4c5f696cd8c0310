/** Batching for clients that have none: one request is in flight, and calls made meanwhile form the next. */
import { setImmediate as turn } from 'node:timers/promises';

/** Each call stands for one record and settles with its batch. */
export function coalesce(send: (records: number) => Promise<unknown>): () => Promise<unknown> {
  let batch: Promise<unknown> = Promise.resolve();
  let waiting = 0;
  const sendNext = async () => {
    // Let the callers of the previous batch join this one.
    await turn();
    const records = waiting;
    waiting = 0;
    return send(records);
  };
  return () => {
    if (waiting++ === 0) batch = batch.then(sendNext, sendNext);
    return batch;
  };
}
