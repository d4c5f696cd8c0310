/**
 * Faults that leave a node running, and a quorum healthy. Each begins in a healthy cluster and hits the first replica
 * of a partition, so the pause in that partition's appends is the cost of this fault alone.
 */
import type { Partition } from '@mendlog/client';
import type { Seeded } from '@mendlog/engine/conformance';
import { describeFault, type FaultKind } from '../fault.ts';
import { subjectOf } from '../schedule.ts';
import type { Members } from './members.ts';
import type { Run } from './run.ts';

export const PARTIAL_KINDS: readonly FaultKind[] = [
  'stop',
  'split',
  'slow',
  'throttle',
  'no-dial',
  'hung-disk',
  'slow-disk',
];
/** How many probe partitions to try: enough for each node to be the first replica of one. */
const PARTITIONS = 64;

interface Plan {
  readonly kinds: readonly FaultKind[];
  /** Whether each round injects all kinds of fault, instead of only the next kind in the list. */
  readonly isOneOfEach: boolean;
  readonly seeded: Seeded;
}

export class PartialFailures {
  readonly #run: Run;
  readonly #members: Members;
  readonly #plan: Plan;
  #turn: number;

  constructor(run: Run, members: Members, plan: Plan) {
    this.#run = run;
    this.#members = members;
    this.#plan = plan;
    this.#turn = plan.seeded.below(PARTIAL_KINDS.length);
  }

  async round(): Promise<void> {
    const { kinds, isOneOfEach } = this.#plan;
    const next = this.#turn++ % kinds.length;
    for (const [i, kind] of kinds.entries()) if (isOneOfEach || i === next) await this.#inject(kind);
  }

  async #inject(kind: FaultKind): Promise<void> {
    const [run, members, { seeded }] = [this.#run, this.#members, this.#plan];
    const fault = { ...subjectOf(seeded, kind), kind, atMs: 0, forMs: seeded.between(6000, 10_000) };
    await members.healthy();
    const partition = await run.until('a partition to time', () => this.#partitionLedBy(fault.nodes[0]));
    run.say(describeFault(fault));
    run.count(kind);
    const pauseMs = await longestPause(
      run,
      () => partition.append('probe'),
      async () => {
        await members.impair(fault);
        await run.pause(fault.forMs);
        await members.impair(undefined);
      },
    );
    run.say(`  appends paused for at most ${Math.round(pauseMs)} ms`);
    run.pausesMs.set(kind, Math.max(Math.round(pauseMs), run.pausesMs.get(kind) ?? 0));
  }

  async #partitionLedBy(node: string | undefined): Promise<Partition<unknown> | false> {
    for (let i = 0; i < PARTITIONS; i++) {
      const partition = this.#members.client.partition(`probe${i}`);
      await partition.append('probe');
      if ((await partition.details())?.primaries[0] === node) return partition;
    }
    return false;
  }
}

const APPEND_INTERVAL_MS = 20;

/**
 * Appends at a fixed rate while `during` runs, and resolves to the longest gap between acknowledgements, in ms. A gap
 * that is still open when `during` ends counts until the next acknowledgement.
 */
async function longestPause(
  run: Run,
  append: () => Promise<unknown>,
  during: () => Promise<void>,
): Promise<number> {
  let [lastMs, longestMs] = [performance.now(), 0];
  const acknowledged = (): void => {
    const nowMs = performance.now();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  };
  const writer = setInterval(
    () => append().then(acknowledged, () => run.count('writes failed')),
    APPEND_INTERVAL_MS,
  );
  try {
    await during();
    const endedMs = performance.now();
    await run.until('an append after a fault', () => lastMs > endedMs);
    return longestMs;
  } finally {
    clearInterval(writer);
  }
}
