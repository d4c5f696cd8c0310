import type { MendlogError } from '@mendlog/core';

/** Whether a transfer failed because of the link or the load, and not because of its records. It uses up no attempt. */
export function isInterruption({ code }: MendlogError): boolean {
  return (
    code === 'CONNECTION_LOST' ||
    code === 'UNREACHABLE' ||
    code === 'REQUEST_TIMEOUT' ||
    code === 'OVERLOADED'
  );
}
