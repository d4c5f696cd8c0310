/** The tail of a command that follows partitions for a person. It says what it has missed, and continues. */

import { bytesCodec, type Client, type TailedRecord, type TailOptions } from '@mendlog/client';
import { say } from '../terminal/standard-error.ts';

const REPORTING_MISSES: Pick<TailOptions, 'onGap' | 'onLost'> = {
  onGap: ({ partition, from, to }) =>
    say(`records ${from} to ${to} of ${partition} were removed, and may not have been printed`),
  onLost: ({ partition, version }) =>
    say(`record ${version} of ${partition} is corrupt on all replicas, and was skipped`),
};

/** Returns the partition's name, unless several can match. */
export function onlyName([first, ...others]: readonly string[]): string | undefined {
  return others.length > 0 || first?.endsWith('*') ? undefined : first;
}

/** By default, the tail starts at this call, so no record falls between it and a later read. */
export function newRecords(
  client: Client,
  patterns: readonly string[],
  { from, signal }: Pick<TailOptions, 'from' | 'signal'>,
): AsyncGenerator<TailedRecord<Uint8Array>> {
  const [name, options] = [onlyName(patterns), { ...REPORTING_MISSES, from, signal }];
  const onTrimmed: TailOptions['onTrimmed'] = ({ head, trimmedTo }) => {
    if (trimmedTo === head) say(`all earlier records of ${name} have expired or were removed`);
  };
  return name === undefined
    ? client.tail(patterns, { ...options, codec: bytesCodec })
    : client.partition(name, { codec: bytesCodec }).tail({ ...options, onTrimmed });
}
