/** Background work that serves a changing set of members, and runs only while there are any. */
import type { Task } from './repeating-task.ts';

type Start<Member> = (members: ReadonlySet<Member>) => Pick<Task, 'stop'>;

export class SharedTask<Member> {
  readonly members = new Set<Member>();
  readonly #start: Start<Member>;
  #running: Pick<Task, 'stop'> | undefined;

  constructor(start: Start<Member>) {
    this.#start = start;
  }

  /** Adds a member until the result is disposed of. */
  join(member: Member): Disposable {
    if (this.members.size === 0) this.#running = this.#start(this.members);
    this.members.add(member);
    return {
      [Symbol.dispose]: () => {
        if (this.members.delete(member) && this.members.size === 0) this.#running?.stop();
      },
    };
  }
}
