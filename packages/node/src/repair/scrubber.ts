/**
 * Repeatedly scans the store at low priority and verifies the data on disk, within a byte and time budget per
 * tick. The store marks corrupt records, and anti-entropy/corruption-repair.ts repairs them.
 */

import type { IntegrityFinding, IntegrityStep } from '@mendlog/core';
import { formatVersion, type StoreIntegrity, toMendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf, UNFINISHED } from '@mendlog/transport/tasks';
import type { Log } from '../common/log.js';
import type { NodeSettings } from '../settings/node-settings.js';

type ScrubbedStore = Pick<StoreIntegrity, 'checkSteps' | 'damaged'>;

type ScrubOptions = NodeSettings['scrub'];

interface ScrubberOptions extends ScrubOptions {
  readonly runtime: Runtime;
  readonly store: ScrubbedStore;

  readonly log: Log;
}

export interface ScrubCounts {
  /** Completed scans. */
  readonly walks: number;
  readonly records: number;
  /** Findings by kind, counted once per scan. */
  readonly found: Readonly<Record<IntegrityFinding['kind'], number>>;
  /** Corrupt records that are awaiting repair. */
  readonly damaged: number;
}

const TICK_MS = 100;
/** The time budget of a tick, so that other work gets the thread. One step takes well under 1 ms. */
const TICK_WORK_MS = 5;

const ERROR_PAUSE_MS = 10_000;

export class Scrubber {
  readonly #runtime: Runtime;
  readonly #options: ScrubberOptions;
  readonly #ticks: Task;
  #steps: Iterator<IntegrityStep> | undefined;
  #beginsAtMs: number;
  #walkBeganAtMs = 0;
  #scrubbedAtMs: number | undefined;
  #walks = 0;
  #records = 0;
  readonly #found = { record: 0, entry: 0, index: 0 };

  constructor(options: ScrubberOptions) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#beginsAtMs = this.#runtime.now() + options.pauseMs;
    const intervalMs = options.bytesPerSecondMax > 0 ? TICK_MS : 0;
    this.#ticks = tasksOf(this.#runtime)
      .every('scrub', intervalMs, () => this.#tick())
      .unref();
  }

  get counts(): ScrubCounts {
    const damaged = recordsOf(this.#options.store.damaged());
    return { walks: this.#walks, records: this.#records, found: { ...this.#found }, damaged };
  }

  /** The wall-clock time at which the last complete scan of this process began. */
  get scrubbedAtMs(): number | undefined {
    return this.#scrubbedAtMs;
  }

  close(): void {
    this.#ticks.stop();
  }

  /** Only a complete scan counts as a success of the task. */
  #tick(): typeof UNFINISHED | undefined {
    const walks = this.#walks;
    try {
      if (this.#runtime.now() >= this.#beginsAtMs) this.#work();
    } catch (thrown) {
      this.#steps = undefined;
      this.#beginsAtMs = this.#runtime.now() + Math.max(this.#options.pauseMs, ERROR_PAUSE_MS);
      this.#options.log.warn('scrub failed', { error: toMendlogError(thrown).message });
      tasksOf(this.#runtime).report('scrub', thrown);
    }
    return this.#walks > walks ? undefined : UNFINISHED;
  }

  #work(): void {
    const { store, bytesPerSecondMax, pauseMs } = this.#options;
    const endsAtMs = this.#runtime.now() + TICK_WORK_MS;
    let bytes = (bytesPerSecondMax * TICK_MS) / 1000;
    if (this.#steps === undefined) this.#walkBeganAtMs = this.#runtime.wallMs();
    this.#steps ??= store.checkSteps();
    while (bytes > 0 && this.#runtime.now() < endsAtMs) {
      const step = this.#steps.next();
      if (step.done === true) {
        this.#steps = undefined;
        this.#walks++;
        this.#scrubbedAtMs = this.#walkBeganAtMs;
        this.#beginsAtMs = this.#runtime.now() + pauseMs;
        return;
      }
      bytes -= step.value.bytes;
      this.#records += step.value.records;
      for (const finding of step.value.findings) this.#note(finding);
    }
  }

  #note(finding: IntegrityFinding): void {
    const { log } = this.#options;
    this.#found[finding.kind]++;
    if (finding.kind === 'record') {
      const { partition, version } = finding;

      log.warn('scrub found a corrupt record', { partition, version: formatVersion(version) });
    } else if (finding.kind === 'entry') {
      log.warn('scrub found a corrupt log entry', { arrival: finding.arrival });
    } else log.warn('the index is corrupt and will be rebuilt at the next start', { what: finding.what });
  }
}

function recordsOf(damaged: ReturnType<ScrubbedStore['damaged']>): number {
  return damaged.reduce((sum, { versions }) => sum + versions.length, 0);
}
