/**
 * Reports a node's failing background tasks to the health check, even if the node cannot read its store for its other
 * statistics (`NodeTotals`).
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import type { FailingTask, TaskSupervisor } from '@mendlog/transport/tasks';
import { FailingTasks, type NodeTotals } from '../../../protocol/node-status.ts';
import { errorShapeOf } from '../error-shape.ts';

/**
 * Adds the failing tasks to a node's totals, or to the error of reading them. Partial totals are never returned,
 * because verification would take them to mean that nothing is corrupt.
 */
export function withFailingTasks(tasks: TaskSupervisor, read: () => NodeTotals): () => NodeTotals {
  return () => {
    const { failing } = tasks;
    try {
      return { ...read(), ...(failing && { failingTasks: failing }) };
    } catch (cause) {
      tasks.report('status', cause);
      const { code, message, details } = errorShapeOf(cause);
      const failingTasks = JSON.stringify(failing ?? [{ task: 'status', failures: 1, error: message }]);
      throw new MendlogError(code, message, { cause, details: { ...details, failingTasks } });
    }
  };
}

/** The failing tasks in the error of a node that could not read its totals; undefined for any other error. */
export function failingTasksIn(thrown: unknown): FailingTask[] | undefined {
  const { failingTasks } = toMendlogError(thrown).details;
  return typeof failingTasks === 'string' ? FailingTasks.parse(JSON.parse(failingTasks)) : undefined;
}
