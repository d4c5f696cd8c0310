/** Distinguishes real failures of a background task from expected delays, such as when a node is down. */
import { MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';

/**
 * Reports an error that a task has caught as a failure of that task, unless it is a MendlogError. A MendlogError, such
 * as for an unreachable peer or a full disk, has a cause that the health checks already show.
 */
export function reportUnlessCoded(runtime: Runtime, task: string, error: unknown): void {
  if (!(error instanceof MendlogError)) tasksOf(runtime).report(task, error);
}
