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
   * `tokensSynced` is false if the server cannot confirm the token.
   */
  readonly details?:
    | { readonly [Name in 'position' | 'otherPartitions' | 'hookFailed' | 'tokensSynced']?: unknown }
    | undefined;
}

export const NO_MAJORITY =
  'This server cannot reach a majority of the nodes, so it cannot check whether your token is still valid.';

export const isUnconfirmed = (failure: Failure | undefined) => failure?.details?.tokensSynced === false;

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
      if (isUnconfirmed(error)) return { ...error, message: NO_MAJORITY };
      const message = LABELS.reduce((text, [name, label]) => text.replace(name, label), error.message);
      return { ...error, message };
    }
  }
  return { code: 'UNREACHABLE', message: 'The server is not responding. It may have been stopped.' };
}

function isFailure(error: unknown): error is Failure {
  return typeof error === 'object' && error !== null && 'code' in error && 'message' in error;
}
