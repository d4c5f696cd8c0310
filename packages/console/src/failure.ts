/** The errors of calls, as the console shows them. */
import { TRPCClientError } from '@trpc/client';

export interface Failure {
  readonly code: string;
  readonly message: string;
  /**
   * Details of the error. For an invalid query, `position` is the 1-based offset of the mistake. For a search that has
   * met lost records, `otherPartitions` are the names and patterns that can still be searched.
   */
  readonly details?: { readonly position?: unknown; readonly otherPartitions?: unknown } | undefined;
}

/** Returns the error that the cluster reported, or UNREACHABLE if the connection was lost. */
export function failureOf(thrown: unknown): Failure {
  if (thrown instanceof TRPCClientError) {
    const error: unknown = thrown.data?.mendlog;
    if (isFailure(error)) return error;
  }
  return { code: 'UNREACHABLE', message: 'The server is not responding. It may have been stopped.' };
}

function isFailure(error: unknown): error is Failure {
  return typeof error === 'object' && error !== null && 'code' in error && 'message' in error;
}
