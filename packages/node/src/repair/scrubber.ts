/**
 * Repeatedly scans the store at low priority and verifies the data on disk, within a byte and time budget per
 * tick. The store marks corrupt records, and anti-entropy/corruption-repair.ts repairs them. A scan and the pause
 * after it both continue across restarts.
 */

import type { CheckScope, IntegrityFinding, IntegrityStep } from '@mendlog/core';
import { formatVersion, type Store, toMendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf, UNFINISHED } from '@mendlog/transport/tasks';
import type { CommonParts } from '../peers/common-parts.ts';
import type { NodeSettings } from '../settings/node-settings.ts';

type ScrubOptions = NodeSettings['scrub'];

interface ScrubberOptions extends ScrubOptions, CommonParts<'runtime' | 'log'> {
  readonly clocks: { commonMs(): number };
  readonly store: Pick<Store['integrity'], 'checkSteps' | 'checkSuspects' | 'isIndexCorrupt'>;
}

export interface ScrubCounts {
  /** Completed scans. */
  readonly walks: number;
  readonly records: number;
  /** Findings by kind, counted once per scan. */
  readonly found: Readonly<Record<IntegrityFinding['kind'], number>>;
}

/** The scrubber's progress, which is saved so that it continues after a restart. */
export interface ScrubPosition {
  /** When the current scan began, or else the current pause. */
  readonly sinceMs: number;
  /** Where to continue the scan. Set only during a scan, and only if the engine can continue one. */
  readonly cursor?: string | undefined;
}

const TICK_MS = 100;
/** The interval during the pause between two scans. */
const RESTING_TICK_MS = 10_000;
/** The time budget of a tick, so that other work gets the thread. */
const TICK_WORK_MS = 5;
const ERROR_PAUSE_MS = 10_000;

export class Scrubber {
  readonly #runtime: Runtime;
  readonly #options: ScrubberOptions;
  #ticks: Task | undefined;
  #tickMs: number | undefined;
  #steps: Iterator<IntegrityStep> | undefined;
  #position: ScrubPosition;
  #beginsAtMs: number;
  /** The bytes that the current tick may still read. Negative after a step that exceeded the budget. */
  #bytesLeft = 0;
  #scrubbedAtMs: number | undefined;
  #hasIndexFinding = false;
  #walks = 0;
  #records = 0;
  readonly #found = { record: 0, entry: 0, index: 0 };

