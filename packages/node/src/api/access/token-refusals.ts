/**
 * Counts and logs the tokens that a process refuses, because most log shippers silently drop their data after a 401.
 */
import type { TokenEntry } from '@mendlog/core/cluster';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.ts';
import { ThrottledLog } from '../../common/throttled-log.ts';

export class TokenRefusals {
  readonly #log: ThrottledLog;
  readonly counts = { unknown: 0, expired: 0, revoked: 0 };

  constructor(clock: Pick<Runtime, 'now'>, log: Log) {
    this.#log = new ThrottledLog(clock, log);
  }

  note(
    reason: 'unknown' | 'expired' | 'revoked',
    address: string | undefined,
    token?: Pick<TokenEntry, 'id' | 'name'>,
  ): void {
    const total = ++this.counts[reason];
    this.#log.warn(`refused a token that is ${reason}`, {
      address,
      tokenId: token?.id,
      tokenName: token?.name,
      total,
    });
  }
}
