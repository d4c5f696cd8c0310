/**
 * Clients that append, erase and read, and send late retries of appends that they have erased.
 *
 * I30: no quorum read that begins after an acknowledged erase returns the record, and no store holds it together with
 * its eraser (the record that replaces it). Every other acknowledged record stays, and reaches a tail. I31: after a
 * wipe, no node's drive has an erased value.
 */

import { type Client, textCodec } from '@mendlog/client';
import { appendUnkeyed, poolOf } from '@mendlog/client/internal';
import { draftOf, encodeDrafts } from '@mendlog/core';
import { besideItsEraser } from '../invariants/erasers.ts';
import { markerOf, residueOn } from '../storage/markers.ts';
import type { Random } from '../world/random.ts';
import { attempt } from './attempt.ts';
import type { Workload, WorkloadContext } from './workload.ts';

const QUORUM = { consistency: 'QUORUM' } as const;

interface Appended {
  readonly value: string;
  readonly version: string;
  readonly hasKey: boolean;
  state: 'live' | 'in doubt' | 'erased';
}

export function erasureWorkloads(
  { cluster }: WorkloadContext,
  { partition = 'keyed-1', clients = cluster.scenario.clients } = {},
): Workload[] {
  const calls = new ErasingCalls(cluster, partition);
  return Array.from({ length: clients }, (_, i) => {
    const client = cluster.connect(`client${i + 1}`);
    const random = cluster.world.randomOf(`client${i + 1}`);
    if (i === 0) void calls.follow(client);
    return {
      step: () => calls.step(client, random),
      read: () => calls.read(client),
      close: client.close,
      ...(i === 0 && { epilogue: () => calls.finish(client) }),
    };
  });
}

class ErasingCalls {
  readonly #cluster: WorkloadContext['cluster'];
  readonly #partition: string;
  readonly #records: Appended[] = [];
  readonly #tailed = new Set<string>();
  #serial = 0;

  constructor(cluster: WorkloadContext['cluster'], partition: string) {
    this.#cluster = cluster;
    this.#partition = partition;
  }

  async step(client: Client, random: Random): Promise<void> {
    await this.#cluster.world.scheduler.sleep(random.below(150));
    const kind = random.weighted({ append: 4, erase: 3, read: 3 });
    const record = this.#records[random.below(this.#records.length)];
    if (kind === 'append' || record === undefined) await this.#append(client, random.chance(0.5));
    else if (kind === 'erase') await this.#erase(client, record, random.chance(0.3));
    else await this.read(client);
  }

