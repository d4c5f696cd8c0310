/** The workloads that --mode selects. Add an entry here for a new kind of call. */
import type { Partition } from '@mendlog/client';

/** What the calls of a run share. */
interface ModeTarget {
  readonly partitions: readonly Partition<Uint8Array>[];
  readonly value: Uint8Array;
}

/** Keys that puts and gets are spread over, all partitions together. */
const KEYS = 100_000;
/** Puts in flight while the keys are filled. */
const FILL_OUTSTANDING = 2048;

/** One call, which the load awaits; it counts as one record. */
export type Call = () => Promise<unknown>;

interface Mode {
  readonly what: string;
  /** Prepares the cluster and returns the call to measure. */
  begin(target: ModeTarget): Promise<Call>;
}

export const MODES: ReadonlyMap<string, Mode> = new Map<string, Mode>([
  [
    'append',
    {
      what: 'partition.append(value)',
      begin:
        async ({ partitions, value }) =>
        () =>
          anyOf(partitions).append(value),
    },
  ],
  [
    'append-causal',
    {
      what: "partition.append(value, { order: 'causal' })",
      begin:
        async ({ partitions, value }) =>
        () =>
          anyOf(partitions).append(value, { order: 'causal' }),
    },
  ],
  [
    'put',
    {
      what: `partition.put(key, value), ${KEYS} keys`,
      begin:
        async ({ partitions, value }) =>
        () =>
          keyAt(partitions, anyKey(), (partition, key) => partition.put(key, value)),
    },
  ],
  [
    'get',
    {
      what: `partition.get(key), ${KEYS} keys, all of them put before`,
      async begin({ partitions, value }) {
        let next = 0;
        const fill = async () => {
          while (next < KEYS) await keyAt(partitions, next++, (partition, key) => partition.put(key, value));
        };
        await Promise.all(Array.from({ length: FILL_OUTSTANDING }, fill));
        return () => keyAt(partitions, anyKey(), (partition, key) => partition.get(key));
      },
    },
  ],
]);

/** Throws a TypeError for a name that is not in `MODES`. */
export function modeNamed(name: string): Mode {
  const mode = MODES.get(name);
  if (mode === undefined) throw new TypeError(`there is no mode ${name}`);
  return mode;
}

function anyKey(): number {
  return Math.floor(Math.random() * KEYS);
}

/** Each key belongs to one partition. */
function keyAt<Result>(
  partitions: readonly Partition<Uint8Array>[],
  number: number,
  call: (partition: Partition<Uint8Array>, key: string) => Promise<Result>,
): Promise<Result> {
  const partition = partitions[number % partitions.length];
  if (partition === undefined) throw new TypeError('there is no partition');
  return call(partition, `key-${String(number).padStart(12, '0')}`);
}

function anyOf<Item>(items: readonly Item[]): Item {
  const item = items[Math.floor(Math.random() * items.length)];
  if (item === undefined) throw new TypeError('there is nothing to choose from');
  return item;
}
