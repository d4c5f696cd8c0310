import { packItems } from '@mendlog/core';
import { planQuery, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { frameOf } from '@mendlog/test-support/matchers';
import { expect, test } from 'vitest';
import { sampleOf } from '../src/alert/sample.ts';

const LENGTH_MAX = 350;
const LONG = 'Mozilla/5.0 <X11> '.repeat(40);
const FRAMES = '\n    at pay (/srv/shop/node_modules/gateway/index.js:4:2)'.repeat(20);
const req = { method: 'POST', url: '/checkout', headers: { 'user-agent': LONG, cookie: LONG } };
const pino = (err: unknown, msg = 'payment failed') => JSON.stringify({ level: 50, req, err, msg });

function sampleOfLine(line: string): string {
  const { rows } = loadMatcher()
    .compilePlan(planQuery('*'))
    .rows(packItems('p', [frameOf(line)]), readingOf());
  return sampleOf(rows[0] ?? {}, LENGTH_MAX);
}

test.for<[string, string]>([
  ['pino-http', pino({ type: 'Error', message: 'ETIMEDOUT', stack: `Error${FRAMES}` })],
  ['an error with many parts', pino({ stack: FRAMES, config: req, request: req, message: 'ETIMEDOUT' })],
  ['a long message', pino({ message: 'ETIMEDOUT' }, `payment failed ${LONG}`)],
  [
    'Docker',
    JSON.stringify({ log: `${pino('ETIMEDOUT')}\n`, stream: 'stdout', time: '2026-01-31T12:00:00Z' }),
  ],
  ['logfmt', `level=error agent="${LONG}" msg="payment failed" error="dial: ETIMEDOUT"`],
  ['Serilog', JSON.stringify({ Agent: LONG, '@m': 'payment failed', '@x': `ETIMEDOUT${FRAMES}` })],
  ['structlog', JSON.stringify({ req, exception: `Traceback${FRAMES}\nETIMEDOUT`, event: 'payment failed' })],
  [
    'zap',
    `2026-01-31T12:00:00Z\tERROR\tpayment failed\t${JSON.stringify({ req, error: 'ETIMEDOUT', again: req })}`,
  ],
  ['a Python trace', `2026-01-31 12:00:00 ERROR payment failed\nTraceback${FRAMES}\nOSError: ETIMEDOUT`],
  ['a Java trace', `2026-01-31 12:00:00 ERROR payment failed\njava.io.IOException: ETIMEDOUT${FRAMES}`],
])('alert sample: a long line shows its message and its error (%s)', ([, line]) => {
  const sample = sampleOfLine(line);
  expect(sample).toMatch(/payment failed.*ETIMEDOUT/);
  expect(sample.length).toBeLessThanOrEqual(LENGTH_MAX);
});

test('alert sample: a short line is shown as it is, and a long one with the fields that fit', () => {
  expect(sampleOfLine('{"level":50,"msg":"failed"}')).toBe('{"level":50,"msg":"failed"}');
  expect(sampleOfLine(JSON.stringify({ req, res: { statusCode: 502 }, msg: 'done' }))).toMatch(
    /^done status=502 method=POST path=\/checkout /,
  );
});
