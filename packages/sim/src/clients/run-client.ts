/** A client, as a run sees it: it goes on from one operation to the next until it is stopped. */
import type { Endpoint } from '../world/endpoint.js';

export abstract class RunClient implements Endpoint {
  abstract readonly id: string;
  readonly epoch = 0;
  readonly isUp = true;
  #isStopped = false;

  /** A client never fails. */
  run(_epoch: number, work: () => void): void {
    work();
  }

  start(): void {
    this.proceed();
  }

  /** Begins nothing more. */
  stop(): void {
    this.#isStopped = true;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Everything works again: what is to be available is tried. */
  abstract readAll(): void;
  abstract scanAll(): void;
  /** Has the next operation begin a while later, unless it is stopped by then. */
  protected abstract proceed(): void;
}
