/** The log of a run. It is off by default: a failing seed is run again with the trace on. */
import type { Scheduler } from './scheduler.ts';

export interface TraceLine {
  readonly atMs: number;
  readonly source: string;
  readonly text: string;
}

const LINES_MAX = 200_000;

export class Trace {
  readonly isOn: boolean;
  readonly lines: TraceLine[] = [];
  readonly #scheduler: Scheduler;

  constructor(isOn: boolean, scheduler: Scheduler) {
    this.isOn = isOn;
    this.#scheduler = scheduler;
  }

  /** Adds a line if tracing is on. Check `isOn` first if the text is expensive to build. */
  note(source: string, text: string): void {
    if (!this.isOn) return;
    this.lines.push({ atMs: this.#scheduler.nowMs, source, text });
    if (this.lines.length > LINES_MAX) this.lines.splice(0, LINES_MAX / 2);
  }
}

export function formatTraceLine({ atMs, source, text }: TraceLine): string {
  return `${atMs.toFixed(3).padStart(10)} ms  ${source.padEnd(8)} ${text}`;
}
