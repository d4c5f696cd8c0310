/** The workloads that --mode selects. Add an entry here for a new kind of call. */
import { roundRobin } from '../comparison/system.ts';
import type { LoadClients } from './load-clients.ts';

/** Keys that puts and gets are spread over, all partitions together. */
const KEYS = 100_000;
/** Puts in flight while the keys are filled. */
const FILL_OUTSTANDING = 2048;

/** One call, which the load awaits; it counts as one record. */
export type Call = () => Promise<unknown>;

interface Mode {
  readonly what: string;
  /** Writes what the calls need. */
  prepare?(target: LoadClients): Promise<void>;
  call(target: LoadClients): Promise<unknown>;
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
    call: (target) => put(target, anyKey()),
  },
  get: {
    what: `partition.get(key), ${KEYS} keys, all of them put before`,
    async prepare(target) {
      let next = 0;
      const fill = async () => {
        while (next < KEYS) await put(target, next++);
      };
      await Promise.all(Array.from({ length: FILL_OUTSTANDING }, fill));
    },
    call: (target) => get(target, anyKey()),
  },
};

/** Prepares the cluster for a mode, and resolves to the call to measure. */
export async function beginMode(name: string, target: LoadClients): Promise<Call> {
  const mode = MODES[name];
  if (mode === undefined) throw new TypeError(`there is no mode ${name}`);
  await mode.prepare?.(target);
  return () => mode.call(target);
}

function anyKey(): number {
  return Math.floor(Math.random() * KEYS);
}

/** Each key belongs to one partition. */
function put({ partitions, value }: LoadClients, number: number): Promise<unknown> {
  return roundRobin(partitions, number).put(keyOf(number), value);
}

function get({ partitions }: LoadClients, number: number): Promise<unknown> {
  return roundRobin(partitions, number).get(keyOf(number));
}

function keyOf(number: number): string {
  return `key-${String(number).padStart(12, '0')}`;
}

function anyOf<Item>(items: readonly Item[]): Item {
  return roundRobin(items, Math.floor(Math.random() * items.length));
}
