/** Records healing events in the history and the metrics. It only updates memory, so it delays no write. */
import { type HintBatch, VERSION_BYTES } from '@mendlog/core';
import {
  type EntryKind,
  type HistoryEntry,
  HistoryLog,
  type Observation,
  type PartitionCount,
  totalOf,
  UNACKNOWLEDGED,
} from '@mendlog/core/repair';
import type { Clocks } from '../../peers/clock-skew.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { HeldHistory } from '../../protocol/history-messages.ts';

interface RecorderOptions extends CommonParts<'self' | 'runtime'> {
  readonly saved: readonly HistoryEntry[];
  readonly problems: () => readonly string[];
  readonly onEvent: (kind: EntryKind, records: number) => void;
}

export class HealingRecorder {
  readonly log: HistoryLog;
  /** Brings the recorded states, such as outages, up to date. Set once the StateWatcher exists, which starts later. */
  observeStates: () => void = () => {};
  readonly #options: RecorderOptions;
  #clocks: Clocks | undefined;

  constructor(options: RecorderOptions) {
    this.#options = options;
    this.log = new HistoryLog(options.self, options.runtime.randomUUID().slice(-12), options.saved);
  }

  /** The current time for history entries: the wall clock, corrected to agree with the cluster (Clocks.commonMs). */
  get nowMs(): number {
    return this.#clocks?.commonMs() ?? this.#options.runtime.wallMs();
  }

  /**
   * Switches from the wall clock to the cluster's corrected time. Call once `Clocks` exists, which is created later.
   */
  useClocks(clocks: Clocks): void {
    const correct = (byMs = 0): void => {
      if (byMs !== 0) this.log.shift(byMs);
    };
    correct(clocks.correctionMs);
    clocks.onFirstCorrection(correct);
    this.#clocks = clocks;
  }

  /** Returns a function that tells how long ago this call was, whatever happens to the clock. */
  stopwatch(): () => number {
    const { runtime } = this.#options;
    const startMs = runtime.now();
    return () => Math.floor(runtime.now() - startMs);
  }

  downtime(reason: string, startMs: number, endMs: number): void {
    if (this.log.downtime(reason, startMs, endMs)) this.#options.onEvent('node-down', 0);
  }

  held(): Omit<HeldHistory, 'losses'> {
    this.observeStates();
    return { entries: this.log.entries(this.nowMs), problems: this.#options.problems() };
  }

  event(seen: Observation, atMs = this.nowMs): void {
    this.log.event(seen, atMs);
    this.#options.onEvent(seen.kind, totalOf(seen.counts ?? []));
  }

  state(holds: boolean, seen: Observation): void {
    if (!holds) this.log.ends(seen, this.nowMs);
    else if (this.log.holds(seen, this.nowMs)) this.#options.onEvent(seen.kind, totalOf(seen.counts ?? []));
  }

  /** `isMissed` means that the target is known to lack the records. */
  hintStored(hint: HintBatch, isMissed: boolean): void {
    const reason = isMissed ? undefined : UNACKNOWLEDGED;
    this.event({ kind: 'hints-stored', node: hint.target, reason, counts: hintCounts(hint) });
  }

  /** Records that a hint's records were dropped. If only some were, `rest` is the hint with the others. */
  hintDropped(hint: HintBatch, reason: string, rest?: HintBatch): void {
    this.event({ kind: 'hints-dropped', node: hint.target, reason, counts: hintCounts(hint, rest) });
  }

  differenceFound(partitionId: string, peerIds: readonly string[]): void {
    for (const node of peerIds)
      this.event({ kind: 'difference-found', node, counts: [{ partitionId, records: 0, bytes: 0 }] });
  }
}

/** Counts a hint's records by partition. A hint only lists versions, so its bytes are those of the list. */
function hintCounts(hint: HintBatch, except?: HintBatch): PartitionCount[] {
  const sizes = new Map<string, number>();
  for (const { partition, versions } of hint.groups)
    sizes.set(partition, (sizes.get(partition) ?? 0) + versions.length);
  for (const { partition, versions } of except?.groups ?? [])
    sizes.set(partition, (sizes.get(partition) ?? 0) - versions.length);
  return [...sizes].flatMap(([partitionId, bytes]) =>
    bytes > 0 ? { partitionId, records: Math.floor(bytes / VERSION_BYTES), bytes } : [],
  );
}
