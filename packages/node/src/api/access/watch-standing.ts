import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';

/** Polls `Identity.standing`, and checks tokens only after it has changed, so that idle callers cost nothing. */
export function watchStanding(
  runtime: Runtime,
  { task, everyMs, standing }: { task: string; everyMs: number; standing: () => string | undefined },
  checkTokens: () => void,
): Task {
  let checked: string | undefined;
  const poll = (): void => {
    const current = standing();
    if (current !== checked) checkTokens();
    checked = current;
  };
  return tasksOf(runtime).every(task, everyMs, poll).withoutBackoff().unref();
}
