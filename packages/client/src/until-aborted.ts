/** Abort support for batched calls, which cannot be cancelled individually. */
import { setMaxListeners } from 'node:events';
import { MendlogError } from '@mendlog/core';

/** Throws BAD_REQUEST. Avoids `instanceof`, which would reject a signal from another realm. */
export function checkSignal(signal: AbortSignal | undefined): void {
  if (signal === undefined || typeof signal?.addEventListener === 'function') return;
  throw new MendlogError('BAD_REQUEST', 'signal is not an AbortSignal: pass controller.signal');
}

/** Settles like the call, or rejects with the signal's reason if the signal aborts first. */
export function untilAborted<Result>(
  signal: AbortSignal | undefined,
  call: () => Promise<Result>,
): Promise<Result> {
  if (signal === undefined) return call();
  checkSignal(signal);
  if (signal.aborted) return Promise.reject(signal.reason);
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    // Many calls can share a signal, which would trigger Node's listener leak warning.
    setMaxListeners(0, signal);
    signal.addEventListener('abort', abort);
    const forget = () => signal.removeEventListener('abort', abort);
    call().then(
      (result) => {
        forget();
        resolve(result);
      },
      (thrown) => {
        forget();
        reject(thrown);
      },
    );
  });
}
