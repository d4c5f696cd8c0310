/** Messages of a shipper. It runs for months, so a lasting condition must not flood its own log. */
import { safeText } from '../terminal/terminal-text.js';

const REPEAT_MS = 3_600_000;
const SUBJECTS_MAX = 10_000;
const reported = new Set<string>();
let clearedMs = 0;

export function warn(message: string): void {
  process.stderr.write(`${safeText(message)}\n`);
}

/** Prints a warning, but only once an hour for each subject. */
export function warnRarely(message: string, subject: string = message): void {
  if (performance.now() - clearedMs >= REPEAT_MS) {
    reported.clear();
    clearedMs = performance.now();
  }
  if (reported.has(subject) || reported.size >= SUBJECTS_MAX) return;
  reported.add(subject);
  warn(message);
}
