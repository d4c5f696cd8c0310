/** Times appends, gets and conditional puts, each of which two of the three replicas acknowledge. */

import { bytesCodec, createClient } from '@mendlog/client';
import { randomValues } from '../comparison/random-values.ts';
import { COUNT, flag, listOf, oneOf, SECONDS } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { formatCell, printTable } from '../harness/table.ts';
import { type Timing, timeCalls, timingRow } from '../harness/time-calls.ts';
import { putKeys } from '../load/bulk-writes.ts';
import { modifyRates, putRates } from '../load/conditional-puts.ts';
import { appendRates, idleCpu, keyBytes, mixedLevels } from '../load/ordinary-calls.ts';

const IN_FLIGHT = [1, 64, 1024];

const PARTS = ['ordinary', 'conditional', 'modify'] as const;

const FLAGS = {
  seconds: flag(SECONDS, 'seconds per row', { default: 6, smoke: 0.1 }),
  only: flag(listOf(oneOf(PARTS)), 'the parts to measure', { default: PARTS.join() }),
  outstanding: flag(listOf(COUNT), 'conditional puts in flight', { default: IN_FLIGHT.join(), smoke: 64 }),
};
type Duration = Pick<OptionsOf<typeof FLAGS>, 'seconds'>;

export default defineSuite(FLAGS, async (run, { seconds, only, outstanding }) => {
  if (only.includes('ordinary')) await printOrdinary(run, { seconds });
  if (only.every((part) => part === 'ordinary')) return;
  run.progress('Measuring serial partitions ...');
  const { urls } = await run.startNodes();
  const options = { urls, seconds, inFlight: outstanding };
  if (only.includes('conditional')) printTable('Puts of 256 bytes a second:', await putRates(run, options));
  if (only.includes('modify')) printTable('Clients that modify one key:', await modifyRates(run, options));
});

async function printOrdinary(run: Run, options: Duration): Promise<void> {
  printTable('Random values of 256 bytes:', (await timeQuorum(run, options)).map(timingRow));
  run.progress('Measuring other kinds of load ...');
  const { seconds } = options;
  const figures = {
    ...(await appendRates(run, seconds)),
    ...(await keyBytes(run, run.isSmoke ? 100 : 100_000)),
    ...(await mixedLevels(run, seconds)),
    ...(await idleCpu(run, 10, 3 * seconds)),
    ...(await idleCpu(run, run.isSmoke ? 20 : 5000, 3 * seconds)),
  };
  const rows = Object.entries(figures).map(([measurement, figure]) => ({
    labels: { measurement },
    samples: 1,
    figures: { figure },
  }));
  printTable('JSON events of 200 bytes:', rows);
}

export async function timeQuorum(run: Run, { seconds }: Duration): Promise<Timing[]> {
  run.progress('Timing quorum writes and reads ...');
  await using nodes = await run.startNodes();
  await using client = createClient({ nodes: nodes.urls, consistency: 'QUORUM', timeoutMs: 60_000 });
  const log = client.partition('log', { codec: bytesCodec });
  const keyed = client.partition('keys', { codec: bytesCodec });
  const keys = run.isSmoke ? 100 : 10_000;
  const value = randomValues(256);
  await putKeys(keyed, keys, value);
  const operations = {
    async write(): Promise<void> {
      await log.append(value());
    },
    async read(): Promise<void> {
      const key = `key-${Math.floor(Math.random() * keys)}`;
      if ((await keyed.get(key)) === undefined) throw new Error(`a quorum read did not find ${key}`);
    },
  };
  const calls = Object.entries(operations).flatMap(([name, call]) =>
    IN_FLIGHT.map((inFlight) => ({
      name: `quorum ${name}, ${formatCell(inFlight)} in flight`,
      call,
      inFlight,
      records: 1,
    })),
  );
  return await timeCalls(run, calls, seconds);
}
