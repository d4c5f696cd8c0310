// Application loggers receive the fields of each line, whatever their argument order.
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { logOf } from '../../src/common/log.ts';

test('log: an unmodified pino logger receives the fields and the message', () => {
  const lines: string[] = [];
  const log = logOf(pino({ base: null, timestamp: false }, { write: (line: string) => lines.push(line) }));
  log.info('node listens', { node: 'n1' });
  log.warn('alone');
  expect(lines.map((line) => JSON.parse(line))).toEqual([
    { level: 30, node: 'n1', msg: 'node listens' },
    { level: 40, msg: 'alone' },
  ]);
});

test('log: a logger that takes the message first is called as before', () => {
  const calls: unknown[] = [];
  const own = {
    debug() {},
    info: (...given: unknown[]) => calls.push(given),
    warn() {},
  };
  expect(logOf(own)).toBe(own);
  logOf(own).info('node listens', { node: 'n1' });
  expect(calls).toEqual([['node listens', { node: 'n1' }]]);
});

test('log: pino receives an error with its message and its code', () => {
  const lines: string[] = [];
  const log = logOf(pino({}, { write: (line: string) => lines.push(line) }));
  log.warn('failed', { error: Object.assign(new Error('no space'), { code: 'ENOSPC' }) });
  expect(JSON.parse(lines.join()).error).toEqual({ message: 'no space', code: 'ENOSPC' });
});
