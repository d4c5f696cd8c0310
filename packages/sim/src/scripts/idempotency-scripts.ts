/** Scripts of appends with an idempotency key whose first attempt has an unknown outcome. */
import { decodePacked, formatVersion, MendlogError } from '@mendlog/core';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { differenceOf, finalReadOf } from '../invariants/final-state.js';
import { NO_HEALING, PARTITION, required, ScriptedCluster, type Scripts } from './scripted-cluster.js';

const KEYED = { idempotencyKey: 'key' };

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
      'bc',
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
    const first = s.client('a').partition.append('keyed', { ...KEYED, signal: leaving.signal });
    const acknowledged = await Promise.race([first.catch(() => {}), s.sleep(1500)]);
    leaving.abort();
    await s.stop('a', 'crash', 0);
    endFaults();
    required(s.machine('b').disk.flushed.head(PARTITION) > 0, 'no attempt was stored');
    const { version } = await s.client('b').partition.append('keyed', KEYED);
    s.expect(
      'I25',
      (acknowledged?.version ?? version) === version,
      `the key has the versions ${acknowledged?.version} and ${version}`,
    );
  },
};

interface Batch {
  readonly packed: Uint8Array;
}

/** Whether a batch is for the log, as opposed to the register of the idempotency key. */
function isOfLog(packed: Uint8Array): boolean {
  return decodePacked(packed).some(({ partition }) => partition === PARTITION);
}
