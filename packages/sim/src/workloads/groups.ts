/**
 * Three workers that share more partitions than they have slots, some of which always fail.
 *
 * I29: no worker exceeds its concurrency, and every acknowledged record of the other partitions is handled. On the
 * healed cluster, replacing the workers and stopping a node in the middle of a backlog repeats nothing.
 */
import type { Client } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import type { Workload, WorkloadContext } from './workload.js';

const WORKERS = [1, 2, 3];
const CONCURRENCY = 2;
const TENANTS = 8;
/** Two sweeps. */
const CATCH_UP_MS = 130_000;
const BACKLOG = 40;

interface Worker {
  readonly client: Client;
  readonly stop: AbortController;
  readonly ended: Promise<void>;
}

export class GroupsWorkload implements Workload {
  readonly #context: WorkloadContext;
  readonly #operator: Client;
  readonly #workers = new Map<number, Worker>();
  /** Records as `PARTITION/VERSION`. */
  readonly #acknowledged: string[] = [];
  readonly #handled: string[] = [];

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#operator = context.cluster.connect('operator');
    for (const number of WORKERS) this.#start(number);
  }

  async step(): Promise<void> {
    const { random, scheduler } = this.#context.cluster.world;
    if (random.chance(0.05)) {
      const number = random.of(WORKERS);
      // A client that is closed first can neither commit nor release, like a process that has crashed.
      if (random.chance(0.3)) void this.#workers.get(number)?.client.close();
      this.#workers.get(number)?.stop.abort();
      this.#start(number);
    }
    const names = ['tenant', 'failing'].map((kind) => `group.${kind}${random.below(TENANTS)}`);
    await Promise.all([...names.map((name) => this.#append(name)), scheduler.sleep(random.below(200))]);
  }

  async read(): Promise<boolean> {
    const missing = (): string | undefined => {
      const record = this.#acknowledged.find(
        (one) => !one.includes('failing') && !this.#handled.includes(one),
      );
      return record && `no worker has handled ${record}`;
    };
    await this.#context.cluster.world.eventually('I29', missing, CATCH_UP_MS);
    return true;
  }

  async epilogue(): Promise<void> {
    const { world, machines } = this.#context.cluster;
    const handled = (): string[] => this.#handled.filter((record) => record.startsWith('group.backlog'));
    await this.#stopAll();
    await Promise.all(Array.from({ length: BACKLOG }, () => this.#append('group.backlog')));
    this.#start(1);
    await world.eventually('I29', () =>
      handled().length > 0 ? undefined : 'a new partition is not consumed',
    );
    await this.#stopAll();
    await world.random.of(machines).shutDown();
    this.#start(2);
    await this.read();
    const repeats = handled().length - new Set(handled()).size;
    if (repeats > 0) world.violated('I29', `a deploy repeats ${repeats} committed records`);
    world.count('deploy');
  }

  async close(): Promise<void> {
    await this.#stopAll();
    await this.#operator.close();
  }

  async #stopAll(): Promise<void> {
    for (const { stop } of this.#workers.values()) stop.abort();
    await Promise.all([...this.#workers.values()].map(({ ended }) => ended));
  }

  async #append(name: string): Promise<void> {
    await this.#context.recorder.attempt('change', async () => {
      const { version } = await this.#operator.partition(name).append(0);
      this.#acknowledged.push(`${name}/${version}`);
    });
  }

  #start(number: number): void {
    const { cluster } = this.#context;
    const { world } = cluster;
    const [client, stop] = [cluster.connect(`consumer${number}`), new AbortController()];
    let running = 0;
    const ended = client
      .consume(
        'group.*',
        'deliver',
        async (records, { partition, markHandled }) => {
          if (++running > CONCURRENCY) world.violated('I29', `worker ${number} runs ${running} handlers`);
          await world.scheduler.sleep(world.random.of([5, 50, 200]));
          running--;
          for (const record of records) {
            if (partition.includes('failing') || world.random.chance(0.05))
              throw new Error('the handler fails');
            this.#handled.push(`${partition}/${record.version}`);
            markHandled(record);
            world.count('record consumed');
          }
        },
        { concurrency: CONCURRENCY, batchRecordsMax: 3, signal: stop.signal, onError() {}, onGap() {} },
      )
      .catch((thrown: unknown) => {
        if (!stop.signal.aborted) world.violated('I29', `a worker ends: ${toMendlogError(thrown).message}`);
      })
      .finally(() => client.close());
    this.#workers.set(number, { client, stop, ended });
  }
}
