/** A Node.js client as a process: `client-process.ts SYSTEM TARGET`. client.ts is the other side. */
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { LatencyHistogram } from '@mendlog/node/latency-histogram';
import { ClosedLoop } from '../load/closed-loop.ts';
import { OpenLoop } from '../load/open-loop.ts';
import type { Order } from './client.ts';
import { randomValues } from './random-values.ts';
import type { Counted } from './results.ts';
import type { Target, Write } from './system.ts';
import { SYSTEMS } from './systems/all.ts';

const target: Target = JSON.parse(process.argv[3] ?? '{}');
const drivers = SYSTEMS.flatMap((system) => [system, system.conditional]);
const driver = drivers.find((one) => one?.id === process.argv[2]);
const connected = await driver?.connect?.(target, randomValues(target.valueBytes));
if (connected === undefined) throw new TypeError(`${process.argv[2]} has no Node.js client`);
let written = 0;
while (written < target.partitions) await connected(written++);
console.log('connected');
for await (const line of createInterface(process.stdin))
  console.log(JSON.stringify(await measure(connected, JSON.parse(line))));
process.exit();

async function measure(write: Write, { load, settlingMs, windowMs }: Order): Promise<Counted> {
  // The open loop counts from when a call was due, which would compare the timers of Node.js with those of Go.
  const sinceCall = new LatencyHistogram();
  const timed = async () => {
    const startedMs = performance.now();
    await write(written++);
    sinceCall.record(performance.now() - startedMs);
  };
  const isOpen = load.kind === 'rate';
  const loop = isOpen ? new OpenLoop(timed, load.calls) : new ClosedLoop(() => write(written++), load.calls);
  const latencies = isOpen ? sinceCall : loop.latencies;
  const running = loop.run();
  await delay(settlingMs);
  latencies.clear();
  const openedMs = performance.now();
  await delay(windowMs);
  const perSecond = (latencies.count * 1000) / (performance.now() - openedMs);
  const [p50Ms, p99Ms] = [latencies.quantileMs(0.5), latencies.quantileMs(0.99)];
  loop.stop();
  await running;
  return { perSecond, p50Ms, p99Ms, errors: loop.failed };
}