  constructor(options: ScrubberOptions) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#position = { sinceMs: options.clocks.commonMs() };
    this.#beginsAtMs = this.#runtime.now() + options.pauseMs;
    this.#schedule();
  }

  get counts(): ScrubCounts {
    return { walks: this.#walks, records: this.#records, found: { ...this.#found } };
  }

  /** The start time of the last scan that this process has completed. */
  get scrubbedAtMs(): number | undefined {
    return this.#scrubbedAtMs;
  }

  get isIndexCorrupt(): boolean {
    return this.#options.store.isIndexCorrupt() ?? this.#hasIndexFinding;
  }

  get position(): ScrubPosition {
    return this.#position;
  }

  /** Continues where an earlier process of the same store has stopped. Call before the first tick. */
  resume({ sinceMs, cursor }: ScrubPosition): void {
    const { clocks, pauseMs } = this.#options;
    const nowMs = clocks.commonMs();
    if (sinceMs > nowMs) return;
    this.#position = { sinceMs, cursor };
    this.#beginsAtMs = this.#runtime.now() + (cursor === undefined ? pauseMs - (nowMs - sinceMs) : 0);
    this.#schedule();
  }

  /** Checks the store step by step, and counts and logs the findings. A check of the whole store counts as a scrub. */
  *check(scope: CheckScope, beganAtMs = this.#options.clocks.commonMs()): Generator<IntegrityStep> {
    const steps = this.#options.store.checkSteps(scope);
    const indexFindings = this.#found.index;
    yield* this.#noted({ [Symbol.iterator]: () => steps });
    // A corrupt index ends a check early.
    if (scope.includes !== undefined || this.#found.index > indexFindings) return;
    this.#hasIndexFinding = false;
    this.#scrubbedAtMs = beganAtMs;
  }

  /** The steps that check the rest of the files in which corruption was found. */
  checkSuspects(): Iterable<IntegrityStep> {
    return this.#noted(this.#options.store.checkSuspects());
  }

  close(): void {
    this.#ticks?.stop();
  }

  /** Sets the interval of the ticks, which is long while the next scan is far away. */
  #schedule(): void {
    const tickMs = this.#beginsAtMs - this.#runtime.now() > RESTING_TICK_MS ? RESTING_TICK_MS : TICK_MS;
    if (tickMs === this.#tickMs) return;
    this.#tickMs = tickMs;
    this.#ticks?.stop();
    this.#ticks = tasksOf(this.#runtime)
      .every('scrub', this.#options.bytesPerSecondMax > 0 ? tickMs : 0, () => this.#tick())
      .unref();
  }

  /** Scans for one interval. Only a complete scan counts as a success of the task. */
  #tick(): typeof UNFINISHED | undefined {
    const walks = this.#walks;
    try {
      if (this.#runtime.now() >= this.#beginsAtMs && this.#options.store.isIndexCorrupt() !== true)
        this.#work();
    } catch (thrown) {
      this.#steps = undefined;
      this.#beginsAtMs = this.#runtime.now() + Math.max(this.#options.pauseMs, ERROR_PAUSE_MS);
      this.#options.log.warn('scrub failed', { error: toMendlogError(thrown).message });
      tasksOf(this.#runtime).report('scrub', thrown);
    }
    this.#schedule();
    return this.#walks > walks ? undefined : UNFINISHED;
  }

  #work(): void {
    const { clocks, bytesPerSecondMax, pauseMs } = this.#options;
    const endsAtMs = this.#runtime.now() + TICK_WORK_MS;
    this.#bytesLeft = Math.min(0, this.#bytesLeft) + (bytesPerSecondMax * TICK_MS) / 1000;
    if (this.#steps === undefined && this.#position.cursor === undefined)
      this.#position = { sinceMs: clocks.commonMs() };
    const { sinceMs, cursor } = this.#position;
    this.#steps ??= this.check({ after: cursor }, sinceMs);
    while (this.#bytesLeft > 0 && this.#runtime.now() < endsAtMs) {
      const step = this.#steps.next();
      if (step.done === true) {
        this.#steps = undefined;
        this.#walks++;
        this.#position = { sinceMs: clocks.commonMs() };
        this.#beginsAtMs = this.#runtime.now() + pauseMs;
        return;
      }
      this.#position = { sinceMs, cursor: step.value.cursor };
      this.#bytesLeft -= step.value.bytes;
      this.#records += step.value.records;
    }
  }

  *#noted(steps: Iterable<IntegrityStep>): Generator<IntegrityStep> {
    for (const step of steps) {
      this.#note(step.findings);
      yield step;
    }
  }

  /** Logs one line for the corrupt records of a step. */
  #note(findings: readonly IntegrityFinding[]): void {
    const { log } = this.#options;
    for (const finding of findings) {
      this.#found[finding.kind]++;
      this.#hasIndexFinding ||= finding.kind === 'index';
      if (finding.kind === 'entry') log.warn('scrub found a corrupt log entry', { arrival: finding.arrival });
      if (finding.kind === 'index')
        log.warn('the index is corrupt and will be rebuilt', { what: finding.what });
    }
    const corrupt = findings.filter((finding) => finding.kind === 'record');
    if (corrupt[0] === undefined) return;
    const { partition, version } = corrupt[0];
    log.warn('scrub found a corrupt record', {
      partition,
      version: formatVersion(version),
      records: corrupt.length,
    });
  }
}
