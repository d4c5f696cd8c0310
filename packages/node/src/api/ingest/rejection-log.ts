/** Logs rejected events, because most senders ignore the body of a successful response. */
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import type { IngestReport } from './store-events.js';

const INTERVAL_MS = 10_000;

export class RejectionLog {
  readonly #clock: Pick<Runtime, 'now'>;
  readonly #log: Log;
  #total = 0;
  readonly #nextMs = new Map<string, number>();

  constructor(clock: Pick<Runtime, 'now'>, log: Log) {
    this.#clock = clock;
    this.#log = log;
  }

  /** Writes at most one line of each kind per interval. Its `total` counts all rejected events since startup. */
  note(
    { rejected, errors, warnings }: Omit<IngestReport, 'records'>,
    fields: Readonly<Record<string, unknown>>,
  ): void {
    this.#total += rejected;
    if (rejected > 0)
      this.#warn('rejected log events', { ...fields, rejected, total: this.#total, reason: errors?.[0] });
    if (warnings !== undefined) this.#warn('invalid log events', { ...fields, reason: warnings[0] });
  }

  #warn(message: string, fields: Readonly<Record<string, unknown>>): void {
    if (this.#clock.now() < (this.#nextMs.get(message) ?? 0)) return;
    this.#nextMs.set(message, this.#clock.now() + INTERVAL_MS);
    this.#log.warn(message, fields);
  }
}
