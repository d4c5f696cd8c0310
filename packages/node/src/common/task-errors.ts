/** Tells the failures of a background task from the waits that a cluster with a missing node imposes on it. */
import { MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';

/**
 * Counts an error that a task has caught as its failure, unless the error has a code. Those with a code, such as
 * that of an unreachable peer or a full disk, have a cause that health already shows.
 */
export function reportUnlessCoded(runtime: Runtime, task: string, error: unknown): void {
  if (!(error instanceof MendlogError)) tasksOf(runtime).report(task, error);
}
