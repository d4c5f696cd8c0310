// A failed assertion never ends the application. Vitest fails the run on any uncaught exception or unhandled rejection.
import { KeyReadCoordinator, WriteQuorum } from '@mendlog/core/quorum';
import { AntiEntropySession, Exchange } from '@mendlog/core/repair';
import { loadKernel } from '@mendlog/merkle';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

const VIOLATION = 'an invariant does not hold';
const patiently = { timeout: 15_000 };

beforeEach(() => void vi.stubEnv('STRICT_MENDLOG_TASKS', '0'));
afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

/** Fails a real assertion, by passing a session an event that it has not asked for. */
function violateInvariant(): never {
  new AntiEntropySession(loadKernel()).onListings([], []);
  return expect.unreachable();
}

test.for(['write', 'read'])(
  'failed assertion: a node logs it, keeps serving and closes (in a %s)',
  async (call) => {
    const log = { debug() {}, info() {}, warn: vi.fn() };
    await using cluster = await BareCluster.start(3, { log, writeTimeoutMs: 2000, readTimeoutMs: 2000 });
    const partition = cluster.client('n1').partition('p');
    const putAndGet = (value: string) => partition.put('k', value).then(() => partition.get('k'));
    await putAndGet('before');

    if (call === 'write') vi.spyOn(WriteQuorum.prototype, 'answer').mockImplementation(violateInvariant);
    else vi.spyOn(KeyReadCoordinator.prototype, 'onResponse').mockImplementation(violateInvariant);
    const affected = Promise.allSettled([putAndGet('during')]);
    await expect.poll(() => JSON.stringify(log.warn.mock.calls), patiently).toContain(VIOLATION);
    vi.restoreAllMocks();
    await affected;

    expect(await putAndGet('after')).toMatchObject({ value: 'after' });
  },
);

test('failed assertion: a repair job reports it, and a later repair completes', async () => {
  await using cluster = await BareCluster.start(3);
  await cluster.client('n1').partition('p').append('one', { consistency: 'ALL' });
  const api = `${cluster.urlOf('n1')}/api`;
  const repair = () => fetch(`${api}/coordinator/trigger`, { method: 'POST', body: '{"partitionId": "p"}' });
  const jobs = async () => await (await fetch(`${api}/jobs`)).text();

  vi.spyOn(AntiEntropySession.prototype, 'onRoots').mockImplementation(violateInvariant);
  vi.spyOn(Exchange.prototype, 'onSummaries').mockImplementation(violateInvariant);
  await repair();
  await expect.poll(jobs, patiently).toContain(VIOLATION);
  expect(await jobs()).not.toContain('COMPLETED');
  vi.restoreAllMocks();

  await repair();
  await expect.poll(jobs, patiently).toContain('COMPLETED');
});
