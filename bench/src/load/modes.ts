/** The workloads that --mode selects. Add an entry here for a new kind of call. */
import type { Partition } from '@mendlog/client';
import { roundRobin } from '../comparison/system.ts';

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
  /** Writes what the calls need. */
  prepare?(target: ModeTarget): Promise<void>;
  call(target: ModeTarget): Promise<unknown>;
}

export const MODES: Readonly<Record<string, Mode>> = {
  append: {
    what: 'partition.append(value)',
    call: ({ partitions, value }) => anyOf(partitions).append(value),
  },
  'append-causal': {
    what: "partition.append(value, { order: 'causal' })",
    call: ({ partitions, value }) => anyOf(partitions).append(value, { order: 'causal' }),
  },
  put: {
    what: `partition.put(key, value), ${KEYS} keys`,
    call: ({ partitions, value }) =>
      keyAt(partitions, anyKey(), (partition, key) => partition.put(key, value)),
  },
  get: {
    what: `partition.get(key), ${KEYS} keys, all of them put before`,
    async prepare({ partitions, value }) {
      let next = 0;
      const fill = async () => {
        while (next < KEYS) await keyAt(partitions, next++, (partition, key) => partition.put(key, value));
      };
      await Promise.all(Array.from({ length: FILL_OUTSTANDING }, fill));
    },
    call: ({ partitions }) => keyAt(partitions, anyKey(), (partition, key) => partition.get(key)),
  },
};

/** Prepares the cluster for a mode, and resolves to the call to measure. */
export async function beginMode(name: string, target: ModeTarget): Promise<Call> {
  const mode = MODES[name];
  if (mode === undefined) throw new TypeError(`there is no mode ${name}`);
  await mode.prepare?.(target);
  return () => mode.call(target);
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
  return call(roundRobin(partitions, number), `key-${String(number).padStart(12, '0')}`);
}

function anyOf<Item>(items: readonly Item[]): Item {
  return roundRobin(items, Math.floor(Math.random() * items.length));
}
