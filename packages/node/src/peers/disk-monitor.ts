/**
 * Times the writes to this node's store, to detect a disk that hangs or is very slow without reporting an error. It
 * works with any storage engine. The states are:
 *
 *   healthy    `judge` returns undefined.
 *   stalled    Writes are pending, and none has completed for `diskStallMs`.
 *   slow       Writes take far longer than on the other nodes.
 *   settling   A stall or slowness has just ended.
 *
 * In every state but the first, the node steps aside: it leaves coordination to other nodes. Writes that wait for the
 * shared thread pool have that effect too, but are not reported as the disk's fault.
 *
 * Invariant: a stall is counted in periodic checks rather than time, so a pause of the process is never taken for one.
 *
 * Example, with a `diskStallMs` of 600: when a flush hangs, the node steps aside after about 0.6 s, reports the stall
 * in its health after 1.8 s, and refuses writes after 6 s.
 */

import { MendlogError, type Store } from '@mendlog/core';
import { type AsideReason, type DiskCondition, FlapDamper, FlushTimes } from '@mendlog/core/cluster';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { ThreadPool } from '../ports/ports.ts';

/** The number of checks per `diskStallMs`. The disk is stalled after this many in a row without a completed write. */
const STALL_CHECKS = 6;
/** The number of stalled checks after which health and readiness report a stall. A busy disk may stall for fewer. */
const REPORT_CHECKS = 3 * STALL_CHECKS;
/**
 * The number of stalled checks after which writes are refused. All callers have given up by then, and records would
 * only pile up.
 */
const REFUSE_CHECKS = 10 * STALL_CHECKS;
const SETTLE_MS = 2000;
/**
 * How long a disk must seem slow before it counts as slow. A few large writes look like a slow disk, until a probe
 * completes or the other nodes report theirs.
 */
const CONFIRM_MS = 500;

interface DiskMonitorOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly diskStallMs: number;
  readonly threadPool?: ThreadPool | undefined;
}

export class DiskMonitor {
  /** Called when a stall begins or ends. */
  onStall: () => void = () => {};
  readonly #store: Store;
  readonly #runtime: Runtime;
  readonly #pool: ThreadPool | undefined;
  readonly #checkMs: number;
  readonly #times = new FlushTimes();
  readonly #hold = new FlapDamper(SETTLE_MS);
  #task: Task | undefined;
  #pending = 0;
  /** The shortest write since the last check. */
  #shortestMs: number | undefined;
  #stalledChecks = 0;
  /** The number of consecutive stalled checks, up to the latest, that a full thread pool does not explain. */
  #diskChecks = 0;
  /** The thread pool has caused the current or last delay. */
  #isPoolAtFault = false;
  #hasWaitedForPool = false;
  #seemsSlowSinceMs: number | undefined;
  #isSlow = false;
  /** The node has stepped aside, and its disk has yet to show that it is fast again. */
  #isInDoubt = false;

