/** Records what clients call and what they get back, in one history for each kind of partition. */
import { formatVersion, parseRecordId, toMendlogError, type Version } from '@mendlog/core';
import { ScanJudge } from '../checkers/scan-judge.ts';
import { type CalledKind, isExpected, outcomeOf } from '../history/error-outcome.ts';
import { HistoryCollector } from '../history/history.ts';
import type { Operation, Outcome } from '../history/history-line.ts';
import { kindOfPartition, type PartitionKind } from '../scenario.ts';
import type { World } from '../world/world.ts';

export interface Call extends Pick<Operation, 'client' | 'op' | 'partition' | 'key' | 'value'> {
  /** Whether the client may retry the write until it is acknowledged. */
  readonly isRetried?: boolean;
}

/** What a write or a get returns. */
type Result = { readonly version: string; readonly value?: string } | undefined;

const BACKOFF_MS_MAX = 200;

export class Recorder {
  readonly histories: Record<PartitionKind, HistoryCollector> = {
    strict: new HistoryCollector(),
    loose: new HistoryCollector(),
    trimmed: new HistoryCollector(),
  };
  /** Judges the scans of strict partitions. */
  readonly scans = new ScanJudge();
  readonly #world: World;
  #lastNs = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Performs a call and adds it, with its timing and outcome, to the history. Never rejects. */
  async record(call: Call, perform: () => Promise<Result>): Promise<Operation> {
    const { isRetried = false, ...made } = call;
    const { client, op, partition, key, value } = made;
    const kind = kindOfPartition(partition);
    const isJudged = op !== 'get' && kind === 'strict';
    const start = this.instantNs();
    const { trace } = this.#world;
    const note = (text: string): void =>
      trace.note(`client${client}`, `${op} ${partition}/${key ?? ''} ${value ?? ''}: ${text}`);
    if (trace.isOn) note('begins');
    if (isJudged) this.scans.issue(partition, { key, value, isRetried });
    const { outcome, result } = await this.attempt(op, perform);
    const version = result === undefined ? null : versionOf(result.version);
    if (trace.isOn)
      note(`${outcome} ${result?.value ?? ''} ${version === null ? '' : formatVersion(version)}`);
    if (isJudged && version !== null) this.scans.acknowledge(partition, { key, value, version });
    else if (isJudged) this.scans.end(partition, { key, value }, outcome === 'fail' ? 'fail' : 'unknown');
    const found = op === 'get' ? (result?.value ?? null) : value;
    const operation = { ...made, value: found, version, start, end: this.instantNs(), outcome };
    this.histories[kind].add(operation);
    return operation;
  }

  /** Counts a call by its outcome. An error that faults do not explain is a violation. Never rejects. */
  async attempt<Value>(
    kind: CalledKind,
    perform: () => Promise<Value>,
  ): Promise<{ outcome: Outcome; result?: Value }> {
    try {
      const result = await perform();
      this.#world.count(`${kind} ok`);
      return { outcome: 'ok', result };
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      const outcome = outcomeOf(kind, code);
      this.#world.count(`${kind} ${outcome}`);
      if (!isExpected(kind, code)) this.#world.violated('I8', `a ${kind} fails with ${code}: ${message}`);
      // Back off, or calls that fail immediately would make up most of a run.
      if (outcome === 'fail' || kind === 'change')
        await this.#world.scheduler.sleep(this.#world.randomOf('backoff').below(BACKOFF_MS_MAX));
      return { outcome };
    }
  }

  /**
   * Returns a strictly increasing timestamp in nanoseconds. Virtual time stands still during an event, so this gives
   * each step within the event a distinct time.
   */
  instantNs(): number {
    this.#lastNs = Math.max(this.#world.scheduler.nowUs * 1000, this.#lastNs + 1);
    return this.#lastNs;
  }
}

export function versionOf(text: string): Version {
  const { counter, origin = '' } = parseRecordId(text);
  return { counter, origin };
}
