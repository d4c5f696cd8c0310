/** Times each route of the API of VictoriaLogs beside the same query through `/api/query`, on three nodes. */
import { COUNT, flag, SECONDS } from '../harness/flags.ts';
import { Series } from '../harness/series.ts';
import { spreadOf, timed } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { sendFile } from '../logs/bodies.ts';
import { LOG_FILE, logFile } from '../logs/log-file.ts';
import { answerOf } from '../logs/stores.ts';

const CALLS_PER_ROUND = 9;

/** Each route, its parameters, and the query that asks the same. */
const ROUTES: readonly (readonly [string, Record<string, string>, string])[] = [
  ['query', { query: '*', limit: '1000' }, '* | limit 1000'],
  ['query', { query: '*', limit: '1000', sort_direction: 'asc' }, '* | sort by (_time) limit 1000'],
  ['hits', { query: '*', step: '1h', field: 'level' }, '* | stats by (_time:1h, _level) count()'],
  ['stats_query', { query: '* | stats by (level) count() n' }, '* | stats by (_level) count() n'],
  [
    'stats_query_range',
    { query: '* | stats by (level) count() n', step: '1h' },
    '* | stats by (_time:1h, _level) count() n',
  ],
  ['field_names', { query: 'level:error' }, '_level:error | field_names'],
  ['field_values', { query: '*', field: '_msg', limit: '100' }, '* | top 100 by (_message)'],
  ['streams', { query: '*' }, '* | stats by (_partition) count()'],
  ['stream_field_names', { query: '*' }, '* | stats count()'],
  ['stream_field_values', { query: '*', field: 'partition' }, '* | stats by (_partition) count()'],
];

const FLAGS = {
  file: LOG_FILE,
  lines: flag(COUNT, 'lines of the generated log', { default: 1_000_000, smoke: 3000 }),
  rounds: flag(COUNT, `rounds of ${CALLS_PER_ROUND} calls, after one to warm up`, { default: 5, smoke: 1 }),
  settle: flag(SECONDS, 'idle seconds after loading', { default: 10 }),
};

export default defineSuite(FLAGS, async (run, { file, lines, rounds, settle }) => {
  const nodes = await run.startNodes({});
  const url = nodes.coordinatorUrl('logs');
  await sendFile(`${url}/api/ingest/logs`, await logFile(run, file, lines));
  await run.pause(1000 * settle);
  const series = new Series(['route', '/api/query']);
  for (const [route, parameters, q] of ROUTES) {
    const contenders = [
      ['route', `${url}/select/logsql/${route}?${new URLSearchParams(parameters)}`],
      ['/api/query', `${url}/api/query?${new URLSearchParams({ partition: '*', q })}`],
    ] as const;
    for (let round = 0; round <= rounds; round++) {
      const times = new Map(contenders.map(([name]) => [name, [] as number[]]));
      for (let call = 0; call < CALLS_PER_ROUND; call++)
        for (const [name, target] of call % 2 ? contenders.toReversed() : contenders)
          times.get(name)?.push((await timed(() => answerOf(target)))[0]);
      const measurement = `${route}${parameters.sort_direction ? ', oldest first' : ''}, ms`;
      if (round > 0) for (const [name, own] of times) series.add(measurement, name, spreadOf(own).median);
    }
  }
  printTable('Median and range of the rounds:', series.rows());
});
