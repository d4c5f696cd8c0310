/** Runs the healing history of a node: loads it, watches the replica, and saves and copies it in the background. */

import type { DiskTrouble, Store } from '@mendlog/core';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { z } from 'zod';
import type { Metrics } from '../../api/metrics/metrics.ts';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import { EntryShape } from '../../protocol/history-messages.ts';
import { DeliveryCounter } from '../../repair/history/delivery-counter.ts';
import { HealingRecorder } from '../../repair/history/healing-recorder.ts';
import { HistoryCopies } from '../../repair/history/history-copies.ts';
import { recordEquality } from '../../repair/history/record-equality.ts';
import { StateWatcher } from '../../repair/history/state-watcher.ts';
import type { Replica } from '../../replica/replica-lifecycle.ts';
import type { OpenSideFile, SideFilePort } from './side-files.ts';
import { UptimeFile } from './uptime-file.ts';

const WATCH_MS = 250;
const SAVE_MS = 1000;

const HistoryFile = z.object({ format: z.literal(1), entries: z.array(EntryShape) });
type Saved = z.infer<typeof HistoryFile>;

export interface HistoryContext extends CommonParts<'self' | 'runtime' | 'log'> {
  readonly store: Store;
  readonly metrics: Metrics;
}

export class NodeHealingHistory {
  /** The components to start the replica with, so that its healing is recorded. */
  readonly parts: {
    readonly recorder: HealingRecorder;
    readonly deliveries: DeliveryCounter;
  };
  readonly #file: SideFilePort<Saved> | undefined;
  readonly #openFile: OpenSideFile | undefined;
  #uptime: UptimeFile | undefined;
  #savedRevision: number;
  #tasks: Task[] = [];
  #copies: HistoryCopies | undefined;

  /** Loads the saved history. Without `openFile`, the history is not saved. */
  constructor(openFile: OpenSideFile | undefined, { runtime, self, store, metrics, log }: HistoryContext) {
    const onProblem = (problem: string): void => log.warn('the healing history is incomplete', { problem });
    this.#openFile = openFile;
    this.#file = openFile?.({ name: 'history.json', shape: HistoryFile, onProblem });
    const saved = this.#file?.load()?.entries ?? [];
    const loadProblem = this.#file?.problem;
    const recorder = new HealingRecorder({
      runtime,
      self,
      saved,
      problems: () => [...new Set([loadProblem, this.#file?.problem])].flatMap((problem) => problem ?? []),
      onEvent: (kind, records) => metrics.healed(kind, records),
    });
    const deliveries = new DeliveryCounter(self, store, recorder);
    this.parts = { recorder, deliveries };
    this.#savedRevision = loadProblem === undefined ? recorder.log.revision : -1;
  }

  watch(
    replica: Replica,
    disk: { readonly diskTrouble: DiskTrouble | undefined; readonly indexRepairs: number },
  ): void {
    const { runtime, self, peers, placement, log, recovery, antiEntropy, losses, hints } = replica;
    const { recorder, deliveries } = this.parts;
    recorder.useClocks(replica.clocks);
    this.#uptime = this.#openFile && new UptimeFile(this.#openFile, replica);
    if (peers.view.standing === 'member') this.#uptime?.recordDowntime(recorder);
    void this.#save();
    const states = new StateWatcher({
      recovery,
      antiEntropy,
      losses,
      peers,
      hints,
      disk,
      recorder,
      deliveries,
    });
    const copies = new HistoryCopies(peers, recorder);
    const guarded = (task: string, step: () => void) => (): void => {
      try {
        step();
      } catch (error) {
        reportUnlessCoded(runtime, task, error);
        log.debug('the healing history cannot read the store now', { error });
      }
    };
    deliveries.isMovingIn = (partition) =>
      peers.view.current.move !== undefined && !placement.oldReplicas(partition).includes(self);
    recorder.observeStates = guarded('history-states', () => states.observe());
    recorder.observeStates();
    peers.fitness.onChange(() => recorder.observeStates());
    const settle = guarded('history-equality', () => {
      recorder.log.evict(recorder.nowMs);
      recordEquality(recorder, replica);
    });
    this.#copies = copies;
    this.#tasks = [
      tasksOf(runtime).every('history-states', WATCH_MS, recorder.observeStates),
      tasksOf(runtime).every('history-equality', SAVE_MS, settle),
      tasksOf(runtime).every('history-save', SAVE_MS, () => this.#save()),
      tasksOf(runtime).every('history-copies', SAVE_MS, () => copies.send()),
    ];
  }

  /**
   * Stops observing the replica, and sends the peers a last copy of the history. Call while the peers are still
   * connected, or they would be recorded as down.
   */
  async stopWatching(): Promise<void> {
    const { recorder } = this.parts;
    recorder.observeStates();
    recorder.observeStates = () => {};
    for (const task of this.#tasks) task.stop();
    await this.#copies?.send();
  }

  async close(): Promise<void> {
    const content = this.#content();
    const isChanged =
      this.parts.recorder.log.revision !== this.#savedRevision ||
      content.entries.some(({ isOngoing }) => isOngoing);
    await Promise.all([this.#file?.close(isChanged ? content : undefined), this.#uptime?.close()]);
  }

  async #save(): Promise<void> {
    const { revision } = this.parts.recorder.log;
    if (revision !== this.#savedRevision && (await this.#file?.save(this.#content())))
      this.#savedRevision = revision;
    // Save the uptime file after the history, because this overwrites the time at which the last downtime began.
    await this.#uptime?.saveIfDue();
  }

  #content(): Saved {
    const { log, nowMs } = this.parts.recorder;
    return { format: 1, entries: log.entries(nowMs) };
  }
}
