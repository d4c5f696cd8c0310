/**
 * A node's activity over the last few minutes, in steps of a few seconds, for monitoring without Prometheus.
 * Each request is recorded once, regardless of its size.
 */

import { systemRuntime } from '@mendlog/transport/system-runtime';
import { LatencyHistogram } from '../../common/latency-histogram.ts';
import type { Activity, ActivityPoint } from '../../protocol/node-status.ts';

const STEP_MS = 5000;
const STEPS_MAX = 120;
const NOTHING: ActivityPoint = {
  records: 0,
  reads: 0,
  failed: 0,
  readRepairs: 0,
  writeP99Ms: 0,
  readP99Ms: 0,
};

export class RecentActivity {
  readonly #nowMs: () => number;
  readonly #points: ActivityPoint[] = [];
  readonly #writes = new LatencyHistogram();
  readonly #readLatencies = new LatencyHistogram();
  #beganMs: number;
  /** The counts of the current step. */
  #step = { ...NOTHING };

  constructor(nowMs = () => systemRuntime.now()) {
    this.#nowMs = nowMs;
    this.#beganMs = nowMs();
  }

  wrote(records: number, failed: number, seconds: number): void {
    this.#advance();
    this.#step.records += records;
    this.#step.failed += failed;
    if (records > 0) this.#writes.record(seconds * 1000);
  }

  read(reads: number, failed: number, seconds: number): void {
    this.#advance();
    this.#step.reads += reads;
    this.#step.failed += failed;
    if (reads > 0) this.#readLatencies.record(seconds * 1000);
  }

  readRepair(): void {
    this.#advance();
    this.#step.readRepairs++;
  }

  get activity(): Activity {
    this.#advance();
    return { stepMs: STEP_MS, points: [...this.#points] };
  }

  /** Closes the elapsed steps lazily, so that an idle node needs no timer. */
  #advance(): void {
    const steps = Math.floor((this.#nowMs() - this.#beganMs) / STEP_MS);
    if (steps === 0) return;
    this.#beganMs += steps * STEP_MS;
    this.#points.push({
      ...this.#step,
      writeP99Ms: this.#writes.quantileMs(0.99),
      readP99Ms: this.#readLatencies.quantileMs(0.99),
    });
    for (let idle = Math.min(steps - 1, STEPS_MAX); idle > 0; idle--) this.#points.push(NOTHING);
    this.#points.splice(0, this.#points.length - STEPS_MAX);
    this.#writes.clear();
    this.#readLatencies.clear();
    this.#step = { ...NOTHING };
  }
}
