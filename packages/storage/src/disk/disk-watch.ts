/** Tracks why a store's disk rejects writes. Reports each change of state, not each failed write. */

import { DISK_TROUBLES, type DiskTrouble, type MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';

/** Interval between checks for recovery. */
const POLL_MS = 1000;

interface Refusal {
  readonly trouble: DiskTrouble;
  readonly isOver: () => boolean;
}

export class DiskWatch {
  readonly #runtime: Runtime;
  readonly #onChange: (trouble: DiskTrouble | undefined) => void;
  /** The unresolved write failures, by the part of the store whose write failed. */
  readonly #refusals = new Map<string, Refusal>();
  #reported: DiskTrouble | undefined;
  #task: Task | undefined;

  constructor(
    onChange: (trouble: DiskTrouble | undefined) => void = () => {},
    runtime: Runtime = systemRuntime,
  ) {
    this.#runtime = runtime;
    this.#onChange = onChange;
  }

  /** Why the disk rejects writes, or undefined if all rejected writes would now be accepted. */
  get trouble(): DiskTrouble | undefined {
    this.#poll();
    return this.#reported;
  }

  /**
   * Records that the disk has rejected a write by one part of the store, such as the journal. `isOver` returns true
   * once the disk has recovered.
   */
  refused(part: string, error: MendlogError, isOver: () => boolean): void {
    this.#refusals.set(part, { trouble: troubleOf(error), isOver });
    this.#task ??= tasksOf(this.#runtime)
      .every('disk-recovery-check', POLL_MS, () => this.#poll())
      .withoutBackoff()
      .unref();
    this.#change();
  }

  close(): void {
    this.#task?.stop();
  }

  #poll(): void {
    for (const [part, { isOver }] of this.#refusals) if (isOver()) this.#refusals.delete(part);
    this.#change();
  }

  #change(): void {
    const troubles = [...this.#refusals.values()].map(({ trouble }) => trouble);
    if (troubles.length === 0) {
      this.#task?.stop();
      this.#task = undefined;
    }
    const gravest = DISK_TROUBLES.find((trouble) => troubles.includes(trouble));
    if (gravest === this.#reported) return;
    this.#reported = gravest;
    this.#onChange(gravest);
  }
}

function troubleOf({ code, details }: MendlogError): DiskTrouble {
  if (code !== 'DISK_FULL') return 'failing';
  return details.reason === 'quota' ? 'quota' : 'full';
}
