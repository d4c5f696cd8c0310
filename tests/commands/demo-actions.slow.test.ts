// The console's demo actions, called as its buttons call them. Each sequence must be healed by its own mechanism.
import type { DemoAction, HealingHistory } from '@mendlog/node';
import { type Command, mendlog, untilPrinted } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { awkwardLog } from '@mendlog/test-support/logs';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

type Mechanism = keyof HealingHistory['incidents'][number]['repairedBy'];

const TIMEOUT_MS = 120_000;

/** With an input, the call is a mutation. */
async function call(port: number, path: string, input?: object) {
  const init = input && {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(input),
  };
  const { result, error } = JSON.parse(
    await (await fetch(`http://127.0.0.1:${port}/trpc/${path}`, init)).text(),
  );
  if (error !== undefined) throw new Error(error.message);
  return result.data;
}

async function untilServing(command: Command): Promise<void> {
  await untilPrinted(command, 'Ctrl-C');
}

async function expectNoActions(port: number): Promise<void> {
  expect(await call(port, 'processes.demo')).toEqual({ isAvailable: false, isWriting: false });
  for (const action of ['startWriting', 'stopWriting', 'read', 'corrupt'])
    await expect(call(port, 'processes.act', { action, node: 'node1' })).rejects.toThrow('only mendlog demo');
}

describe('demo actions', { timeout: TIMEOUT_MS }, () => {
  const folder = temporaryFolder();
  let demo: Command;
  let port: number;
  const get = async (path: string) =>
    JSON.parse(await (await fetch(`http://127.0.0.1:${port}/api/${path}`)).text());
  const act = async (action: DemoAction): Promise<string> =>
    (await call(port, 'processes.act', action)).message;
  const startNode3 = () => call(port, 'processes.start', { node: 'node3' });
  const dropHints = () => call(port, 'hints.drop', { target: 'node3' });

  beforeAll(async () => {
    port = await freeBasePort();
    const args = ['demo', '--base-port', `${port}`, '--input', awkwardLog(folder.path, 'made.log')];
    demo = mendlog(args, { env: { TMPDIR: folder.path } });
    await untilServing(demo);
    // A kill could still lose the last entries of the scenario, which the tests count from.
    await eventually<HealingHistory>(
      "the scenario's incident to end",
      () => get('healing/history'),
      ({ incidents }) => incidents.some(({ status }) => status === 'equal'),
    );
  }, TIMEOUT_MS);

  afterAll(async () => {
    using _folder = folder;
    demo.kill('SIGINT');
    expect(await demo.ended).toMatchObject({ status: 130, stderr: '' });
  });

  async function missWrites(): Promise<void> {
    await act({ action: 'startWriting' });
    expect(await call(port, 'processes.demo')).toEqual({ isAvailable: true, isWriting: true });
    await call(port, 'processes.kill', { node: 'node3' });
    await eventually(
      'hints',
      () => get('hints/stats'),
      ({ pending }) => pending >= 300,
    );
    await act({ action: 'stopWriting' });
  }

  async function repairedBy(mechanism: Mechanism): Promise<number> {
    const { incidents }: HealingHistory = await get('healing/history');
    return incidents.reduce((sum, incident) => sum + incident.repairedBy[mechanism], 0);
  }

  async function expectHealing(mechanism: Mechanism, recordsMin: number, clicks: () => Promise<void>) {
    const before = await repairedBy(mechanism);
    await clicks();
    await eventually(
      `the history to credit ${mechanism}`,
      () => repairedBy(mechanism),
      (records) => records >= before + recordsMin,
    );
    await eventually(
      'equal replicas',
      () => get('verify'),
      ({ isEqual }) => isEqual,
    );
  }

  test('the output points to the healing page, and the nodes have no actions', async () => {
    expect(demo.stdout).toContain(`http://127.0.0.1:${port}/#/healing`);
    await expectNoActions(port + 1);
    await expect(act({ action: 'corrupt', node: 'node4' })).rejects.toThrow('node must be one of');
  });

  test('hints deliver what a killed node missed', () =>
    expectHealing('hints', 200, async () => {
      await missWrites();
      expect(await get('partitions/demo-traffic')).toMatchObject({ retention: { maxRecords: 100_000 } });
      await expect(act({ action: 'corrupt', node: 'node1' })).rejects.toThrow('start node3 first');
      await startNode3();
    }));

  test('Merkle repair delivers it if the hints are dropped', () =>
    expectHealing('merkle', 200, async () => {
      await missWrites();
      await dropHints();
      await startNode3();
    }));

  test('a read delivers it if repair is paused too', () =>
    expectHealing('readRepair', 200, async () => {
      await call(port, 'jobs.pause', {});
      await missWrites();
      await dropHints();
      await startNode3();
      // Beside other tests, three nodes may need more than a read's two seconds for a page that repairs 300 records.
      const outcome = await eventually(
        'a read that does not time out',
        () => act({ action: 'read' }).catch((error: Error) => error),
        (seen) => !String(seen).includes('did not respond in time'),
      );
      expect(outcome).not.toBeInstanceOf(Error);
      await call(port, 'jobs.resume', {});
    }));

  test.each([1, 2])('the scrub has a corrupt block replaced, one at a time (round=%d)', () =>
    expectHealing('replacement', 1, async () => {
      const corrupt = () => act({ action: 'corrupt', node: 'node2' }).catch(String);
      expect((await Promise.all([corrupt(), corrupt()])).sort()).toEqual([
        'Error: wait for the previous action to finish',
        expect.stringMatching(/segment of node2\. Its scrub found the block/),
      ]);
    }),
  );
});

test.each([
  ['dev', '--open'],
  ['demo', '--data', 'kept', '--input', 'made.log'],
])(
  'demo actions: a cluster whose data is kept has none (%s %s)',
  async (...args) => {
    using folder = temporaryFolder();
    awkwardLog(folder.path, 'made.log');
    const port = await freeBasePort();
    await using command = mendlog([...args, '--base-port', `${port}`], { cwd: folder.path });
    await untilServing(command);
    await expectNoActions(port);
    command.kill('SIGINT');
    await command.ended;
  },
  TIMEOUT_MS,
);
