// REST responses of a cluster in which one of three nodes is stopped.
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { afterAll, beforeAll, expect, test } from 'vitest';

let cluster: BareCluster;

beforeAll(async () => {
  cluster = await BareCluster.start(3);
  await cluster.client('n1').partition('p').append('one', { consistency: 'ALL' });
  await cluster.stop('n3');
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function responseTo(path: string, body?: object): Promise<[status: number, body: unknown]> {
  const response = await fetch(
    cluster.urlOf('n1') + path,
    body && { method: 'POST', body: JSON.stringify(body) },
  );
  return [response.status, await response.json()];
}

test('rest: health is DEGRADED with status 200, and names the stopped node', async () => {
  const nodes = [{ status: 'UP' }, { status: 'UP' }, { id: 'n3', status: 'DOWN' }];
  expect(await responseTo('/api/health')).toMatchObject([200, { status: 'DEGRADED', nodes }]);
});

test('rest: building a Merkle tree on the stopped node is UNREACHABLE', async () => {
  const response = await responseTo('/api/merkle/build', { partitionId: 'p', nodeUrl: cluster.urlOf('n3') });
  expect(response).toMatchObject([503, { code: 'UNREACHABLE', node: 'n3' }]);
});

test.each([
  [2001, 2002, []],
  [2001, 2201, [{ id: 1 }]],
  [2200, 2201, []],
])('rest: a scan by time returns only the records in its range (%i to %i)', async (from, to, records) => {
  const range = `fromTime=${from}-01-01T00:00:00Z&toTime=${to}-01-01T00:00:00Z`;
  expect(await responseTo(`/api/scan/p?${range}`)).toMatchObject([200, { records }]);
});

test('rest: an invalid partition name is BAD_REQUEST, and the detail states the rule', async () => {
  const detail = expect.stringContaining(
    'partitionId: a partition name must have 1 to 200 of the characters',
  );
  const response = await responseTo('/api/write', { partitionId: 'no spaces', message: 'x' });
  expect(response).toMatchObject([
    400,
    { type: 'urn:mendlog:error:BAD_REQUEST', code: 'BAD_REQUEST', detail },
  ]);
});
