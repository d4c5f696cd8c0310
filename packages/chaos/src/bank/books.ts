/** The records of the bank that bank.slow.test.ts runs: a key for each account, and a ledger of appended transfers. */

export const BANK = 'bank@serial';
export const ACCOUNTS = ['ada', 'ben', 'cy', 'dee', 'eve'] as const;
/** The balance of an account that has no record yet. */
export const OPENING_BALANCE = 100;

export interface Transfer {
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** A teller reports each transfer when it is acknowledged, with the version of its ledger entry. */
export interface Receipt {
  readonly transfer: Transfer;
  readonly version: string;
}
