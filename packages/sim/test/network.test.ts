// Simulated links: their rates, delays and refusals.
import type { MessageSocket } from '@mendlog/transport/socket';
import { expect, test } from 'vitest';
import { Network } from '../src/world/network.ts';
import { SimProcess } from '../src/world/process.ts';
import { World } from '../src/world/world.ts';

const MB = 1_000_000;
const TARGET = { url: 'b', path: '', token: undefined, psk: undefined, tls: 'off-loopback' } as const;

/** Two connections from a to b. Each message is reported with its size and its time, rounded to 100 ms. */
async function open() {
  const world = new World(1, false);
  const { scheduler } = world;
  const network = new Network(world, (url) => url);
  const arrivals: [number, number][] = [];
  const events = {
    onMessage: ({ length }: Uint8Array) =>
      void arrivals.push([length, Math.round(scheduler.nowMs / 100) * 100]),
    onPong() {},
    onProgress() {},
    onClose() {},
  };
  network.listeners.set('b', {
    process: new SimProcess(world, 'b'),
    accept(socket, _, respond) {
      socket.events = events;
      respond({ grant: { calls: 1, bytes: 1 }, protocol: '' });
    },
  });
  const ports = network.portsOf(new SimProcess(world, 'a'));
  const dial = () =>
    scheduler.drive(
      new Promise<MessageSocket>((onOpen, fail) => {
        ports.dial(TARGET, { ...events, onOpen, onRefused: fail, onUnreachable: fail });
      }),
      1000,
    );
  const pass = (ms: number) => scheduler.drive(scheduler.sleep(ms), 1000);
  return { network, arrivals, dial, pass, first: await dial(), second: await dial() };
}

test('network: connections share a rate, and a small message waits only behind its own connection', async () => {
  const { network, arrivals, pass, first, second } = await open();
  network.shape(['a>b'], { bytesPerSecond: MB });
  for (const bytes of [2 * MB, 1]) first.send(new Uint8Array(bytes));
  for (const bytes of [2, MB]) second.send(new Uint8Array(bytes));
  expect(first.bufferedBytes).toBeGreaterThan(MB);
  await pass(4000);
  expect(arrivals).toEqual([
    [2, 0],
    [MB, 2000],
    [2 * MB, 3000],
    [1, 3000],
  ]);
  expect(first.bufferedBytes).toBe(0);
});

test('network: a rate and a delay apply to one direction', async () => {
  const { network, arrivals, pass, first } = await open();
  network.shape(['b>a'], { bytesPerSecond: 1, delayMs: 500 });
  network.shape(['a>b'], { delayMs: 200 });
  first.send(new Uint8Array(MB));
  await pass(1000);
  expect(arrivals).toEqual([[MB, 200]]);
});

test('network: a backlog leaves at once and in order when the limit ends', async () => {
  const { network, arrivals, pass, first } = await open();
  const undo = network.shape(['a>b'], { bytesPerSecond: 1000 });
  first.send(new Uint8Array(MB));
  await pass(300);
  undo();
  first.send(new Uint8Array(1));
  await pass(300);
  expect(arrivals).toEqual([
    [MB, 300],
    [1, 300],
  ]);
});

test('network: a terminated connection loses its backlog and frees its share', async () => {
  const { network, arrivals, pass, first, second } = await open();
  network.shape(['a>b'], { bytesPerSecond: MB });
  for (const socket of [first, second]) socket.send(new Uint8Array(MB));
  await pass(1000);
  first.terminate();
  await pass(2000);
  expect(arrivals).toEqual([[MB, 1500]]);
});

test('network: a refusal resets open connections and fails new ones until it ends', async () => {
  const { network, dial, first } = await open();
  const undo = network.refuse(['a=>b']);
  expect(first.isOpen).toBe(false);
  await expect(dial()).rejects.toMatchObject({ code: 'UNREACHABLE' });
  undo();
  expect((await dial()).isOpen).toBe(true);
});
