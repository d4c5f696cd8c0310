/**
 * Tests erasure under faults: appends values with unique markers, erases some of them (the secrets), wipes the cluster,
 * and checks that no read or file still has an erased marker.
 */

import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Client, jsonCodec } from '@mendlog/client';
import { appendUnkeyed } from '@mendlog/client/internal';
import { markerOf, markersIn } from '@mendlog/sim';
import type { Run } from './run.ts';

const PARTITION = 'secrets';
const BATCH_RECORDS = 30;
const VALUES = { codec: jsonCodec<{ readonly marker: string; readonly isSecret: boolean }>() };

export class Secrets {
  readonly #run: Run;
  readonly #client: Client;
  /**
   * The acknowledged markers: `#kept` must stay, `#unerased` are secrets still to be erased, each with its record's
   * version, and `#erased` must be gone.
   */
  readonly #kept = new Set<string>();
  readonly #unerased = new Map<string, string>();
  readonly #erased = new Set<string>();
  #serial = 0;

  constructor(run: Run, client: Client) {
    this.#run = run;
    this.#client = client;
  }

  /** Appends a batch, and erases the secrets of the earlier ones by version. */
  async step(): Promise<void> {
    const partition = this.#client.partition(PARTITION, VALUES);
    const earlier = [...this.#unerased].slice(0, 1000);
    const values = Array.from({ length: BATCH_RECORDS }, (_, i) => ({
      marker: markerOf(++this.#serial),
      isSecret: i % 10 === 0,
    }));
    const isKeyed = this.#serial % (2 * BATCH_RECORDS) === 0;
    const results = await Promise.allSettled(
      values.map((value) =>
        isKeyed
          ? partition.append(value)
          : appendUnkeyed(this.#client, { partition: PARTITION, value: JSON.stringify(value) }),
      ),
    );
    for (const [i, { marker, isSecret }] of values.entries()) {
      const result = results[i];
      if (result?.status === 'fulfilled' && isSecret) this.#unerased.set(marker, result.value.version);
      else if (result?.status === 'fulfilled') this.#kept.add(marker);
    }
    const erasure = await partition
      .erase(
        earlier.map(([, version]) => version),
        { signal: this.#run.signal },
      )
      .catch(() => undefined);
    if (erasure?.isComplete) this.#noteErased(earlier.map(([marker]) => marker));
  }

  async tryWipe(): Promise<void> {
    const [outcome] = await Promise.allSettled([
      this.#client.cluster.wipe({ waitMs: 2000, signal: this.#run.signal }),
    ]);
    this.#run.count(outcome.status === 'fulfilled' ? 'wipes among faults' : 'wipes refused');
  }

  /**
   * Erases the remaining secrets by filter, wipes the cluster, and searches every file for erased markers. Call it only
   * when no `step()` is running.
   */
  async checkDisks(dataDirs: readonly string[]): Promise<void> {
    const [run, client] = [this.#run, this.#client];
    await this.checkScan(client);
    await run.until('an erasure', async () => (await client.erase(PARTITION, 'isSecret:true')).isComplete);
    this.#noteErased([...this.#unerased.keys()]);
    await run.until('a wipe', async () => {
      // Do what a wipe requires of an operator: repair corrupt records, and remove damaged stores that were set aside.
      await client.cluster.verify({ deep: true });
      for (const dataDir of dataDirs) await rm(join(dataDir, 'set-aside'), { recursive: true, force: true });
      return await client.cluster.wipe({ waitMs: 20_000, signal: run.signal });
    });
    for (const dataDir of dataDirs)
      for (const name of await readdir(dataDir, { recursive: true })) {
        const markers = markersIn(await readFile(join(dataDir, name)).catch(() => Buffer.alloc(0)), name);
        const left = markers.find((marker) => this.#erased.has(marker));
        if (left !== undefined) throw new Error(`after a wipe, ${join(dataDir, name)} has ${left}`);
        if (markers.length > 0) run.count('live markers found in files', markers.length);
      }
  }

  /**
   * Checks that a scan returns every kept marker and no erased one. `client` may be that of a cluster restored from a
   * backup, if that backup began after the last `step()`.
   */
  async checkScan(client: Client): Promise<void> {
    const found = new Set<string>();
    await this.#run.until('a scan of the secrets', async () => {
      for await (const { value } of client.partition(PARTITION, VALUES).scan()) found.add(value.marker);
    });
    for (const marker of this.#erased)
      if (found.has(marker)) throw new Error(`${marker} was erased, and is read`);
    for (const marker of this.#kept)
      if (!found.has(marker)) throw new Error(`${marker} was not erased, and is gone`);
  }

  #noteErased(markers: readonly string[]): void {
    for (const marker of markers) if (this.#unerased.delete(marker)) this.#erased.add(marker);
    this.#run.count('records erased', markers.length);
  }
}
