/** Scripts in which a tail would skip a record, or deliver it out of order, if its replica broke one rule. */

import { type Client, type TailCursor, textCodec } from '@mendlog/client';
import { packItems } from '@mendlog/core';
import { cursorFormatter, placeAt } from '@mendlog/transport/tail';
import { Disk, recordName, type StoredRecord } from '../cluster/disk.ts';
import { Deliveries } from '../invariants/deliveries.ts';
import type { World } from '../world/world.ts';
import { HEALING_CALLS, plant, refuseRecords } from './replica-steps.ts';
import {
  NO_HEALING,
  PARTITION,
  recordOf,
  required,
  ScriptedCluster,
  type Scripts,
  TRIMMED_PARTITION,
} from './scripted-cluster.ts';

/** The time within which a tail advances while one node is down (I16). */
const DELIVERY_MS = 10_000;

export const TAIL_SCRIPTS: Scripts = {
  async 'a tail leaves a replica that cannot catch up'(world) {
    const { s, tail, client } = await tailAtC(world);
    refuseRecords(s, 'c');
    s.refuse('abc', ...HEALING_CALLS);
    recordOf(await client.append());
    await tail.check();
  },

  async 'a tail leaves a replica whose disk hangs'(world) {
    const { s, tail, client } = await tailAtC(world);
    s.machine('c').disk.hang();
    recordOf(await client.append());
    await tail.check();
  },

  async 'a tail delivers the record that its replica has missed'(world) {
    const { s, tail, client } = await tailAtC(world);
    // By then, the rounds that follow a change are over.
    await s.sleep(6000);
    refuseRecords(s, 'c');
    recordOf(await client.append());
    await tail.check();
  },

  async 'a tail delivers a record that its replica has missed before a later one'(world) {
    const { s, tail, client } = await tailAtC(world);
    s.refuse('c', ...HEALING_CALLS, 'peer.fill');
    await s.writeWithout('c', () => client.append());
    recordOf(await client.append({ consistency: 'ALL' }));
    await tail.check();
  },

  async 'a record that only its replica has does not let a tail pass later writes'(world) {
    const { s, tail, client } = await tailAtC(world);
    refuseRecords(s, 'c');
    s.refuse('c', 'peer.heads');
    await plant(s, 'c', 100);
    await s.sleep(50);
    recordOf(await client.append());
    const { version } = recordOf(await client.append());
    const { frame } = required(s.monitors.ledger.find(PARTITION, version), 'the append is not stored');
    await s.node('c').storage.store.apply([packItems(PARTITION, [frame])], []);
    await tail.check();
  },

  async 'a replica that has lost its disk is no witness'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const client = s.client('a');
    const ends = [s.refuse('abc', ...HEALING_CALLS), s.refuse('a', 'peer.states')];
    await s.writeWithout('c', () => client.append());
    s.machine('b').replaceDisk(new Disk(world));
    await s.start('b');
    const later = recordOf(await client.append());
    await s.until('all have the later record', () => s.holdersOf(later) === 'abc');
    const tail = new Follower(s).resume('c');
    await s.sleep(1000);
    for (const end of ends) end();
    await tail.check();
  },

  async 'a tail that fails over between two late records delivers both'(world) {
    const { s, tail } = await tailAtC(world);
    tail.stop();
    const late = [await plant(s, 'abc', 1), await plant(s, 'abc', 2)];
    await tail.resume('c', 1).check(late.slice(0, 1));
    await s.stop('c');
    await tail.resume('a').check(late);
  },

  async 'a tail that returns to a replica gets the record that only this one had'(world) {
    const { s, tail, client } = await tailAtC(world);
    tail.stop();
    const { flushed } = s.machine('c').disk;
    const counter = flushed.head(PARTITION);
    const alone = await plant(s, 'c', counter + 1);
    const places = [...'ca'].map((id) => placeAt(s.machine(id).disk.flushed.arrivalEnd()));
    tail.cursor = cursorFormatter(PARTITION)({ counter, places, timeMs: 0 });
    await s.stop('c');
    for (let i = 0; i < 3; i++) recordOf(await client.append());
    await tail.resume('a').check();
    await s.start('c');
    await s.repair('c');
    await s.until('the replicas have converged', () => s.holdersOf(alone) === 'abc');
    await tail.resume('c').check([alone]);
  },

  async 'a tail whose stores are all replaced skips nothing'(world) {
    const { s, tail, client } = await tailAtC(world);
    // The new stores never get the overwritten records, so their positions stay below the old cursor.
    for (let i = 0; i < 8; i++) recordOf(await client.put('key', { consistency: 'ALL' }));
    const end = s.refuse('b', 'peer.states');
    const late = await plant(s, 'b', 1);
    await s.sleep(8000);
    recordOf(await client.append({ consistency: 'ALL' }));
    await tail.check();
    end();
    await s.repair('b');
    await s.until('the replicas have converged', () => s.holdersOf(late) === 'abc');
    for (const id of 'abc') {
      const disk = new Disk(world);
      s.machine(id).replaceDisk(disk);
      await s.start(id, 1000);
      await s.until(`${id} has recovered`, () => disk.isInSync);
    }
    await tail.resume().check([late]);
  },

  async 'a running tail that goes back to its time repeats nothing'(world) {
    const s = await ScriptedCluster.start(world);
    // Without witnesses, the cursor has a place only in a.
    s.refuse('bc', 'peer.states');
    const client = s.client('b');
    const reader = s.cluster.connect('consumer', { consistency: 'ONE' });
    const tail = reader.partition(PARTITION, { codec: textCodec }).tail({ from: 'start' });
    for (const stops of ['a', '']) {
      const { value } = await client.append();
      s.expect('I14', (await tail.next()).value?.value === value, 'a tail repeats a record');
      await s.stop(stops);
    }
  },

  async 'a tail delivers a record that is written before it is first read'(world) {
    const s = await ScriptedCluster.start(world);
    const client = s.client();
    const tail = s.connect('consumer').partition(PARTITION, { codec: textCodec }).tail();
    await s.sleep(100);
    const { value } = await client.append();
    await s.sleep(500);
    const first = tail.next();
    await s.sleep(500);
    recordOf(await client.append());
    s.expect('I42', (await first).value?.value === value, 'a tail begins after its call');
  },

  async 'a tail is told of the records that were trimmed before it read them'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { partitions: [TRIMMED_PARTITION] });
    const client = s.client('a', TRIMMED_PARTITION);
    recordOf(await client.append());
    const tail = new Follower(s);
    await tail.resume().check();
    await client.partition.trim(recordOf(await client.append()).version.counter);
    await tail.resume().check();
  },

  async 'a pattern tail that resumes within its backlog skips no partition'(world) {
    const partitions = ['strict-1', 'strict-2'];
    const s = await ScriptedCluster.start(world, 'abc', { partitions });
    for (const partition of partitions) recordOf(await s.client('a', partition).append());
    await s.sleep(100);
    const tail = new Follower(s).resume('a', 1);
    await s.until('the tail has delivered a record', () => tail.cursor !== 'start');
    await tail.resume().check();
  },
};