  constructor({ runtime, store, diskStallMs, threadPool }: DiskMonitorOptions) {
    this.#pool = threadPool;
    this.#runtime = runtime;
    this.#checkMs = diskStallMs / STALL_CHECKS;
    this.#store = store;
    store.hooks.timed = (write) => this.#timed(write);
    store.hooks.admit = () => {
      if (this.#stalledChecks >= REFUSE_CHECKS) throw stalledError(this.#isPoolAtFault);
    };
  }

  get flushMs(): number | undefined {
    return this.#times.shortestMs;
  }

  /** The disk problem to show to operators, if any. Omits short stalls, and delays caused by the thread pool. */
  get problem(): Exclude<DiskCondition, 'settling'> | undefined {
    if (this.#isPoolAtFault) return undefined;
    if (this.#stalledChecks >= REPORT_CHECKS) return 'stalled';
    return this.#isSlow ? 'slow' : undefined;
  }

  /** The state of the thread pool for operators: `full` if background work waits for it, `stalled` if writes do too. */
  get poolProblem(): 'full' | 'stalled' | undefined {
    if (this.#isPoolAtFault && this.#stalledChecks >= REPORT_CHECKS) return 'stalled';
    return this.#pool?.isFull() ? 'full' : undefined;
  }

  /**
   * Whether the thread pool is why the node has stepped aside as coordinator. Nodes report that reason as `disk` too.
   */
  blamesPoolFor(reason: AsideReason | undefined): boolean {
    return reason === 'disk' && this.#isPoolAtFault;
  }

  /**
   * Updates and returns the disk's state, or undefined if it is healthy. `othersMs` are the shortest recent write times
   * of the other nodes, and `lagMs` is this node's event-loop lag.
   */
  judge(othersMs: readonly number[], lagMs: number): DiskCondition | undefined {
    const nowMs = this.#runtime.now();
    this.#seemsSlowSinceMs = this.#times.isSlow(othersMs, lagMs)
      ? (this.#seemsSlowSinceMs ?? nowMs)
      : undefined;
    this.#isSlow = nowMs - (this.#seemsSlowSinceMs ?? nowMs) >= CONFIRM_MS;
    // @mutation hung-disk-unnoticed
    const isStalled = this.#stalledChecks >= STALL_CHECKS;
    this.#isInDoubt = this.#hold.observe(false, nowMs) && !this.#times.hasRecovered(othersMs, lagMs);
    const isAside = this.#hold.observe(isStalled || this.#isSlow || this.#isInDoubt, nowMs);
    if (!isStalled && (this.#isSlow || !isAside)) this.#isPoolAtFault = false;
    if (!isAside) return undefined;
    return isStalled ? 'stalled' : this.#isSlow ? 'slow' : 'settling';
  }

  /** Flushes an empty write on an idle disk that may be slow, since nothing else would show its present speed. */
  probe(): void {
    if ((this.#seemsSlowSinceMs !== undefined || this.#isInDoubt) && this.#task === undefined)
      this.#store.apply([], []).catch(() => {});
  }

  #timed<Result>(write: Promise<Result>): Promise<Result> {
    const startedMs = this.#runtime.now();
    this.#pending++;
    this.#task ??= tasksOf(this.#runtime)
      .every('disk-stall-check', this.#checkMs, () => this.#check())
      .withoutBackoff()
      .unref();
    write.then(
      () => {
        const tookMs = this.#runtime.now() - startedMs;
        this.#shortestMs = Math.min(this.#shortestMs ?? tookMs, tookMs);
        this.#pending--;
        this.#endStall();
      },
      // A refusal, such as that of a full queue, says nothing about the writes that are still pending.
      () => {
        if (--this.#pending === 0) this.#endStall();
      },
    );
    return write;
  }

  #endStall(): void {
    const wasStalled = this.#stalledChecks >= STALL_CHECKS;
    this.#stalledChecks = 0;
    this.#diskChecks = 0;
    if (wasStalled) this.onStall();
  }

  #check(): void {
    if (this.#shortestMs !== undefined) {
      // A write that has waited for the pool says nothing about the disk.
      if (!this.#hasWaitedForPool) this.#times.record(this.#shortestMs, this.#runtime.now());
      this.#hasWaitedForPool = false;
    } else if (this.#pending === 0) {
      this.#task?.stop();
      this.#task = undefined;
    } else this.#countStalledCheck();
    this.#shortestMs = undefined;
  }

  #countStalledCheck(): void {
    if (this.#pool?.mayDelayWrites()) {
      this.#diskChecks = 0;
      this.#isPoolAtFault = true;
      this.#hasWaitedForPool = true;
    } else if (++this.#diskChecks >= REPORT_CHECKS) this.#isPoolAtFault = false;
    if (++this.#stalledChecks === STALL_CHECKS) this.onStall();
  }
}

function stalledError(isPoolAtFault: boolean): MendlogError {
  const cause = isPoolAtFault ? 'the thread pool is full' : 'the disk has stopped completing writes';
  return new MendlogError('OVERLOADED', `${cause}: nothing was written`);
}
