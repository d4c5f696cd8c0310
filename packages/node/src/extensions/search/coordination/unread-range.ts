/** The error of a search whose range read has failed. A search covers many partitions, so it says which one. */

import { type IndexRange, MendlogError, toMendlogError } from '@mendlog/core';
import type { Uses } from '../../../replica/extension-host.ts';

type Ranges = Uses<'ranges'>['ranges'];

export class UnreadRangeError extends MendlogError {
  readonly partition: string;
  /** The counters that the read has asked for. */
  readonly counters: IndexRange;

  constructor({ code, message, details }: MendlogError, partition: string, counters: IndexRange) {
    super(code, `partition ${partition} cannot be searched: ${message}`, {
      details: { ...details, partitionId: partition },
    });
    this.partition = partition;
    this.counters = counters;
  }
}

/** Wraps range reads, so that their READ_TIMEOUT is an UnreadRangeError. */
export function namingPartitions(ranges: Ranges): Ranges {
  return {
    read: (partition, wanted, level, caller) =>
      ranges.read(partition, wanted, level, caller).catch((thrown: unknown) => {
        const error = toMendlogError(thrown);
        if (error.code !== 'READ_TIMEOUT') throw thrown;
        throw new UnreadRangeError(error, partition, {
          from: Math.min(...wanted.map(({ from }) => from.counter)),
          to: Math.max(...wanted.map(({ to }) => to.counter)),
        });
      }),
  };
}
