/**
 * Limits costly operations to a fraction of ordinary ones, like Finagle's RetryBudget. Ordinary operations
 * earn tokens, up to `tokensMax`, and each costly operation spends one.
 */
export interface RetryBudgetOptions {
  readonly tokensMax: number;
  /** The fraction of a token that one ordinary operation earns. */
  readonly earned: number;
}

export class RetryBudget {
  readonly #options: RetryBudgetOptions;
  #tokens: number;

  constructor(options: RetryBudgetOptions) {
    this.#options = options;
    this.#tokens = options.tokensMax;
  }

  earn(): void {
    const { tokensMax, earned } = this.#options;
    this.#tokens = Math.min(tokensMax, this.#tokens + earned);
  }

  /** Spends a token if one is available. */
  spend(): boolean {
    if (this.#tokens < 1) return false;
    this.#tokens--;
    return true;
  }
}
