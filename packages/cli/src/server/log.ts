/** The log of a process: JSON lines on standard error, by pino. */
import { hostname } from 'node:os';
import { inspect } from 'node:util';
import { MendlogError } from '@mendlog/core';
import type { Log } from '@mendlog/node';
import { levels, pino } from 'pino';
import { Interrupted } from '../common/signals.ts';
import type { LineCounts } from './line-buffer.ts';
import { StandardStream } from './standard-stream.ts';

const LEVELS: readonly string[] = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'];

/** Pino puts the message last. */
const AUDIT_LINE_END = ',"msg":"audit"}\n';

/**
 * Returns the log of a server. From then on, no output of the process blocks or ends it. Throws BAD_CONFIG if
 * MENDLOG_LOG_LEVEL is invalid.
 */
export function processLog(name: string, stopping: AbortSignal): Log {
  const level = process.env.MENDLOG_LOG_LEVEL ?? 'info';
  if (!LEVELS.includes(level)) {
    throw new MendlogError(
      'BAD_CONFIG',
      `MENDLOG_LOG_LEVEL is ${JSON.stringify(level)}: expected one of ${LEVELS.join(', ')}`,
    );
  }
  const noticeOf = ({ audit, other }: LineCounts): string => {
    const origin = {
      level: levels.values.warn,
      time: Date.now(),
      pid: process.pid,
      hostname: hostname(),
      name,
    };
    const counts = { dropped: audit + other, droppedAudit: audit };
    return `${JSON.stringify({ ...origin, ...counts, msg: 'log lines were dropped' })}\n`;
  };
  new StandardStream(process.stdout, noticeOf);
  const stderr = new StandardStream(process.stderr, noticeOf);
  // Node.js would print the error itself, which blocks on a stopped terminal and is lost on a full pipe.
  process.on('uncaughtException', (error) => {
    stderr.write('other', `${inspect(error)}\n`);
    process.exit(1);
  });
  const log = pino(
    { name, level },
    { write: (line) => stderr.write(line.endsWith(AUDIT_LINE_END) ? 'audit' : 'other', line) },
  );
  stopping.addEventListener('abort', () => {
    if (stopping.reason instanceof Interrupted && stopping.reason.signal === 'SIGHUP')
      log.warn('stopping on SIGHUP, which reloads nothing; to rotate the log, copy and truncate it');
  });
  return Object.assign(log, { droppedLines: () => stderr.dropped });
}
