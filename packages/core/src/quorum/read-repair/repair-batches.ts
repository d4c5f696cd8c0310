/** Splits records into messages of bounded size. The last record of a message may exceed the target. */
import { LIMITS } from '../../common/limits.ts';
import { PAGE_BYTES_MAX } from '../range-reads/serve-range-request.ts';

export function cutRepairs<Item>(items: readonly Item[], bytesOf: (item: Item) => number): Item[][] {
  const messages: Item[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const item of items) {
    if (bytes >= PAGE_BYTES_MAX || (messages.at(-1)?.length ?? 0) >= LIMITS.batchRecordsMax) {
      messages.push([]);
      bytes = 0;
    }
    messages.at(-1)?.push(item);
    bytes += bytesOf(item);
  }
  return messages;
}
