/** The input of the log suites: the user's file, or a generated one. */
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { FILE, type Flag, optional } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { formatCell } from '../harness/table.ts';
import { generatedLog } from './generated-log.ts';

const LINES_PER_WRITE = 10_000;

export const LOG_FILE: Flag<string | undefined> = optional(
  FILE,
  'a log to use instead of the generated pino log',
);

/** Resolves to the given path if there is one, and otherwise to that of a generated log of so many lines. */
export async function logFile(
  run: Run,
  given: string | undefined,
  lines: number,
  generate: (lines: number) => Iterable<string> = generatedLog,
): Promise<string> {
  if (given !== undefined) return given;
  run.progress(`Generating ${formatCell(lines)} log lines ...`);
  const path = join(run.folder(), 'app.log');
  const pending: string[] = [];
  for (const line of generate(lines))
    if (pending.push(`${line}\n`) === LINES_PER_WRITE) await appendFile(path, pending.splice(0).join(''));
  await appendFile(path, pending.join(''));
  return path;
}
