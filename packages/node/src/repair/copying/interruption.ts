import { MendlogError } from '@mendlog/core';

/**
 * Returns the error with which a pause or a cancellation aborts a transfer. It counts as an interruption, so other jobs
 * that shared the transfer try again.
 */
export function stoppedByOperator(): MendlogError {
  return new MendlogError('OVERLOADED', 'the repair was paused or cancelled');
}

/** Whether a transfer failed because of the link or the load, and not because of its records. It uses up no attempt. */
export function isInterruption({ code }: MendlogError): boolean {
  return (
    code === 'CONNECTION_LOST' ||
    code === 'UNREACHABLE' ||
    code === 'REQUEST_TIMEOUT' ||
    code === 'OVERLOADED'
  );
}
