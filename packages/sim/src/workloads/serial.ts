import type { SerialRequest, SerialWrite } from '../invariants/serial-call.ts';
import { kindOfPartition } from '../scenario.ts';
import { erasureWorkloads } from './erasure.ts';
import { SerialClient } from './serial-client.ts';
import { serialImportWorkloads } from './serial-imports.ts';
import { ClientWorkload, type Workload, type WorkloadContext } from './workload.ts';

interface SharedState {
  /** The requests with an idempotency key that may have been stored, by partition. Any client repeats them. */
  readonly keyed: Map<string, SerialRequest[]>;
  /** Whether the operator drops the trimmed partition. That frees its idempotency keys, so none are used there. */
  readonly hasDrops: boolean;
}

const BACKOFF_MS_MAX = 200;

export function serialWorkloads(context: WorkloadContext): Workload[] {
  const { scenario, world } = context.cluster;
  const shared = {
    keyed: new Map(scenario.partitions.map((name) => [name, []])),
    hasDrops: world.randomOf('drops').chance(0.4),
  };
  return [
    ...Array.from({ length: scenario.clients }, (_, i) => new SerialWorkload(i + 1, context, shared)),
    ...scenario.partitions.filter(isTrimmed).map((name) => removals(name, context, shared)),
    ...(world.randomOf('erasers').chance(0.2)
      ? erasureWorkloads(context, { partition: 'erased@serial', clients: 2 })
      : []),
    ...(world.randomOf('imports').chance(0.3) ? serialImportWorkloads(context) : []),
  ];
}

function isTrimmed(partition: string): boolean {
  return kindOfPartition(partition) === 'trimmed';
}

class SerialWorkload extends ClientWorkload {
  readonly #number: number;
  readonly #shared: SharedState;
  readonly #partitions: readonly SerialClient[];

  constructor(number: number, context: WorkloadContext, shared: SharedState) {
    super(context, `client${number}`);
    this.#number = number;
    this.#shared = shared;
    this.#partitions = this.cluster.scenario.partitions.map(
      (name) => new SerialClient(number, { client: this.client, name }, context),
    );
  }

  async step(): Promise<void> {
    const { world, scenario } = this.cluster;
    const random = this.random;
    // A long pause of all clients lets the owner clean up its register.
    const isQuiet = world.seed % 4 === 0 && Math.floor(world.scheduler.nowMs / 500) % 6 === 2;
    await world.scheduler.sleep(isQuiet ? 1700 : random.unit() * scenario.thinkMsMax);
    await Promise.all(Array.from({ length: random.chance(0.15) ? 3 : 1 }, () => this.#operate()));
  }

  async write(): Promise<boolean> {
    for (const client of this.#partitions) {
      const writes = [{ key: null, value: client.newValue() }];
      if ((await client.write({ writes })).outcome !== 'ok') return false;
    }
    return true;
  }

  async read(): Promise<boolean> {
    if (this.#number > 1) return true;
    for (const client of this.#partitions) {
      for (const key of this.cluster.scenario.keys) if (!(await client.get(key))) return false;
      if (!(await client.scan())) return false;
    }
    return true;
  }

  #operate(): Promise<unknown> {
    const { scenario } = this.cluster;
    const random = this.random;
    const client = random.of(this.#partitions);
    const key = random.of(scenario.keys);
    const { name } = client.partition;
    const keyed = this.#shared.keyed.get(name) ?? [];
    const append = (): SerialWrite => ({ key: null, value: client.newValue() });
    const several = (): SerialWrite[] => [
      ...scenario.keys.filter(() => random.chance(0.5)).map((one) => this.#keyWrite(client, one, 0.6)),
      append(),
    ];
    const operations = {
      get: () => client.get(key),
      head: () => client.head(),
      scan: () => client.scan(() => this.#write(client, { writes: several() })),
      modify: () => client.modify(key, this.#how()),
      key: () => this.#write(client, { writes: [this.#keyWrite(client, key, 0.65)] }),
      append: () => this.#write(client, { writes: [append()] }),
      atHead: () =>
        this.#write(client, {
          writes: Array.from({ length: random.between(1, 2) }, append),
          ifHead: client.lastHead + random.of([0, 0, 0, 1]),
        }),
      atomic: () => this.#write(client, { writes: several() }),
      keyed: () => this.#write(client, { writes: several(), idempotencyKey: client.newValue() }),
      repeat: () => client.repeat(random.of(keyed.slice(-random.of([1, 3, 20]))), this.#how()),
    };
    const chosen = random.weighted({
      get: 20,
      head: 6,
      scan: scenario.hasScans ? 4 : 0,
      modify: 6,
      key: 35,
      append: 6,
      atHead: 10,
      atomic: 6,
      keyed: this.#shared.hasDrops && isTrimmed(name) ? 0 : 12,
      repeat: keyed.length === 0 ? 0 : 6,
    });
    return operations[chosen]();
  }

  #keyWrite(client: SerialClient, key: string, conditionRate: number): SerialWrite {
    const random = this.random;
    const seen = random.chance(0.15) ? null : (client.versions.get(key) ?? null);
    return {
      key,
      value: random.chance(0.3) ? null : client.newValue(),
      expected: random.chance(conditionRate) ? seen : undefined,
    };
  }

  async #write(client: SerialClient, request: SerialRequest): Promise<void> {
    const { outcome } = await client.write(request, this.#how());
    if (request.idempotencyKey !== undefined && (outcome === 'ok' || outcome === 'unknown'))
      this.#shared.keyed.get(client.partition.name)?.push(request);
    // Back off, or calls that fail immediately would make up most of a run.
    if (outcome === 'fail') await this.world.scheduler.sleep(this.random.below(BACKOFF_MS_MAX));
  }

  #how(): { consistency: 'QUORUM' | 'ONE' | 'ALL'; signal: AbortSignal | undefined } {
    const signal = this.impatience(60);
    return { consistency: this.random.weighted({ QUORUM: 12, ONE: 1, ALL: 1 }), signal };
  }
}

/** An operator who trims a partition, up to and beyond its head, limits its records and drops it. */
function removals(
  name: string,
  { cluster, monitors, recorder }: WorkloadContext,
  shared: SharedState,
): Workload {
  const { world } = cluster;
  const random = world.randomOf('removals');
  const client = cluster.connect('operator');
  const partition = client.partition(name);
  // This limit is never reached. Incrementing it makes each setting unique.
  let maxBytes = 1_000_000_000;
  const changes = {
    trim: () =>
      partition.trim(Math.max(1, (monitors.serial.get(name)?.publishedTo ?? 0) + random.between(-6, 4))),
    limit: () => partition.update({ retention: { maxRecords: random.of([2, 8]), maxBytes: maxBytes++ } }),
    drop: () => partition.drop(),
  };
  return {
    async step() {
      await world.scheduler.sleep(random.below(600));
      const chosen = random.weighted({ trim: 6, limit: 1, drop: shared.hasDrops ? 3 : 0 });
      world.count(`serial ${chosen} ${(await recorder.attempt('change', changes[chosen])).outcome}`);
    },
    close: client.close,
  };
}
