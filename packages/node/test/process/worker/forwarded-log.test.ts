import { MendlogError } from '@mendlog/core';
import { expect, test } from 'vitest';
import { neverThrowing } from '../../../src/common/log.ts';
import {
  forwardedLog,
  LINES_IN_FLIGHT_MAX,
  type LogLine,
} from '../../../src/process/worker/forwarded-log.ts';

test('worker log: lines beyond the limit are dropped and counted, and errors keep their code', async () => {
  const lines: LogLine[] = [];
  const log = forwardedLog(async (line) => void lines.push(structuredClone(line)));
  log.warn('failed', { error: new MendlogError('DISK_FULL', 'no space') });
  for (let i = 0; i < LINES_IN_FLIGHT_MAX + 6; i++) log.info('busy');
  expect(lines).toHaveLength(LINES_IN_FLIGHT_MAX);
  expect(lines[0]?.fields).toMatchObject({ error: { code: 'DISK_FULL', message: 'no space' } });
  await expect.poll(() => lines.at(-1)).toMatchObject({ level: 'warn', fields: { dropped: 7 } });
  expect(log.droppedLines()).toEqual({ audit: 0, other: 7 });
  log.debug('again');
  expect(lines.at(-1)?.message).toBe('again');
});

test('worker log: audit lines have a higher limit, and a logger that throws counts as dropping', () => {
  const forwarded = forwardedLog(() => new Promise(() => {}));
  const log = neverThrowing({ ...forwarded, warn: () => expect.unreachable() });
  for (let i = 0; i < LINES_IN_FLIGHT_MAX + 1; i++) log.info('busy');
  for (let i = 0; i < LINES_IN_FLIGHT_MAX + 3; i++) log.info('audit');
  log.warn('thrown');
  expect(log.droppedLines()).toEqual({ audit: 3, other: 2 });
});
