/** Logs rejected events, because most senders ignore the body of a successful response. */

import type { Runtime } from '@mendlog/transport/runtime';
import type { Exchange, Intake } from '../../api/http/log-body.ts';
import type { Log } from '../../common/log.ts';
import { ThrottledLog } from '../../common/throttled-log.ts';
import type { IngestReport } from './store-events.ts';

class RejectionLog {
  readonly #log: ThrottledLog;
  #total = 0;

  constructor(clock: Pick<Runtime, 'now'>, log: Log) {
    this.#log = new ThrottledLog(clock, log);
  }

  /**
   * Logs a request's rejected events and its warnings, each at most once per throttling interval. The logged `total`
   * counts all rejected events since startup.
   */
  note(
    { rejected, errors, warnings }: Omit<IngestReport, 'records'>,
    fields: Readonly<Record<string, unknown>>,
  ): void {
    this.#total += rejected;
    if (rejected > 0)
      this.#log.warn('rejected log events', { ...fields, rejected, total: this.#total, reason: errors?.[0] });
    if (warnings !== undefined) this.#log.warn('invalid log events', { ...fields, reason: warnings[0] });
  }
}

const logs = new WeakMap<Intake, RejectionLog>();

/** Returns the log of the server that has received the request. */
export function rejectionLogOf({ intake, context }: Exchange): RejectionLog {
  return logs.getOrInsertComputed(intake, () => new RejectionLog(context.clock, context.log));
}
