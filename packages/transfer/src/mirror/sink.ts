/** A target that a mirror writes to. */
import type { ConsumedRecord } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';

export type SinkRecord = ConsumedRecord<Uint8Array>;

export interface Sink extends AsyncDisposable {
  /** The address of the service, if the mirror's `to` does not name it. */
  readonly endpoint?: string;
  /** The batch limits that suit this target. */
  readonly batch: {
    readonly batchRecordsMax: number;
    readonly batchBytesMax: number;
    readonly batchWaitMs: number;
  };
  /**
   * Writes the first records durably, at least one, and resolves to how many. Rejects with the error of
   * neverAccepted() if the target refuses the first one itself.
   */
  write(partition: string, records: readonly SinkRecord[], signal: AbortSignal): Promise<number>;
}

export function neverAccepted(partition: string, { version }: SinkRecord, why: string): MendlogError {
  return new MendlogError('BAD_REQUEST', `the target refuses record ${version} of ${partition}: ${why}`, {
    details: { partition, version },
  });
}

export function isNeverAccepted(thrown: unknown): thrown is MendlogError {
  return thrown instanceof MendlogError && thrown.code === 'BAD_REQUEST' && 'version' in thrown.details;
}
