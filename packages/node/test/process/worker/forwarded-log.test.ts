import { MendlogError } from '@mendlog/core';
import { expect, test } from 'vitest';
import {
  forwardedLog,
  LINES_IN_FLIGHT_MAX,
  type LogLine,
} from '../../../src/process/worker/forwarded-log.js';

test('worker log: lines beyond the limit are dropped and counted, and errors keep their code', async () => {
  const lines: LogLine[] = [];
  const log = forwardedLog(async (line) => void lines.push(structuredClone(line)));
  log.warn('failed', { error: new MendlogError('DISK_FULL', 'no space') });
  for (let i = 0; i < LINES_IN_FLIGHT_MAX + 6; i++) log.info('busy');
  expect(lines).toHaveLength(LINES_IN_FLIGHT_MAX);
  expect(lines[0]?.fields).toMatchObject({ error: { code: 'DISK_FULL', message: 'no space' } });
  await expect.poll(() => lines.at(-1)).toMatchObject({ level: 'warn', fields: { dropped: 7 } });
  log.debug('again');
  expect(lines.at(-1)?.message).toBe('again');
});
