/**
 * Virtual time: the next event runs, and the clock jumps to it. Ties run in the order in which they were scheduled.
 * All microtasks of an event run before the next event, as in the event loop of Node.js.
 */

export type ScheduledEvent = Pick<Entry, 'cancel'>;

/** Node.js runs the microtasks after each immediate, so one iteration of its event loop can run many events. */
const EVENTS_PER_ITERATION = 256;

class Entry {
  readonly at: number;
  readonly order: number;
  run: (() => void) | undefined;

  constructor(at: number, order: number, run: () => void) {
    this.at = at;
    this.order = order;
    this.run = run;
  }

  cancel(): void {
    this.run = undefined;
  }

  isBefore(other: Entry): boolean {
    return this.at === other.at ? this.order < other.order : this.at < other.at;
  }
}

export class Scheduler {
  /** A binary heap. */
  readonly #heap: Entry[] = [];
  #order = 0;
  nowUs = 0;
  /** How many events have run. */
  events = 0;

  get nowMs(): number {
    return this.nowUs / 1000;
  }

  after(delayMs: number, run: () => void): ScheduledEvent {
    return this.at(this.nowUs + Math.ceil(delayMs * 1000), run);
  }

  at(timeUs: number, run: () => void): ScheduledEvent {
    const entry = new Entry(Math.max(timeUs, this.nowUs), this.#order++, run);
    this.#insert(entry);
    return entry;
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.after(delayMs, resolve));
  }

  /** Runs events until `task` settles. Rejects if an event throws, and on a deadlock or a livelock. */
  drive<Result>(task: Promise<Result>, eventsMax: number): Promise<Result> {
    let isDone = false;
    return new Promise<Result>((resolve, reject) => {
      const step = (): void => {
        try {
          if (!isDone) this.#runNext(eventsMax);
        } catch (error) {
          isDone = true;
          reject(error);
        }
      };
      const iterate = (): void => {
        if (isDone) return;
        for (let i = 0; i < EVENTS_PER_ITERATION; i++) setImmediate(step);
        setImmediate(iterate);
      };
      void task.then(resolve, reject).finally(() => {
        isDone = true;
      });
      iterate();
    });
  }

  #runNext(eventsMax: number): void {
    for (let first = this.#heap[0]; first !== undefined; first = this.#heap[0]) {
      this.#removeFirst();
      if (first.run === undefined) continue;
      if (++this.events > eventsMax) throw new Error(`more than ${eventsMax} events in ${this.nowMs} ms`);
      this.nowUs = first.at;
      first.run();
      return;
    }
    throw new Error(`no event is left at ${this.nowMs} ms`);
  }

  #insert(entry: Entry): void {
    const heap = this.#heap;
    let at = heap.length;
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = heap[parentAt] as Entry;
      if (!entry.isBefore(parent)) break;
      heap[at] = parent;
      at = parentAt;
    }
    heap[at] = entry;
  }

  /** Lets the last entry sink from the place of the first. */
  #removeFirst(): void {
    const heap = this.#heap;
    const entry = heap.pop();
    if (entry === undefined || heap.length === 0) return;
    let at = 0;
    for (;;) {
      const leftAt = 2 * at + 1;
      const left = heap[leftAt];
      if (left === undefined) break;
      const right = heap[leftAt + 1];
      const childAt = right?.isBefore(left) === true ? leftAt + 1 : leftAt;
      const child = heap[childAt] as Entry;
      if (!child.isBefore(entry)) break;
      heap[at] = child;
      at = childAt;
    }
    heap[at] = entry;
  }
}
