/**
 * Runs the `degraded` simulation, which checks I24: the cluster makes progress during a lasting fault of one node, the
 * victim. Clients call at a steady rate through all of these phases:
 *
 *   warm-up --> baseline --> the fault, and healing over a slow link --> the victim coordinates again
 *
 * A run with short pauses checks I32 instead: no call fails, and no put replaces a later one of its client.
 *
 * checkers/progress.ts judges their calls. This file checks the rest: healing, false alarms and the victim's return.
 */
import {
  checkCalls,
  checkFlapping,
  checkMedians,
  checkPauses,
  type Finding,
  ms,
  type Timeline,
} from '../checkers/progress.ts';
import { recordName } from '../cluster/disk.ts';
import type { Machine } from '../cluster/machine.ts';
import { SteadyWorkload } from '../workloads/steady.ts';
import type { WorkloadContext } from '../workloads/workload.ts';
import { LONG_WAIT } from '../world/socket.ts';
import type { Degradation } from './degradation.ts';
import { lastingFaults } from './lasting-faults.ts';

const WARM_UP_MS = 500;
const BASELINE_MS = 500;
const MEDIAN_BASELINE_MS = 3000;
const RETURN_MS_MAX = 60_000;
/** How long the victim must coordinate without interruption to count as having returned. */
const RETURNED_MS = 500;
const STEP_ASIDE_MS = 4000;
const POLL_MS = 100;

export class DegradedRun {
  readonly workloads: readonly SteadyWorkload[];
  readonly #context: WorkloadContext;
  readonly #degradation: Degradation;
  readonly #findings: Finding[] = [];

  constructor(context: WorkloadContext, degradation: Degradation) {
    const { healthy, partitions } = degradation;
    const weights = { [partitions.led]: 2, [partitions.followed]: 1 };
    this.#context = context;
    this.#degradation = degradation;
    this.workloads = [undefined, ...healthy]
      .slice(0, context.cluster.scenario.clients)
      .map((through, i) => new SteadyWorkload(i + 1, context, { weights, through }));
  }

  /** Runs the phases. Resolves with a function that reports violations, to be called once the calls have ended. */
  async run(): Promise<() => void> {
    const { cluster } = this.#context;
    const { scheduler, trace } = cluster.world;
    const { kind, victim, comparesMedians } = this.#degradation;
    const machine = cluster.machines.find(({ id }) => id === victim);
    if (machine === undefined) throw new TypeError(`there is no node ${victim}`);
    const warmMs = scheduler.nowMs + WARM_UP_MS;
    await scheduler.sleep(WARM_UP_MS + (comparesMedians ? MEDIAN_BASELINE_MS : BASELINE_MS));
    const baseline = { fromMs: warmMs, toMs: scheduler.nowMs };

    const { details, suspects, healingMsMax, failoverMs, end } = await lastingFaults[kind]({
      ...this.#degradation,
      cluster,
      machine,
    });
    const fromMs = scheduler.nowMs;
    const title = `${kind}, victim ${victim}${details === undefined ? '' : ` (${details})`}`;
    cluster.world.count(kind);
    trace.note('fault', `begins: ${title}`);
    const stopWatching = this.#watchForFalseAlarms(suspects);
    await Promise.all([
      scheduler.sleep(cluster.scenario.durationMs),
      healingMsMax &&
        this.#expect('healed during the fault', healingMsMax, () => this.#unhealed(machine, fromMs)),
    ]);
    if (healingMsMax !== undefined && LONG_WAIT in cluster.world.counts)
      this.#found('healing has filled a socket, so that control messages had to wait');
    end();
    trace.note('fault', `ends: ${title}`);
    const fault = { fromMs, toMs: scheduler.nowMs };

    await this.#expect('returned as coordinator', RETURN_MS_MAX, () => this.#unreturned(fault.toMs));
    stopWatching();
    return () => this.#report(title, { baseline, fault, failoverMs });
  }

