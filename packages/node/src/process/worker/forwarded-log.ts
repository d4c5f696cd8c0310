/** The log of a node in a worker thread, which sends its lines to the application's logger. */
import { MendlogError } from '@mendlog/core';
import { type CountingLog, kindOfLine, type LineCounts, type Log } from '../../common/log.ts';

/**
 * The most log lines that may wait for the application's thread. While it is blocked, further lines are counted and
 * dropped. Audit lines have twice this limit.
 */
export const LINES_IN_FLIGHT_MAX = 1000;

export interface LogLine {
  readonly level: keyof Log;
  readonly message: string;
  readonly fields: Parameters<Log['info']>[1];
}

export function forwardedLog(send: (line: LogLine) => Promise<void>): CountingLog {
  let inFlight = 0;
  let dropped = 0;
  const totals: LineCounts = { audit: 0, other: 0 };
  const onSettled = () => {
    inFlight--;
    if (dropped === 0) return;
    const fields = { dropped };
    dropped = 0;
    forward({ level: 'warn', message: 'log lines were dropped while the application was busy', fields });
  };
  const forward = (line: LogLine) => {
    inFlight++;
    // A line is lost if it cannot be cloned, or if the application's logger throws.
    send(line).then(onSettled, () => {
      totals[kindOfLine(line.message)]++;
      onSettled();
    });
  };
  const at =
    (level: keyof Log): Log['info'] =>
    (message, fields) => {
      const kind = kindOfLine(message);
      if (inFlight < (kind === 'audit' ? 2 : 1) * LINES_IN_FLIGHT_MAX)
        return forward({ level, message, fields: fields && cloneable(fields) });
      dropped++;
      totals[kind]++;
    };
  return { debug: at('debug'), info: at('info'), warn: at('warn'), droppedLines: () => totals };
}

/** Converts each MendlogError among the fields to JSON, because a structured clone would drop its code. */
function cloneable(fields: object): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [
      name,
      value instanceof MendlogError ? value.toJSON() : value,
    ]),
  );
}
