/**
 * Records the last time at which this node was running, so that its next start can add the downtime to the healing
 * history.
 */
import { DOWNTIME_REASONS, SIGN_OF_LIFE_MS } from '@mendlog/core/repair';
import { z } from 'zod';
import type { HealingRecorder } from '../../repair/history/healing-recorder.ts';
import type { Replica } from '../../replica/replica-lifecycle.ts';
import type { OpenSideFile, SideFilePort } from './side-files.ts';

const Uptime = z.object({
  format: z.literal(1),
  wallMs: z.number(),
  /** The offset from this node's clock to the cluster time. Missing if the node did not know the cluster time. */
  correctionMs: z.number().optional(),
  hasStopped: z.boolean(),
});
type Uptime = z.infer<typeof Uptime>;

type UptimeParts = Pick<Replica, 'runtime' | 'clocks' | 'log'>;

export class UptimeFile {
  readonly #parts: UptimeParts;
  readonly #file: SideFilePort<Uptime>;
  #dueMs = Number.NEGATIVE_INFINITY;

  constructor(openFile: OpenSideFile, parts: UptimeParts) {
    const onProblem = (problem: string): void =>
      parts.log.warn('the healing history is incomplete', { problem });
    this.#parts = parts;
    this.#file = openFile({ name: 'uptime.json', shape: Uptime, onProblem });
  }

  /** Adds the downtime since the previous run to the healing history. Call once, before the first save. */
  recordDowntime(recorder: HealingRecorder): void {
    const { runtime, clocks } = this.#parts;
    const last = this.#file.load();
    if (last === undefined) return;
    const [stoppedMs, startedMs] = [last.wallMs, runtime.wallMs()];
    const reason = DOWNTIME_REASONS[last.hasStopped ? 'stopped' : 'crashed'];
    const record = (correctionMs: number): void =>
      recorder.downtime(reason, stoppedMs + (last.correctionMs ?? correctionMs), startedMs + correctionMs);
    record(clocks.correctionMs ?? last.correctionMs ?? 0);
    clocks.onFirstCorrection(record);
  }

  async saveIfDue(): Promise<void> {
    const nowMs = this.#parts.runtime.now();
    if (nowMs >= this.#dueMs && (await this.#file.save(this.#content(false))))
      this.#dueMs = nowMs + SIGN_OF_LIFE_MS;
  }

  close(): Promise<void> {
    return this.#file.close(this.#content(true));
  }

  #content(hasStopped: boolean): Uptime {
    const { runtime, clocks } = this.#parts;
    const { correctionMs } = clocks;
    return {
      format: 1,
      wallMs: runtime.wallMs(),
      ...(correctionMs !== undefined && { correctionMs }),
      hasStopped,
    };
  }
}
