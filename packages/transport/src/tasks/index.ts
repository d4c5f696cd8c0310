/** The supervision of background work. */
export type { Task } from './repeating-task.js';
export type { FailingTask, TaskCounts } from './task-record.js';
export {
  isStrictByEnvironment,
  supervise,
  type TaskSupervisor,
  tasksOf,
  UNFINISHED,
} from './task-supervisor.js';
