/** A web service's log in pino's format. It is the same on every machine, and each request has three lines. */
import { seededValues } from './seeded-values.ts';

export const LINES_PER_REQUEST = 3;

const HOSTS = ['x2k9p', 'm4q7z', 'b8w3n'];
const AGENTS = [
  'Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 Chrome/141.0 Safari/537.36',
  'Mozilla/5.0 (iPhone; CPU iPhone OS 18_1 like Mac OS X) Mobile/15E148',
  'okhttp/4.12.0',
  'kube-probe/1.33',
];
const TIMEOUT = {
  type: 'Error',
  message: 'upstream ETIMEDOUT',
  stack: 'Error: upstream ETIMEDOUT\n    at charge (src/payments.js:41:11)',
};

export function* generatedLog(lines: number): Generator<string> {
  const { random, below, pick, hex } = seededValues();
  let time = 1_798_000_000_000;

  for (let i = 0; i < lines; i += LINES_PER_REQUEST) {
    const host = pick([0, 1, 2]) ?? 0;
    const hasFailed = random() < 0.02;
    const request = {
      pid: 18 + host,
      hostname: `api-7d9f8b6c5-${HOSTS[host]}`,
      reqId: [8, 4, 4, 4, 12].map(hex).join('-'),
    };
    const line = (level: number, fields: object, msg: string | undefined): string => {
      time += below(24);
      return JSON.stringify({ level, time, ...request, ...fields, msg });
    };
    const req = {
      method: pick(['GET', 'POST', 'PUT']),
      url: `/api/${pick(['orders', 'users', 'cart', 'items'])}/${below(90_000)}`,
      remoteAddress: `198.51.100.${below(255)}`,
      userAgent: pick(AGENTS),
    };
    yield line(30, { req }, 'incoming request');
    yield hasFailed
      ? line(50, { err: TIMEOUT }, 'payment failed')
      : line(30, { userId: below(20_000), rows: below(50) }, pick(['query done', 'cache hit', 'cache miss']));
    const res = { statusCode: hasFailed ? 502 : pick([200, 201, 304, 404]) };
    yield line(30, { res, responseTime: Number((random() ** 3 * 400).toFixed(3)) }, 'request completed');
  }
}