  /**
   * Reads the partition at QUORUM, and checks it against the erasures so far. Resolves to whether the read succeeded.
   */
  async read(client: Client): Promise<boolean> {
    const { world, members } = this.#cluster;
    const before = this.#records.map((record) => ({ record, wasErased: record.state === 'erased' }));
    const values = await attempt(world, 'read beside erasures', this.#valuesOf(client));
    if (values === undefined) return false;
    for (const value of values) this.#expectNoEraser(value);
    for (const { record, wasErased } of before) {
      if (wasErased && values.has(record.value)) this.#violated(`${record.version} was erased, and is read`);
      if (record.state === 'live' && !values.has(record.value))
        this.#violated(`${record.version} was not erased, and is gone`);
    }
    for (const both of members.flatMap(({ disk }) => besideItsEraser(disk.flushed) ?? []))
      this.#violated(both);
    return true;
  }

  /** Keeps one tail open for the whole run. */
  async follow(client: Client): Promise<void> {
    const follow = async (): Promise<void> => {
      for await (const { value = '' } of client
        .partition(this.#partition, { codec: textCodec })
        .tail({ from: 'start', onGap() {}, onLost() {} })) {
        this.#expectNoEraser(value);
        this.#tailed.add(value);
      }
    };
    for (;;) {
      await attempt(this.#cluster.world, 'tail', follow());
      await this.#cluster.world.scheduler.sleep(1000);
    }
  }

  /**
   * Checks that the tail has delivered every live record. Then erases records while one replica is down, and starts
   * wipes before that replica has been repaired.
   */
  async finish(client: Client): Promise<void> {
    const cluster = this.#cluster;
    const { world } = cluster;
    await world.eventually('I30', () => {
      const skipped = this.#records.find(({ state, value }) => state === 'live' && !this.#tailed.has(value));
      return skipped && `a tail has skipped ${skipped.version}`;
    });
    const stale = world.randomOf('epilogue').of(cluster.replicasOf(this.#partition));
    await attempt(world, 'pause', client.cluster.pauseRepair());
    await stale.shutDown();
    for (const record of this.#records.filter(({ state }) => state === 'live').slice(0, 4))
      await this.#erase(client, record, false);
    for (const { connection } of poolOf(client).nodesFor(this.#partition))
      await attempt(world, 'hint drop', connection.call.hints.drop.mutate({}));
    await stale.start();
    await world.scheduler.sleep(2000);
    const hasDrives = stale.disk.volume !== undefined;
    if (hasDrives) await this.#wipe(client);
    await this.read(client);
    if (!hasDrives) return;
    await world.eventually('I31', async () => {
      await attempt(world, 'resume', client.cluster.resumeRepair());
      return await this.#wipe(client);
    });
  }

  /**
   * Wipes the cluster, and checks that no erased value is left on a drive. Resolves to the error text if the wipe
   * fails.
   */
  async #wipe(client: Client): Promise<string | undefined> {
    const { world, members } = this.#cluster;
    const failure = await client.cluster.wipe({ waitMs: 1000 }).then(() => undefined, String);
    if (failure !== undefined) return failure;
    world.count('wipe ok');
    const erased = new Set(this.#records.flatMap(({ state, value }) => (state === 'erased' ? value : [])));
    for (const { id, disk } of members) {
      const residue = disk.volume && residueOn(disk.volume, erased);
      if (residue !== undefined) world.violated('I31', `${id}: ${residue}`);
    }
    return undefined;
  }

  async #append(client: Client, hasKey: boolean): Promise<void> {
    const { world } = this.#cluster;
    const value = markerOf(++this.#serial);
    const written = await attempt(
      world,
      'append',
      hasKey
        ? client.partition(this.#partition, { codec: textCodec }).append(value, QUORUM)
        : appendUnkeyed(client, { partition: this.#partition, value, ...QUORUM }),
    );
    if (written !== undefined) this.#records.push({ value, version: written.version, hasKey, state: 'live' });
  }

  async #erase(client: Client, record: Appended, sendsLateAttempt: boolean): Promise<void> {
    const { world } = this.#cluster;
    if (record.state === 'live') record.state = 'in doubt';
    const result = await attempt(world, 'erase', client.partition(this.#partition).erase([record.version]));
    if (result?.isComplete) record.state = 'erased';
    const appendKey = result?.erased[0]?.appendKey;
    if (appendKey === undefined || !record.hasKey || !sendsLateAttempt) return;
    const append = {
      id: Buffer.from(appendKey, 'hex'),
      attempt: world.randomOf('late attempts').of([0, 1, 2, 254, 255]),
    };
    const packed = encodeDrafts([
      {
        partition: this.#partition,
        drafts: [draftOf({ value: Buffer.from(record.value), append })],
        floor: 0,
      },
    ]);
    await attempt(
      world,
      'late attempt',
      poolOf(client).request(this.#partition, ({ call }) => call.batches.write.mutate({ packed, ...QUORUM })),
    );
  }

  async #valuesOf(client: Client): Promise<Set<string>> {
    const random = this.#cluster.world.randomOf('reads');
    const records = random.chance(0.3)
      ? client.search(this.#partition, '', { ...QUORUM, codec: textCodec })
      : client
          .partition(this.#partition, { codec: textCodec })
          .scan({ ...QUORUM, reverse: random.chance(0.3) });
    return new Set(await Array.fromAsync<{ value: string }, string>(records, ({ value }) => value));
  }

  #expectNoEraser(value: string): void {
    if (!value.startsWith('MARK')) this.#violated(`a reader has got the eraser ${value}`);
  }

  #violated(message: string): void {
    this.#cluster.world.violated('I30', message, this.#partition);
  }
}
