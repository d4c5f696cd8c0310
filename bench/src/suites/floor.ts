/**
 * Times single calls, HTTP writes and bulk appends on three nodes, in turns with a bare program that makes the same hops
 * and flushes.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { THIS_CHECKOUT } from '../cluster/checkout.ts';
import { randomValues } from '../comparison/random-values.ts';
import { type Contender, type SingleCall, startCluster, startFloor } from '../floor/contenders.ts';
import { CHECKOUT, COUNT, flag, listOf, oneOf, optional, PATH, SECONDS } from '../harness/flags.ts';
import { type Figures, Series } from '../harness/series.ts';
import { quantile, timed } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { ClosedLoop } from '../load/closed-loop.ts';
import { type HttpRequest, httpLoad } from '../load/http-load.ts';

type Turn = (contender: Contender, seconds: number) => Promise<Figures>;

const FLOOR = 'floor';
const LABELS: Readonly<Record<SingleCall, string>> = {
  get: 'get',
  repair: 'get with read repair',
  append: 'append',
};
const POSTS = [
  { to: 'node', connections: 256, partitions: 1 },
  { to: 'gateway', connections: 256, partitions: 1 },
  { to: 'node', connections: 64, partitions: 64 },
] as const;
const BULK = { valueBytes: 256, inFlight: 1024, settleMs: 400 } as const;
const TURNS = { get: singly('get', 'repair'), append: singly('append'), post, bulk };

const FLAGS = {
  only: flag(listOf(oneOf(['get', 'append', 'post', 'bulk'] as const)), 'the calls to time', {
    default: 'get,append,post,bulk',
  }),
  seconds: flag(SECONDS, 'duration of a turn', { default: 3, smoke: 0.1 }),
  rounds: flag(COUNT, 'turns of each contender', { default: 5, smoke: 1 }),
  warmUp: flag(SECONDS, 'duration of a discarded turn before those', { default: 15, smoke: 0.1 }),
  beside: optional(CHECKOUT, 'also time another checkout'),
  profile: optional(PATH, 'write CPU profiles of the nodes to this folder'),
};

export default defineSuite(FLAGS, async (run, { only, seconds, rounds, warmUp, beside, profile }) => {
  const contenders = new Map([
    ['this checkout', await startCluster(run, THIS_CHECKOUT, profile)],
    [FLOOR, await startFloor(run)],
  ]);
  if (beside !== undefined) contenders.set('the other', await startCluster(run, beside));
  const [series, order] = [new Series([...contenders.keys()]), [...contenders]];
  for (const call of only) {
    run.progress(`Timing ${call} ...`);
    for (const [name, contender] of order)
      await TURNS[call](contender, name === FLOOR ? warmUp / 10 : warmUp);
    for (let round = 0; round < rounds; round++)
      for (const [name, contender] of order.reverse())
        series.addAll(name, await TURNS[call](contender, name === FLOOR ? seconds / 3 : seconds));
  }
  printTable('Median and range of the rounds. The ratio is to the floor:', series.rows());
});

function singly(...calls: SingleCall[]): Turn {
  return async (contender, seconds) => {
    const latencies = new Map(calls.map((call): [SingleCall, number[]] => [call, []]));
    const before = (await contender.repairs()) ?? 0;
    for (const endMs = performance.now() + 1000 * seconds; performance.now() < endMs;)
      for (const [call, latenciesMs] of latencies) {
        if (call !== 'append') await contender.makeStale();
        latenciesMs.push((await timed(contender[call]))[0]);
      }
    const gets = latencies.get('repair')?.length ?? 0;
    const repairs = ((await contender.repairs()) ?? gets) - before;
    // A get whose stale replica responds late is answered by the other two.
    if (repairs < 0.9 * gets - 10)
      throw new Error(`${gets} gets should have repaired a replica, but only ${repairs} did`);
    const figures: Figures = {};
    for (const [call, latenciesMs] of latencies)
      for (const rank of [50, 99])
        figures[`${LABELS[call]}, p${rank} ms`] = quantile(latenciesMs, rank / 100);
    return figures;
  };
}

async function post({ urls }: Contender, seconds: number): ReturnType<Turn> {
  const figures: Figures = {};
  for (const { to, connections, partitions } of POSTS) {
    const request = (): HttpRequest => ({
      path: '/api/write',
      body: { partitionId: `posts-${1 + Math.floor(Math.random() * partitions)}`, message: 'Test log entry' },
    });
    const { perSecond, failed } = await httpLoad(urls[to], {
      request,
      connections,
      seconds: seconds / POSTS.length,
    });
    if (failed > 0) throw new Error(`${failed} writes to the ${to} failed`);
    const spread = partitions > 1 ? ` over ${partitions} partitions` : '';
    figures[`POST/s to a ${to}, ${connections} connections${spread}`] = perSecond;
  }
  return figures;
}

async function bulk({ appendInBulk }: Contender, seconds: number): ReturnType<Turn> {
  const nextValue = randomValues(BULK.valueBytes);
  const loop = new ClosedLoop(() => appendInBulk(nextValue()), BULK.inFlight);
  const perSecond = await loop.rateFor(seconds);
  if (loop.errors.size > 0) throw new Error(`appends failed with ${[...loop.errors.keys()].join(', ')}`);
  // Keeps the work that a contender has postponed out of the next turn.
  await delay(BULK.settleMs);
  const label = `appends/s, ${BULK.valueBytes} random bytes, ${BULK.inFlight.toLocaleString('en')} in flight`;
  return { [label]: perSecond };
}
