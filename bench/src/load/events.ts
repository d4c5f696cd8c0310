/** JSON events of about 200 bytes, as a web service logs them. */
import { randomInt, randomUUID } from 'node:crypto';

export function requestEvent(): Record<string, unknown> {
  const [user, url] = [`user-${randomInt(5000)}`, `/api/orders/${randomInt(90_000)}`];
  return {
    time: Date.now(),
    level: 30,
    user,
    reqId: randomUUID(),
    url,
    msg: 'request completed',
    ms: randomInt(300),
  };
}
