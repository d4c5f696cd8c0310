/** The errors of calls, as the console shows them. */
import { MendlogError } from '@mendlog/core';
import { PARTITION_OPERATIONS } from '@mendlog/core/cluster';
import { TRPCClientError } from '@trpc/client';

export interface Failure {
  readonly code: string;
  readonly message: string;
  /**
   * Details of the error. For an invalid query, `position` is the 1-based offset of the mistake. For a search that has
   * met lost records, `otherPartitions` are the names and patterns that can still be searched.
   * `hookFailed` means that an application's `authorize` has thrown, which says nothing about the user.
   */
  readonly details?:
    | { readonly position?: unknown; readonly otherPartitions?: unknown; readonly hookFailed?: unknown }
    | undefined;
}

/** The labels of the forms' inputs, by the names with which the cluster's messages start. */
const LABELS: readonly (readonly [RegExp, string])[] = Object.entries({
  'partitionId|name': 'Name',
  [`(?:partition|${PARTITION_OPERATIONS.join('|')})(?:\\.\\d+)?`]: 'Partitions',
  prefix: 'Prefix',
  key: 'Key',
  q: 'Query',
}).map(([names, label]) => [new RegExp(`(?<=^|; )(?:${names})(?=: )`, 'g'), label]);

/** Returns the error that the cluster or a form reported, or UNREACHABLE if the connection was lost. */
export function failureOf(thrown: unknown): Failure {
  if (thrown instanceof MendlogError) return thrown;
  if (thrown instanceof TRPCClientError) {
    const error: unknown = thrown.data?.mendlog;
    if (isFailure(error)) {
      const message = LABELS.reduce((text, [name, label]) => text.replace(name, label), error.message);
      return { ...error, message };
    }
  }
  return { code: 'UNREACHABLE', message: 'The server is not responding. It may have been stopped.' };
}

function isFailure(error: unknown): error is Failure {
  return typeof error === 'object' && error !== null && 'code' in error && 'message' in error;
}
