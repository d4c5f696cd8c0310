/** Scripts in which the replica that serves a tail fails it. */

import { type TailCursor, textCodec } from '@mendlog/client';
import { cursorFormatter, parseCursor, placeAt } from '@mendlog/transport/tail';
import { Disk, recordName } from '../cluster/disk.ts';
import { isolate } from '../faults/fault.ts';
import type { Operation } from '../history/history-line.ts';
import { refuseRecords } from './replica-steps.ts';
import {
  NO_HEALING,
  PARTITION,
  recordOf,
  required,
  ScriptedCluster,
  type Scripts,
} from './scripted-cluster.ts';

/** The time within which a tail advances while one node is down (I16). */
const DELIVERY_MS = 20_000;

export const TAIL_SCRIPTS: Scripts = {
  async 'a tail that resumes on a replaced store skips nothing'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const client = s.client('a');
    // The new store never gets the overwritten records, so its positions stay below the old cursor.
    for (let i = 0; i < 8; i++) recordOf(await client.put('key', { consistency: 'ALL' }));
    const before = await tailAtC(s);
    before.stop();
    const disk = new Disk(world);
    s.machine('c').replaceDisk(disk);
    await s.start('c', 0);
    await s.until('c has recovered', () => disk.isInSync);
    const append = await client.append({ consistency: 'ALL' });
    await new Follower(s, 'second consumer', before.cursor).expectDelivery(append);
  },

  async 'a tail leaves a replica that does not respond'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const tail = await tailAtC(s);
    isolate(s.cluster, s.machine('c'));
    await tail.expectDelivery(await s.client('a').append());
  },

  async 'a tail leaves a replica that is cut off from the others'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const tail = await tailAtC(s);
    s.cut('c', 'ab');
    await tail.expectDelivery(await s.client('a').append());
  },

  async 'a tail delivers the record that its replica has missed'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const tail = await tailAtC(s);
    refuseRecords(s, 'c');
    await tail.expectDelivery(await s.client('a').append());
  },
};

/** A running tail, with a client of its own. */
class Follower {
  /** The cursor of the last delivered record. */
  cursor: TailCursor;
  readonly #s: ScriptedCluster;
  readonly #delivered = new Set<string | null | undefined>();
  readonly #stop = new AbortController();

  constructor(s: ScriptedCluster, host: string, from: TailCursor) {
    this.#s = s;
    this.cursor = from;
    this.#follow(host, from).catch((error: unknown) =>
      s.expect('I14', this.#stop.signal.aborted, `a tail ends with ${error}`),
    );
  }

  has({ value }: Operation): boolean {
    return this.#delivered.has(value);
  }

  /** Checks that the tail delivers an acknowledged append in time, and then stops it. */
  async expectDelivery(append: Operation): Promise<void> {
    const problem = `the tail has not delivered ${recordName(recordOf(append))}`;
    await this.#s.world.eventually('I14', () => (this.has(append) ? undefined : problem), DELIVERY_MS);
    this.stop();
  }

  stop(): void {
    this.#stop.abort();
  }

  async #follow(host: string, from: TailCursor): Promise<void> {
    const partition = this.#s.connect(host).partition(PARTITION, { codec: textCodec });
    for await (const { value, cursor } of partition.tail({ from, signal: this.#stop.signal })) {
      this.#delivered.add(value);
      this.cursor = cursor;
    }
  }
}

/** Returns a tail that c serves, and that has delivered the latest record. Writes need no c, since a coordinates them. */
async function tailAtC(s: ScriptedCluster): Promise<Follower> {
  const { flushed } = s.machine('c').disk;
  const end = placeAt(flushed.arrivalEnd());
  const tail = new Follower(
    s,
    'consumer',
    cursorFormatter(PARTITION)({ counter: flushed.head(PARTITION), places: [end], timeMs: 0 }),
  );
  const append = await s.client('a').append({ consistency: 'ALL' });
  await s.until('the tail has caught up', () => tail.has(append));
  required(
    parseCursor(PARTITION, tail.cursor).from.places[0]?.store === end.store,
    'c does not serve the tail',
  );
  return tail;
}