  async #expect(what: string, timeoutMs: number, problem: () => string | undefined): Promise<void> {
    const { world } = this.#context.cluster;
    const { scheduler } = world;
    const deadlineMs = scheduler.nowMs + timeoutMs;
    while (problem() !== undefined && scheduler.nowMs < deadlineMs) await scheduler.sleep(POLL_MS);
    const found = problem();
    if (found === undefined) world.count(what);
    else this.#found(`the victim has not ${what} after ${ms(timeoutMs)}: ${found}`);
  }

  #found(text: string, atMs = this.#context.cluster.world.scheduler.nowMs): void {
    this.#findings.push({ atMs, text });
  }

  #unhealed({ disk, isRunning }: Machine, faultMs: number): string | undefined {
    const { cluster, monitors } = this.#context;
    const missing = cluster.scenario.partitions
      .flatMap((partition) => monitors.ledger.live(partition, 0))
      .filter((record) => record.acknowledgedMs <= faultMs && !disk.holds(record));
    if (missing[0] !== undefined)
      return `it lacks ${missing.length} records, such as ${recordName(missing[0])}`;
    if (!isRunning || !disk.isInSync) return 'it is not in sync';
    const holder = cluster.machines.find((machine) => machine.disk.contents.hints.length > 0);
    return holder && `${holder.id} has ${holder.disk.contents.hints.length} hints`;
  }

  #unreturned(sinceMs: number): string | undefined {
    const { victim, partitions } = this.#degradation;
    for (const { name, calls } of this.workloads) {
      const writes = calls.filter(
        ({ partition, coordinator }) => partition === partitions.led && coordinator !== undefined,
      );
      const other = writes.findLast(({ coordinator }) => coordinator !== victim);
      if ((writes.at(-1)?.startMs ?? 0) > Math.max(sinceMs, other?.endMs ?? 0) + RETURNED_MS) continue;
      const last = other && `; ${other.coordinator} coordinated at ${ms(other.endMs)}`;
      return `it does not coordinate ${partitions.led} for ${name}${last ?? ''}`;
    }
    return undefined;
  }

  /**
   * Watches the logs for "peer is down" between two nodes that are both not `suspects`. Returns a function that stops
   * watching and records such false alarms as a finding.
   */
  #watchForFalseAlarms(suspects: readonly string[]): () => void {
    const { machines, world } = this.#context.cluster;
    const alarms: Finding[] = [];
    for (const machine of machines)
      machine.onLog = (message, { peer } = {}) => {
        if (message !== 'peer is down') return;
        world.count(message);
        if (!suspects.some((id) => id === peer || id === machine.id))
          alarms.push({ atMs: world.scheduler.nowMs, text: `${machine.id} about ${peer}` });
      };
    return () => {
      for (const machine of machines) machine.onLog = undefined;
      for (const { atMs, text } of alarms.slice(0, 1))
        this.#found(`${alarms.length} false "peer is down", the first by ${text} at ${ms(atMs)}`, atMs);
    };
  }

  /**
   * Checks that a victim with a hung disk stops coordinating. Failed or slow calls would not reveal this, because the
   * other replicas can acknowledge writes without the victim's disk.
   */
  #checkSteppedAside({ fault }: Timeline): Finding[] {
    const { kind, victim } = this.#degradation;
    if (kind !== 'hung disk') return [];
    const late = this.workloads
      .flatMap(({ calls }) => calls)
      .find(
        ({ coordinator, startMs, endMs }) =>
          coordinator === victim && startMs > fault.fromMs + STEP_ASIDE_MS && endMs < fault.toMs,
      );
    return late ? [{ atMs: late.startMs, text: `the victim still coordinates at ${ms(late.startMs)}` }] : [];
  }

  /** Runs the checks, and reports all findings as one violation, the earliest first. */
  #report(title: string, timeline: Timeline): void {
    const { cluster } = this.#context;
    const { partitions, comparesMedians, pausesBriefly } = this.#degradation;
    const calls = this.workloads.flatMap((workload) => workload.calls);
    const checks = pausesBriefly
      ? [checkPauses]
      : [checkCalls, checkFlapping, ...(comparesMedians ? [checkMedians] : [])];
    const findings = [
      ...this.#findings,
      ...this.#checkSteppedAside(timeline),
      ...checks.flatMap((check) => check(calls, timeline)),
    ];
    const [first] = findings.sort((a, b) => a.atMs - b.atMs);
    if (first === undefined) return;
    const replicas = Object.values(partitions).map(
      (name) => `${name} [${cluster.replicasOf(name).map(({ id }) => id)}]`,
    );
    const lines = [
      `${title}, from ${ms(timeline.fault.fromMs)} to ${ms(timeline.fault.toMs)}`,
      `${cluster.machines.length} nodes; replicas: ${replicas.join(', ')}`,
      ...findings.flatMap(({ text }) => text.split('\n')),
    ];
    cluster.world.violated(
      pausesBriefly ? 'I32' : 'I24',
      lines.join('\n       '),
      first.partition,
      first.atMs,
    );
  }
}
