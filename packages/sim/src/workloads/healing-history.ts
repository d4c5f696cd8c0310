/**
 * An operator who reads the healing history.
 *
 * I26: the history counts no more repaired records for a node than were added to its stores. After healing, every
 * incident ends, and each node's entries have copies on other nodes and number at most HISTORY_ENTRIES_MAX.
 */

import { HISTORY_ENTRIES_MAX, type HistoryEntry, totalOf } from '@mendlog/core/repair';
import type { Machine } from '../cluster/machine.ts';
import { attempt } from './attempt.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

const SOURCES = [
  ['hints-replayed', 'write'],
  ['read-repair', 'repair'],
  ['merkle-repair', 'replica'],
] as const;
const COPIES = 2;
const HOUR_MS = 3_600_000;

export class HealingHistoryWorkload extends ClientWorkload {
  readonly #isOverfilled: boolean;

  constructor(context: WorkloadContext) {
    super(context, 'history operator', 'healing history');
    this.#isOverfilled = this.random.chance(0.25);
    if (this.#isOverfilled) this.#overfill();
  }

  async step(): Promise<void> {
    const { world, random } = this;
    await world.scheduler.sleep(random.below(6000));
    await this.#read();
  }

  async epilogue(): Promise<void> {
    const { world, machines } = this.cluster;
    await world.eventually('I26', async () => {
      await world.scheduler.sleep(1000);
      return machines.map((machine) => this.#problemOn(machine)).find(Boolean) ?? (await this.#read());
    });
  }

  /** Fills one node's history with old entries, because a run is too short to reach HISTORY_ENTRIES_MAX by itself. */
  #overfill(): void {
    const { world, machines } = this.cluster;
    const { id, node } = this.random.of(machines);
    const recorder = node?.replica.recorder;
    for (let hours = HISTORY_ENTRIES_MAX; hours > 0; hours--)
      recorder?.event({ kind: 'repair-paused', node: id }, recorder.nowMs - hours * HOUR_MS);
    world.count('history overfilled');
  }

  /**
   * Reads the history and checks its counts of repaired records. Describes an open incident, a warning or a failed
   * read, if there is one.
   */
  async #read(): Promise<string | undefined> {
    const { world } = this;
    const history = await attempt(world, 'history', this.client.cluster.history({ limit: 100 }));
    if (history === undefined) return 'the history cannot be read';
    const { incidents, warnings } = history;
    if (incidents.some(({ kind }) => kind !== 'pause')) world.count('incident');
    this.#checkDeliveries(incidents.flatMap(({ entries }) => entries));
    const open = incidents.find(({ status }) => status !== 'equal' && status !== 'ended');
    return open === undefined
      ? warnings[0]
      : `an incident is ${open.status}: ${JSON.stringify(open.entries)}`;
  }

  #checkDeliveries(entries: readonly HistoryEntry[]): void {
    const { world, machines } = this.cluster;
    for (const { id, disk, lostDisks } of machines)
      for (const [kind, source] of SOURCES) {
        const counted = totalOf(entries.filter((entry) => entry.node === id && entry.kind === kind));
        const gained = [disk, ...lostDisks].reduce((sum, one) => sum + one.gained[source], 0);
        if (counted > 0) world.count('deliveries checked');
        if (counted > gained)
          world.violated(
            'I26',
            `the history has ${counted} records of ${kind} on ${id}, which gained ${gained}`,
          );
      }
  }

  #problemOn(machine: Machine): string | undefined {
    const entries = entriesOn(machine);
    if (entries.length > HISTORY_ENTRIES_MAX) return `${machine.id} keeps ${entries.length} entries`;
    // In a full history each node evicts entries independently, so copies may be missing.
    if (this.#isOverfilled) return undefined;
    const others = this.cluster.othersThan(machine).map(entriesOn);
    const copiesOf = ({ id, revision }: HistoryEntry): number =>
      others.filter((held) => held.some((copy) => copy.id === id && copy.revision >= revision)).length;
    const scarce = entries.find(
      (entry) => entry.observer === machine.id && copiesOf(entry) < Math.min(COPIES, others.length),
    );
    return scarce && `${JSON.stringify(scarce)} has ${copiesOf(scarce)} copies`;
  }
}

function entriesOn({ node }: Machine): HistoryEntry[] {
  const recorder = node?.replica.recorder;
  return recorder?.log.entries(recorder.nowMs) ?? [];
}
