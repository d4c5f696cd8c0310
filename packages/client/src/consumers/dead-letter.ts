/** Writes dead letters, for consumers and mirrors. */
import { deadLetterKey } from '@mendlog/core/extensions';

const QUORUM = { consistency: 'QUORUM' } as const;
const NO_VALUE = new Uint8Array(0);

interface BytesPartition {
  read(version: string, options: typeof QUORUM): Promise<unknown>;
  put(key: string, value: Uint8Array, options: typeof QUORUM): Promise<unknown>;
  delete(key: string, options: typeof QUORUM): Promise<unknown>;
}

export interface DeadLetter {
  readonly partition: string;
  readonly consumer: string;
  readonly deadLetter: string;
  /** Returns a handle to a partition whose values are bytes. */
  readonly bytesOf: (partition: string) => BytesPartition;
}

interface FailedRecord {
  readonly version: string;
  readonly key?: string | undefined;
  readonly value?: Uint8Array | undefined;
}

/**
 * Copies a record to the dead-letter partition. If it is an append that was removed meanwhile, removes the copy again
 * and resolves to false. An erasure looks for copies again after it has erased, so one of the two notices the other.
 */
export async function putDeadLetter(letter: DeadLetter, record: FailedRecord): Promise<boolean> {
  const [source, target] = [letter.bytesOf(letter.partition), letter.bytesOf(letter.deadLetter)];
  const key = deadLetterKey(letter, record);
  await target.put(key, record.value ?? NO_VALUE, QUORUM);
  if (record.key !== undefined || (await source.read(record.version, QUORUM)) !== undefined) return true;
  // A consumer's token may have only the permission to put.
  await target.delete(key, QUORUM).catch(() => target.put(key, NO_VALUE, QUORUM));
  return false;
}
