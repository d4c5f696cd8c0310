/**
 * Tells background work how busy this node is with client requests, so that it can yield. Background work is set up
 * before the coordinator exists, so it gets this object, and `follow` attaches the coordinator later.
 */
export class ForegroundLoad {
  #source = { isBusy: false, isIdle: true };

  follow(coordinator: { readonly isBusy: boolean; readonly isIdle: boolean }): void {
    this.#source = coordinator;
  }

  /** Requests arrive faster than they complete. */
  readonly isBusy = (): boolean => this.#source.isBusy;

  /** No write is queued or in flight. */
  readonly isIdle = (): boolean => this.#source.isIdle;
}
