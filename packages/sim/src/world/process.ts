/**
 * A simulated process: a `Runtime` with virtual time, seeded randomness, and an event loop that can be paused or
 * killed.
 */

import type { Runtime, Timer } from '@mendlog/transport/runtime';
import type { Random } from './random.ts';
import type { ScheduledEvent } from './scheduler.ts';
import type { World } from './world.ts';

/** A machine's wall clock, relative to true time. */
export interface ClockError {
  offsetMs: number;
  driftRate: number;
}

const ITERATION_US_MAX = 200;
const DELAY_MS_MAX = 2 ** 31 - 1;

class VirtualTimer implements Timer {
  event: ScheduledEvent | undefined;
  isCleared = false;

  unref(): this {
    return this;
  }
}

export class SimProcess implements Runtime {
  /** The name of the machine that the process runs on. */
  readonly host: string;
  readonly #world: World;
  readonly #clock: ClockError;
  readonly #startedUs: number;
  /** The callbacks that became due while the process was paused. */
  readonly #backlog: (() => void)[] = [];
  readonly #exitListeners = new Set<() => void>();
  #iterationEndsUs = 0;
  #state: 'running' | 'paused' | 'exited' = 'running';
  readonly #random: Random;

  constructor(world: World, host: string, clock: ClockError = { offsetMs: 0, driftRate: 0 }) {
    this.#random = world.randomOf(`process ${host}`);
    this.host = host;
    this.#world = world;
    this.#clock = clock;
    this.#startedUs = world.scheduler.nowUs;
  }

  get hasExited(): boolean {
    return this.#state === 'exited';
  }

  get isRunning(): boolean {
    return this.#state === 'running';
  }

  /** Runs a callback in this process: now, or after a pause has ended, or never if it has exited. */
  run(callback: () => void): void {
    if (this.isRunning && this.#backlog.length === 0) callback();
    else if (this.#state !== 'exited') this.#backlog.push(callback);
  }

  /** Pauses the process, like SIGSTOP. */
  suspend(): void {
    if (this.isRunning) this.#state = 'paused';
  }

  /**
   * Resumes the process, like SIGCONT. Each callback of the backlog gets an event of its own, so that its microtasks
   * run before the next.
   */
  resume(): void {
    if (this.#state === 'paused') this.#state = 'running';
    if (!this.isRunning || this.#backlog.length === 0) return;
    this.#world.scheduler.after(0, () => {
      if (this.isRunning) this.#backlog.shift()?.();
      if (this.isRunning) this.resume();
    });
  }

  exit(): void {
    this.#state = 'exited';
    for (const listener of this.#exitListeners) listener();
  }

  /** Calls `listener` when the process exits. Returns a function that removes the listener. */
  onExit(listener: () => void): () => void {
    this.#exitListeners.add(listener);
    return () => void this.#exitListeners.delete(listener);
  }

  now(): number {
    return (this.#world.scheduler.nowUs - this.#startedUs) / 1000;
  }

  wallMs(): number {
    const { trueMs, scheduler } = this.#world;
    return Math.floor(trueMs + this.#clock.offsetMs + scheduler.nowMs * this.#clock.driftRate);
  }

  setTimeout(callback: () => void, delayMs: number): Timer {
    return this.#arm(new VirtualTimer(), callback, delayMs);
  }

  setInterval(callback: () => void, delayMs: number): Timer {
    const timer = new VirtualTimer();
    const repeat = (): void => {
      this.#arm(timer, repeat, delayMs);
      callback();
    };
    return this.#arm(timer, repeat, delayMs);
  }

  clearTimeout(timer: Timer | undefined): void {
    if (!(timer instanceof VirtualTimer)) return;
    timer.isCleared = true;
    timer.event?.cancel();
  }

  clearInterval(timer: Timer | undefined): void {
    this.clearTimeout(timer);
  }

  /**
   * Runs a callback at the end of the current event-loop iteration. An iteration lasts a random time, so other events
   * may come first.
   */
  setImmediate(callback: () => void): void {
    const { scheduler } = this.#world;
    const random = this.#random;
    if (this.#iterationEndsUs <= scheduler.nowUs)
      this.#iterationEndsUs = scheduler.nowUs + random.between(1, ITERATION_US_MAX);
    scheduler.at(this.#iterationEndsUs, () => this.run(callback));
  }

  queueMicrotask(callback: () => void): void {
    void Promise.resolve().then(callback);
  }

  nextIteration(): Promise<void> {
    return new Promise((resolve) => this.setImmediate(resolve));
  }

  pause(delayMs: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        this.clearTimeout(timer);
        signal?.removeEventListener('abort', end);
        resolve();
      };
      const timer = this.setTimeout(end, delayMs);
      if (signal?.aborted === true) end();
      else signal?.addEventListener('abort', end);
    });
  }

  random(): number {
    return this.#random.unit();
  }

  randomBytes(length: number): Buffer {
    return this.#random.bytes(length);
  }

  randomUUID(): string {
    return this.#random.uuid();
  }

  #arm(timer: VirtualTimer, callback: () => void, delayMs: number): Timer {
    const fire = (): void => {
      if (!timer.isCleared) callback();
    };
    timer.event = this.#world.scheduler.after(Math.min(Math.max(delayMs, 1), DELAY_MS_MAX), () =>
      this.run(fire),
    );
    return timer;
  }
}
