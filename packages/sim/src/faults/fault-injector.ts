/** Begins faults at random times and ends each after a while, or when the run heals. */
import type { Cluster } from '../cluster/cluster.ts';
import type { Machine } from '../cluster/machine.ts';
import type { Link } from '../world/network.ts';
import type { Random } from '../world/random.ts';
import { diskFaults } from './disk-faults.ts';
import { type Fault, type Snapshot, snapshotOf } from './fault.ts';
import type { FaultKind } from './fault-kinds.ts';
import { networkFaults } from './network-faults.ts';
import { processFaults } from './process-faults.ts';

const FAULTS: Record<FaultKind, Fault> = { ...networkFaults, ...processFaults, ...diskFaults };
const TWO_DAYS_MS = 172_800_000;
const POLL_MS = 20;
const SNAPSHOT_MS = 400;

export class FaultInjector {
  readonly snapshots = new Map<Machine, Snapshot[]>();
  readonly #cluster: Cluster;
  /** The functions that end the injected faults. */
  readonly #ends = new Set<() => void>();
  #active = 0;
  #isExclusive = false;
  #isHealed = false;

  /** Sets each machine's clock offset and drift, so the injector must be created before the nodes start. */
  constructor(cluster: Cluster) {
    const { world, scenario, machines } = cluster;
    const random = world.randomOf('clocks');
    this.#cluster = cluster;
    for (const { id, clock } of machines) {
      const isWrong = scenario.wrongClocks.includes(id);
      if (!isWrong && random.chance(0.5)) continue;
      clock.offsetMs = isWrong
        ? random.of([-TWO_DAYS_MS, TWO_DAYS_MS])
        : random.between(-scenario.clockSkewMs, scenario.clockSkewMs);
      clock.driftRate = (random.unit() - 0.5) / 400;
    }
  }

  start(): void {
    const { world, scenario, network } = this.#cluster;
    if (scenario.blocked.length > 0)
      this.#ends.add(network.cut(scenario.blocked.map(([a, b]): Link => `${a}=>${b}`)));
    if (scenario.latency !== undefined) this.#ends.add(network.degrade(scenario.latency));
    if (
      scenario.epilogue === 'restore of all' ||
      scenario.faultKinds.some((kind) => kind === 'restore' || kind === 'rollback')
    )
      void this.#takeSnapshots();
    for (let i = 0; i < scenario.faults; i++) void this.#inject(world.randomOf(`fault ${i}`));
  }

  get isQuiet(): boolean {
    return this.#active === 0;
  }

  /** Ends all faults, and begins no more. */
  heal(): void {
    this.#isHealed = true;
    for (const end of this.#ends) end();
    this.#cluster.world.trace.note('fault', 'all faults end');
  }

  async #inject(random: Random): Promise<void> {
    const { world, machines, scenario } = this.#cluster;
    const { scheduler, trace } = world;
    const kind = random.of(scenario.faultKinds);
    const machine = random.of(machines);
    const durationMs = random.of([80, 400, 1600, 3600]) * (0.5 + random.unit());
    const { promise: over, resolve: end } = Promise.withResolvers<void>();
    await scheduler.sleep(random.below(scenario.durationMs * 0.9));
    if (!(await this.#when(() => !this.#isExclusive))) return;
    this.#ends.add(end);
    this.#active++;
    await FAULTS[kind]({
      cluster: this.#cluster,
      random,
      machine,
      snapshots: this.snapshots,
      over,
      when: (isPossible) => this.#when(isPossible),
      exclusively: (task) => this.#exclusively(task),
      begin() {
        world.count(kind);
        trace.note('fault', `${kind} begins (${machine.id})`);
        scheduler.after(durationMs, end);
      },
    });
    this.#active--;
    trace.note('fault', `${kind} ends (${machine.id})`);
  }

  async #exclusively(task: () => Promise<void>): Promise<void> {
    this.#active--;
    const tryToLock = (): boolean => {
      if (this.#active > 0) return false;
      this.#active++;
      this.#isExclusive = true;
      return true;
    };
    if (await this.#when(tryToLock)) await task();
    else this.#active++;
    this.#isExclusive = false;
  }

  async #when(isPossible: () => boolean): Promise<boolean> {
    while (!this.#isHealed) {
      if (isPossible()) return true;
      await this.#cluster.world.scheduler.sleep(POLL_MS);
    }
    return false;
  }

  /** Takes snapshots of disks at any moment, also during a recovery or a purge. */
  async #takeSnapshots(): Promise<void> {
    const { world, machines } = this.#cluster;
    while (!this.#isHealed) {
      for (const machine of machines)
        this.snapshots.set(machine, [...(this.snapshots.get(machine) ?? []), snapshotOf(world, machine)]);
      await world.scheduler.sleep(world.randomOf('snapshots').below(2 * SNAPSHOT_MS));
    }
  }
}
