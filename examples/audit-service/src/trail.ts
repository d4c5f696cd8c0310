/** The audit trail, and a consumer that keeps each actor's last event. */
import { type Client, logsql } from 'mendlog';
import type { Logger } from 'pino';
import { z } from 'zod';

export const AuditEvent = z.object({
  actor: z.string(),
  action: z.string().min(1).max(100),
  target: z.string().min(1).max(1000),
  outcome: z.enum(['allowed', 'denied']).default('allowed'),
});
type AuditEvent = z.infer<typeof AuditEvent>;

export type Trail = ReturnType<typeof openTrail>;

export function openTrail(client: Client, logger: Logger) {
  const events = client.partition('audit', { schema: AuditEvent });
  const lastEvents = client.partition('audit-last', { schema: AuditEvent });
  return {
    /** Actors choose their own keys, so each gets a separate range of them. */
    record: (event: AuditEvent, key: string) =>
      events.append(event, { idempotencyKey: `${event.actor}:${key}` }),

    search: (actor: string, text: string, cursor?: string) =>
      client.query('audit', logsql`actor:=${actor} target:${text}`, { cursor }),

    lastOf: async (actor: string) => (await lastEvents.get(actor))?.value,

    /** Every replica calls this, and one at a time is active. A crash repeats events, which the put tolerates. */
    consume: (signal: AbortSignal) =>
      events.consumeEach(
        'last-event',
        async (event) => {
          if (!event.deleted) await lastEvents.put(event.value.actor, event.value);
        },
        {
          signal,
          onError: (err) => logger.warn({ err }, 'the consumer will retry'),
          onUnreadable: (err) => logger.error({ err }, 'skipped a record that is no audit event'),
        },
      ),
  };
}
