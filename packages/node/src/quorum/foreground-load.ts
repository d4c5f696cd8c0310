/** Client load on this node. Background work starts before the coordinator, and yields to it through this. */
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
