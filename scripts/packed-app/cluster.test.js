// A typical cluster test for runtimes without `await using`. It is run with Jest.
import { startCluster } from 'mendlog/testing';

let cluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.close());

test('greetings outlive a node', async () => {
  const greetings = cluster.client.partition('greetings');
  await greetings.append('hello');
  await cluster.kill('node1');
  await greetings.append('is anybody there?');
  await cluster.restart('node1');
  await cluster.untilHealed();
  const values = [];
  for await (const { value } of greetings.scan()) values.push(value);
  expect(values).toEqual(['hello', 'is anybody there?']);
});
