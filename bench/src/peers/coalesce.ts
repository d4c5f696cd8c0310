/** For a client that leaves batching to the application: one request is under way, and what comes meanwhile is the next. */
import { setImmediate as turn } from 'node:timers/promises';

/** A call stands for one record, and ends as its batch does. */
export function coalesce(send: (records: number) => Promise<unknown>): () => Promise<unknown> {
  let batch: Promise<unknown> = Promise.resolve();
  let waiting = 0;
  const sendNext = async () => {
    // The callers of the batch before get to join this one.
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
