/** The supervision of background work. */
export type { Task } from './repeating-task.ts';
export { SharedTask } from './shared-task.ts';
export type { FailingTask, TaskCounts } from './task-supervisor.ts';
export {
  isStrictByEnvironment,
  supervise,
  type TaskSupervisor,
  tasksOf,
  UNFINISHED,
} from './task-supervisor.ts';
