/** Logs rejected events, because most senders ignore the body of a successful response. */

import type { Exchange, Intake } from '../../api/http/log-body.ts';
import { ThrottledLog } from '../../common/throttled-log.ts';
import type { IngestReport } from './store-events.ts';

/** Each server's log, and the count of all events that it has rejected since startup. */
const servers = new WeakMap<Intake, { readonly log: ThrottledLog; total: number }>();

/** Logs a request's rejected events and its warnings, each at most once per throttling interval. */
export function logRejected(
  { intake, context }: Exchange,
  route: string,
  { rejected, errors, warnings }: Omit<IngestReport, 'records'>,
): void {
  const create = () => ({ log: new ThrottledLog(context.clock, context.log), total: 0 });
  const server = servers.getOrInsertComputed(intake, create);
  const fields = { route, address: context.address };
  server.total += rejected;
  if (rejected > 0)
    server.log.warn('rejected log events', { ...fields, rejected, total: server.total, reason: errors?.[0] });
  if (warnings !== undefined) server.log.warn('invalid log events', { ...fields, reason: warnings[0] });
}
