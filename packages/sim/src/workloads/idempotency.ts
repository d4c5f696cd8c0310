/**
 * Clients that append under the same idempotency keys, at once and long after each other, and often give up halfway.
 *
 * I25: all responses for a key name one version, and only calls with that record's value succeed. In the end the
 * replicas hold exactly that record, unless it was trimmed.
 * I10: the acknowledged appends of a burst, with and without keys, have ascending versions.
 */
import { type Client, textCodec } from '@mendlog/client';
import { formatVersion, toMendlogError } from '@mendlog/core';
import { isExpected } from '../history/error-outcome.ts';
import { differenceOf, finalReadOf } from '../invariants/final-state.ts';
import type { Random } from '../world/random.ts';
import { versionOf } from './recorder.ts';
import type { Workload, WorkloadContext } from './workload.ts';

const KEYED_PARTITION = 'keyed-1';
const BURST_PARTITION = 'keyed-2';
/** The interval at which all clients move on to a new idempotency key. */
const KEY_MS = 150;

interface Response {
  readonly version: string;
  readonly value: string;
  readonly isConflict: boolean;
}

export function idempotencyWorkloads(context: WorkloadContext): Workload[] {
  const { cluster } = context;
  const calls = new KeyedCalls(context);
  return Array.from({ length: cluster.scenario.clients }, (_, i) => {
    const client = cluster.connect(`client${i + 1}`);
    const random = cluster.world.randomOf(`client${i + 1}`);
    return {
      step: () => (random.chance(0.15) ? calls.burst(client, random) : calls.step(client, random)),
      close: client.close,
      ...(i === 0 && { write: () => calls.repeatAll(client, random), epilogue: () => calls.checkReplicas() }),
    };
  });
}

class KeyedCalls {
  readonly #cluster: WorkloadContext['cluster'];
  readonly #responses = new Map<string, Response[]>();
  readonly #repeated = new Set<string>();
  readonly #hasTrims: boolean;
  #bursts = 0;

  constructor({ cluster }: WorkloadContext) {
    this.#cluster = cluster;
    this.#hasTrims = cluster.world.randomOf('trims').chance(0.25);
  }

  async step(client: Client, random: Random): Promise<void> {
    const { scheduler } = this.#cluster.world;
    await scheduler.sleep(random.below(KEY_MS));
    const latest = Math.floor(scheduler.nowMs / KEY_MS);
    const key = `k${latest - random.below(random.of([1, 1, 3, 12]))}`;
    const [response] = this.#responses.get(key) ?? [];
    if (this.#hasTrims && response !== undefined && random.chance(0.1))
      await Promise.allSettled([client.partition(KEYED_PARTITION).trim(response.version)]);
    const leaving = new AbortController();
    if (random.chance(0.3)) void scheduler.sleep(random.below(100)).then(() => leaving.abort());
    await this.#append(client, key, random, leaving.signal);
  }

  async burst(client: Client, random: Random): Promise<void> {
    const { world } = this.#cluster;
    const partition = client.partition(BURST_PARTITION, { codec: textCodec });
    const burst = ++this.#bursts;
    const appends = Array.from({ length: random.between(2, 8) }, (_, i) =>
      partition.append(`${burst}.${i}`, random.chance(0.7) ? { idempotencyKey: `${burst}.${i}` } : {}),
    );
    const ids = (await Promise.allSettled(appends)).flatMap((one) =>
      one.status === 'fulfilled' ? one.value.id : [],
    );
    world.count(ids.length === appends.length ? 'burst stored' : 'burst failed');
    if (ids.some((id, i) => id <= (ids[i - 1] ?? 0)))
      world.violated('I10', `the appends of burst ${burst} got the counters ${ids}`, BURST_PARTITION);
  }

  /**
   * Repeats an append with every key used so far, to check that none is stuck. Resolves to whether each got a version.
   */
  async repeatAll(client: Client, random: Random): Promise<boolean> {
    for (const key of this.#responses.keys()) {
      if (!this.#repeated.has(key) && !(await this.#append(client, key, random))) return false;
      this.#repeated.add(key);
    }
    return true;
  }

  async checkReplicas(): Promise<void> {
    const cluster = this.#cluster;
    await cluster.world.eventually('I2', () => differenceOf(cluster));
    const { records } = finalReadOf(cluster, KEYED_PARTITION);
    const trimmedTo = cluster.replicasOf(KEYED_PARTITION)[0]?.disk.flushed.trimmedTo(KEYED_PARTITION) ?? 0;
    for (const [key, responses] of this.#responses) {
      const held = records.filter(({ value }) => value.startsWith(`${key}=`));
      const versions = held.map(({ version }) => formatVersion(version)).join();
      for (const { version, value, isConflict } of responses) {
        if (versions !== (versionOf(version).counter > trimmedTo ? version : ''))
          this.#violated(`${key} was acknowledged as ${version}, and the replicas hold [${versions}]`);
        else if (held[0] !== undefined && (held[0].value === value) === isConflict)
          this.#violated(
            `${value} was ${isConflict ? 'refused' : 'acknowledged'}, and ${held[0].value} is stored`,
          );
      }
    }
  }

  /**
   * Appends with an idempotency key. Resolves to true on success or on IDEMPOTENCY_CONFLICT, which both name a version.
   */
  async #append(client: Client, key: string, random: Random, signal?: AbortSignal): Promise<boolean> {
    const { world } = this.#cluster;
    const value = `${key}=${random.chance(0.9) ? 'a' : 'b'}`;
    const consistency = random.weighted({ QUORUM: 6, ONE: 1, ALL: 1 });
    const responses = this.#responses.getOrInsert(key, []);
    let response: Response;
    try {
      const partition = client.partition(KEYED_PARTITION, { codec: textCodec });
      const { version } = await partition.append(value, { idempotencyKey: key, consistency, signal });
      response = { version, value, isConflict: false };
    } catch (thrown) {
      const { code, message, details } = toMendlogError(thrown);
      world.count(signal?.aborted ? 'keyed append abandoned' : `keyed append ${code}`);
      world.trace.note('client', `${KEYED_PARTITION} ${value}: ${code} ${message}`);
      if (code !== 'IDEMPOTENCY_CONFLICT') {
        if (!signal?.aborted && !isExpected('append', code) && !isExpected('get', code))
          world.violated('I8', `an append with a key fails with ${code}: ${message}`);
        return false;
      }
      response = { version: String(details.version), value, isConflict: true };
    }
    world.count(responses.length === 0 ? 'key stored' : 'key repeated');
    world.trace.note('client', `${KEYED_PARTITION} ${value}: ${response.version}`);
    const [{ version } = response] = responses;
    if (version !== response.version)
      this.#violated(`${key} has the versions ${version} and ${response.version}`);
    responses.push(response);
    return true;
  }

  #violated(message: string): void {
    this.#cluster.world.violated('I25', message, KEYED_PARTITION);
  }
}
