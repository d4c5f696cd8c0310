/** Messages of a shipper. It runs for months, so a lasting condition must not flood its own log. */
import { warn } from '../terminal/standard-error.ts';

const REPEAT_MS = 3_600_000;
const SUBJECTS_MAX = 10_000;
const reported = new Set<string>();
let clearedMs = 0;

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
