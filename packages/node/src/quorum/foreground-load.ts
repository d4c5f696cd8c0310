import type { KeyReadCoordinator, WriteCoordinator } from '@mendlog/core/quorum';

/**
 * Tells background work how busy this node is with client requests, so that it can yield. Background work is set up
 * before the coordinators exist, so it gets this object, and `follow` attaches them later.
 */
export class ForegroundLoad {
  #writes = { isOverloaded: false, isIdle: true };
  #reads = { isOverloaded: false };

  follow(writes: WriteCoordinator, reads: KeyReadCoordinator): void {
    this.#writes = writes;
    this.#reads = reads;
  }

  /** Requests arrive faster than they complete. */
  readonly isBusy = (): boolean => this.#writes.isOverloaded || this.#reads.isOverloaded;

  /** No write is queued or in flight. */
  readonly isIdle = (): boolean => this.#writes.isIdle;
}
