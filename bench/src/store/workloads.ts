/** What the store suite does to one store. Lower figures are better. */
import { randomBytes } from 'node:crypto';
import {
  allRows,
  encodeFrame,
  LIMITS,
  type LogRecord,
  originFromBits,
  type PackedGroup,
  packItems,
  putKey,
  rangeOfCounters,
  type Store,
  unpackIndexedRows,
} from '@mendlog/core';
import { planQuery, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import type { LmdbStore } from '@mendlog/storage';

export interface TrialOptions {
  readonly checkout: string;
  /** A name of `WORKLOADS`. */
  readonly workload: string;
  readonly records: number;
  /** The file with the lines of the logs workload. */
  readonly log: string;
  readonly idleSeconds: number | undefined;
  readonly dataDir: string;
}

interface Trial {
  readonly store: LmdbStore;
  /** Resolves when the background work for everything written is done. */
  settle(): Promise<void>;
  /** Records the CPU time of all threads, in microseconds per unit. */
  cost(name: string, units: number, work: () => unknown): Promise<void>;
  /** Records the size of the directory. */
  disk(name: string): void;
}

/** Prepares the input once, for all trials. */
type Workload = (input: {
  records: number;
  lines: () => readonly Uint8Array[];
}) => (trial: Trial) => Promise<void>;

const BATCH = 1024;
const READS = 5000;
const ORIGIN = originFromBits(7n);
const NOISE = randomBytes(1 << 24);
const randomValue = (i: number): Uint8Array => NOISE.subarray(256 * (i & 0xffff), 256 * ((i & 0xffff) + 1));
const scattered = (i: number, count: number): number => (i * 104_729) % count;

interface Shape {
  readonly partitions?: number;
  /** The writers alternate by batch, and their clocks differ. */
  readonly writers?: number;
  /** Each key has a suffix of its own, as in the writes of a token. */
  readonly isBound?: boolean;
  readonly value?: (i: number) => Uint8Array;
  readonly key?: (i: number) => string;
}

function batchesOf(
  records: number,
  { partitions = 1, writers = 1, isBound, value = randomValue, key }: Shape,
): PackedGroup[][] {
  return Array.from({ length: Math.ceil(records / BATCH) }, (_, batch) => {
    const groups = new Map<string, Uint8Array[]>();
    for (let i = batch * BATCH; i < Math.min(records, (batch + 1) * BATCH); i++) {
      const [partition, counter] = [`p${i % partitions}`, Math.floor(i / partitions) + 1];
      const id = Buffer.alloc(16, 0x80);
      id.writeUIntBE(1e12 + (counter >> 12) * 100 - (batch % writers) * 7, 0, 6);
      id.writeUInt16BE(0x7000 | (counter & 0xfff), 6);
      if (isBound) id.set(NOISE.subarray(i, i + 8), 8);
      const keyed: Partial<LogRecord> = key === undefined ? { append: { id, attempt: 0 } } : { key: key(i) };
      const frames = groups.getOrInsert(partition, []);
      frames.push(
        encodeFrame({
          version: { counter, origin: ORIGIN },
          timeMs: 1e12 + batch,
          value: value(i),
          ...keyed,
        }),
      );
    }
    return Array.from(groups, ([partition, frames]) => packItems(partition, frames));
  });
}

function writing(
  records: number,
  shape: Shape,
  then?: (trial: Trial) => Promise<void>,
): ReturnType<Workload> {
  const batches = batchesOf(records, shape);
  return async (trial) => {
    await trial.cost('write', records, async () => {
      for (const groups of batches) await trial.store.apply(groups, []);
      await trial.settle();
    });
    trial.disk('disk');
    await then?.(trial);
  };
}

async function readAndTrim(trial: Trial, records: number): Promise<void> {
  const { store, cost } = trial;
  const pages = (read: (range: ReturnType<typeof rangeOfCounters>) => unknown) => () => {
    for (let from = 1; from <= records; from += 1000) read(rangeOfCounters({ from, to: from + 999 }));
  };
  await cost('read by id', READS, () => {
    for (let i = 0; i < READS; i++) store.read('p0', { counter: 1 + scattered(i, records) });
  });
  const scan = pages((range) => store.readRange('p0', range, LIMITS.messageBytesMax));
  const list = pages((range) => store.list('p0', range));
  await cost('scan', records, scan);
  await cost('list', records, list);
  await trim(trial, records);
}

async function trim({ store, settle, cost, disk }: Trial, records: number): Promise<void> {
  await cost('trim', 0.9 * records, () => store.trim('p0', Math.floor(0.9 * records)).then(settle));
  disk('disk after trimming 90%');
}

function search(store: Store, text: string): void {
  const query = loadMatcher().compilePlan(planQuery(text)).on('', readingOf());
  for (const [index, digest] of unpackIndexedRows(store.rows('p0', 1, [allRows(1)])))
    for (const { blocks } of store.compressedRanges?.(
      'p0',
      { level: 1, index, digest },
      query.requiredTokens(),
    ) ?? [])
      for (const { read } of blocks) query.match(read() ?? packItems('p0', []));
}

export const WORKLOADS: Readonly<Record<string, Workload>> = {
  appends: ({ records }) => writing(records, {}, (trial) => readAndTrim(trial, records)),
  'four writers': ({ records }) => writing(records, { writers: 4 }),
  token: ({ records }) => writing(records, { isBound: true }),
  '256 partitions': ({ records }) => writing(records, { partitions: 256 }),
  '10,000 partitions': ({ records }) => writing(Math.floor(records / 2), { partitions: 10_000 }),

  puts({ records }) {
    const keys = Math.floor(records / 2);
    const key = (i: number): string => `user-${scattered(i, keys)}`;
    const wanted = Array.from({ length: 1000 }, (_, batch) =>
      packItems(
        'p0',
        Array.from({ length: 50 }, (_, i) => putKey(key(7919 * (50 * batch + i)))),
      ),
    );
    const written = (i: number): string => key(i < keys ? i : NOISE.readUInt32BE(i) % keys);
    return writing(records, { key: written }, async ({ store, cost }) => {
      const lookUp = (bytesMax: number): void => {
        for (const group of wanted) store.keyHoldings([group], bytesMax);
      };
      await cost('get', 50_000, () => lookUp(LIMITS.messageBytesMax));
      await cost('key state', 50_000, () => lookUp(0));
    });
  },

  'trimmed keys'({ records }) {
    const key = (i: number): string => `session-${NOISE.toString('hex', i % 1e7, (i % 1e7) + 16)}`;
    return writing(records, { key }, (trial) => trim(trial, records));
  },

  logs({ records, lines }) {
    const all = lines();
    return writing(records, { value: (i) => all[i % all.length] as Uint8Array }, async (trial) => {
      await trial.cost('search for an absent word', 20, () => {
        for (let i = 0; i < 20; i++) search(trial.store, `absent${i}`);
      });
      await trial.cost('search for "error"', 1, () => search(trial.store, 'error'));
      await readAndTrim(trial, records);
    });
  },
};
