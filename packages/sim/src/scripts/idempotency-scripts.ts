/** Scripts of appends with an idempotency key whose first attempt has an unknown outcome. c executes them, or else a. */
import { decodePacked, formatVersion, MendlogError } from '@mendlog/core';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { differenceOf, finalReadOf } from '../invariants/final-state.ts';
import type { World } from '../world/world.ts';
import {
  type HeldCalls,
  NO_HEALING,
  PARTITION,
  required,
  ScriptedCluster,
  type Scripts,
} from './scripted-cluster.ts';
import { STORES } from './serial-steps.ts';

const KEYED = { idempotencyKey: 'key' };
/** Its preference list is c, a, b, as is that of the partition of keys. */
const BESIDE_KEYS = 'strict-8';

export const IDEMPOTENCY_SCRIPTS: Scripts = {
  async 'a late first attempt with an idempotency key does not replace the acknowledged record'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    // Only a stores the first attempt, at a higher version than b can give to the second.
    await s.client('a').append();
    const endRefusal = s.intercept('bc', ['peer.store', 'peer.propose'], (serve, { packed }: Batch) =>
      isOfLog(packed) ? new Promise(() => {}) : serve(),
    );
    const client = s.client('a');
    void Promise.all([client.appendUnkeyed(), client.appendUnkeyed()]);
    const leaving = new AbortController();
    client.partition.append('keyed', { ...KEYED, signal: leaving.signal }).catch(() => {});
    const versions = (): string[] =>
      finalReadOf(s.cluster, PARTITION).records.flatMap(({ value, version }) =>
        value === 'keyed' ? formatVersion(version) : [],
      );
    await s.until('a has the first attempt', () => versions().length > 0);
    leaving.abort();
    await s.stop('a', 'crash', 0);
    endRefusal();
    const { version } = await s.client('b').partition.append('keyed', KEYED);
    await s.start('a', 1000);
    await s.repair('a');
    await s.until('the replicas are equal', () => differenceOf(s.cluster) === undefined);
    s.expect(
      'I25',
      versions().join() === version,
      `${version} was acknowledged, and [${versions()}] are stored`,
    );
  },

  async 'an append is acknowledged only once its idempotency key has the result'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const endFaults = s.intercept(
      'ab',
      ['peer.write', 'peer.store', 'peer.propose'],
      async (serve, { packed }: Batch) => {
        if (asBuffer(packed).includes('"step":"stored"'))
          throw new MendlogError('OVERLOADED', 'the result is lost');
        const response = await serve();
        if (isOfLog(packed))
          throw new MendlogError('WRITE_TIMEOUT', 'the response to the first attempt is lost');
        return response;
      },
    );
    const leaving = new AbortController();
    const first = s.client('c').partition.append('keyed', { ...KEYED, signal: leaving.signal });
    const acknowledged = await Promise.race([first.catch(() => {}), s.sleep(1500)]);
    leaving.abort();
    await s.stop('c', 'crash', 0);
    endFaults();
    required(s.machine('b').disk.flushed.head(PARTITION) > 0, 'no attempt was stored');
    const { version } = await s.client('b').partition.append('keyed', KEYED);
    s.expect(
      'I25',
      (acknowledged?.version ?? version) === version,
      `the key has the versions ${acknowledged?.version} and ${version}`,
    );
  },

  async "an idempotency key gets no ballot of its own while another node's batch has it"(world) {
    const { atC, end } = await startHeldBatch(world);
    await end(await atC.append('keyed', { ...KEYED, consistency: 'ALL' }));
  },

  async 'a batch of idempotency keys is not acknowledged after another node has repeated its append'(world) {
    const { s, atC, end } = await startHeldBatch(world);
    // The first retry would only complete the record. The second replaces it.
    const endRefusal = s.refuseIf('ab', STORES, ({ packed }: Batch) =>
      asBuffer(packed).includes('"attempt":1}'),
    );
    const repeated = await atC.append('keyed', KEYED);
    endRefusal();
    await end(repeated);
  },
};

/** Has a, which cannot connect to c, take the partition's ballot from c. Its batch then waits for a replica's response. */
async function startHeldBatch(world: World) {
  const s = await ScriptedCluster.start(world, 'abc', {
    node: NO_HEALING,
    blocked: [['a', 'c']],
    partitions: [BESIDE_KEYS],
  });
  const endCut = s.cluster.network.refuse(['a=>c']);
  const [atC, atA] = [s.client('c', BESIDE_KEYS).partition, s.client('a', BESIDE_KEYS).partition];
  await s.sleep(4000);
  await atC.append('first', { idempotencyKey: 'first' });
  const held: HeldCalls = s.holdIf(
    'b',
    'responses',
    STORES,
    (input) => held.count === 0 && isOfLog((input as Batch).packed),
  );
  const batched = atA.append('keyed', KEYED);
  await s.until('b has the record of the batch', () => held.count > 0);
  const end = async (repeated: { readonly version: string }): Promise<void> => {
    held.release();
    const { version } = await batched;
    endCut();
    s.expect(
      'I25',
      version === repeated.version,
      `the key has the versions ${version} and ${repeated.version}`,
    );
  };
  return { s, atC, end };
}

interface Batch {
  readonly packed: Uint8Array;
}

/** Whether a batch is for the log, as opposed to the register of the idempotency key. */
function isOfLog(packed: Uint8Array): boolean {
  return decodePacked(packed).some(({ partition }) => partition === PARTITION || partition === BESIDE_KEYS);
}