/** A tail of the script's partitions, which resumes from its cursor in a new process each time. */
class Follower {
  /** The cursor of the last delivered record. */
  cursor: TailCursor | 'start' = 'start';
  readonly #s: ScriptedCluster;
  readonly #deliveries: Deliveries;
  #stop = new AbortController();
  #processes = 0;

  constructor(s: ScriptedCluster) {
    this.#s = s;
    this.#deliveries = new Deliveries('tail', s);
  }

  /** Starts a process that reaches only the nodes `ids`, and that ends after `recordsMax` records. */
  resume(ids = 'abc', recordsMax = Number.POSITIVE_INFINITY): this {
    const client = this.#s.connect(`consumer${++this.#processes}`, ids);
    this.stop();
    this.#stop = new AbortController();
    const { signal } = this.#stop;
    this.#follow(client, recordsMax, signal).catch((error: unknown) =>
      this.#s.expect('I14', signal.aborted, `a tail ends with ${error}`),
    );
    return this;
  }

  /** Checks that the tail delivers the acknowledged records in time and in order, and these too. Then stops it. */
  async check(planted: readonly StoredRecord[] = []): Promise<void> {
    await this.complete(planted);
    this.#deliveries.checkOrder(this.#s.cluster.scenario.partitions);
    this.stop();
  }

  async complete(planted: readonly StoredRecord[] = []): Promise<void> {
    const missing = (): string | undefined => {
      const record = planted.find((one) => !this.#deliveries.has(one));
      return record
        ? `a tail lacks ${recordName(record)}`
        : this.#deliveries.missing(this.#s.cluster.scenario.partitions);
    };
    await this.#s.world.eventually('I14', missing, DELIVERY_MS);
  }

  stop(): void {
    this.#stop.abort();
  }

  async #follow(client: Client, recordsMax: number, signal: AbortSignal): Promise<void> {
    const { partitions } = this.#s.cluster.scenario;
    const { onBegin, onGap, onLost } = this.#deliveries;
    const options = { from: this.cursor, signal, onBegin, onGap, onLost };
    const tail =
      partitions.length > 1
        ? client.tail(partitions, { ...options, codec: textCodec })
        : client.partition(partitions[0] as string, { codec: textCodec }).tail(options);
    let count = 0;
    for await (const { partition, version, cursor } of tail) {
      this.#deliveries.add(partition, version);
      this.cursor = cursor;
      if (++count >= recordsMax) return;
    }
  }
}

/** Starts a cluster, and a tail that c serves and that has caught up. Writes need no c, since a coordinates them. */
async function tailAtC(world: World) {
  const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
  const client = s.client('a');
  for (let i = 0; i < 3; i++) recordOf(await client.append({ consistency: 'ALL' }));
  const tail = new Follower(s).resume('c');
  await tail.complete();
  return { s, tail, client };
}
