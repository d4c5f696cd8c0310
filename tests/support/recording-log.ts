import type { Log } from '@mendlog/node';

/** A logger that keeps its `info` and `warn` messages. */
export function recordingLog(): { log: Log; infos: string[]; warnings: string[] } {
  const infos: string[] = [];
  const warnings: string[] = [];
  const log: Log = { debug() {}, info: (line) => infos.push(line), warn: (line) => warnings.push(line) };
  return { log, infos, warnings };
}
