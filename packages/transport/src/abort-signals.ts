/** Helpers for abort signals. */

import { MendlogError } from '@mendlog/core';

/**
 * Throws BAD_REQUEST if the value is neither undefined nor an AbortSignal. Avoids `instanceof`, which would reject a
 * signal from another realm.
 */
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

/**
 * An abort controller that also aborts when a parent signal does. Disposing of it detaches it from the parent at once,
 * whereas a signal of `AbortSignal.any` stays attached until it is garbage collected.
 */
export class LinkedAbort extends AbortController implements Disposable {
  readonly #parent: AbortSignal | undefined;
  readonly #follow = (): void => this.abort(this.#parent?.reason);

  constructor(parent: AbortSignal | undefined) {
    super();
    this.#parent = parent;
    if (parent === undefined) return;
    if (parent.aborted) this.#follow();
    parent.addEventListener('abort', this.#follow);
  }

  [Symbol.dispose](): void {
    this.#parent?.removeEventListener('abort', this.#follow);
  }
}

/** The reason of an abort because a node no longer answers pings. The call's error then names this cause. */
export class NodeSilence extends DOMException {
  constructor(node: string) {
    super(`${node} stopped responding`, 'AbortError');
  }
}
