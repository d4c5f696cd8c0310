// The same LogsQL for the real VictoriaLogs and for Mendlog's API of it. The queries avoid only those differences of
// meaning that docs/grafana.md and docs/query.md list, and `comparable` removes those of presentation.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { SEED } from '@mendlog/test-support/seed';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { install } from '../../bench/src/comparison/kits.ts';
import { answerOf, victoriaLogs } from '../../bench/src/logs/stores.ts';
import { Random } from '../../packages/sim/src/world/random.ts';

const raw = String.raw;
const START_MS = 1_798_000_000_000;
const RANGE = { start: `${START_MS + 600_000}`, end: `${START_MS + 50_000_000}` };
const random = new Random(SEED);
const sometimes = <Value>(value: Value) => (random.chance(0.7) ? value : undefined);
const optional = (text: string) => (random.chance(0.5) ? text : '');

const EVENTS = Array.from({ length: 2000 }, (_, id) => ({
  time: new Date(START_MS + id * 31_237).toISOString(),
  id,
  level: random.of(['info', 'info', 'warn', 'error']),
  host: random.of(['alpha', 'beta', 'Beta', 'gamma-ray']),
  user: sometimes(`u${100 + random.below(300)}`),
  req: sometimes({ method: random.of(['GET', 'PUT', '']), path: `/api/${random.of([...'abcdé'])}` }),
  status: random.of([200, 200, 404, '500', 502]),
  took: `${1 + random.below(999)}${random.of(['ms', 's', 'µs'])}`,
  ns: random.below(3000) * 1e6,
  roles: sometimes(random.of([['admin', 'ops'], ['guest'], [1, 2]])),
  error: null,
  json: sometimes(JSON.stringify({ a: sometimes(random.below(5)), level: sometimes('debug') })),
  msg: random.of([
    `user ${random.below(30)} from host ${random.of([...'xyz'])} done`,
    'Error: cache "miss" at /var/db',
    'error from upstream, retry=3',
    'café or thé',
  ]),
}));

const quoted = (text: string) => random.of([`"${text}"`, `'${text}'`, `\`${text}\``]);
const group = () => random.of(['host', 'level', 'req.method', 'req.path', 'status', 'roles', 'partition']);
const plainTerm = () =>
  random.of([
    random.of([
      'error',
      'Error',
      'cache',
      'retry',
      'café',
      'Café',
      'host',
      'status',
      'up*',
      '/var/db',
      '*ach*',
    ]),
    quoted(random.of(['from host', 'or', 'retry=3', 'error: cache'])),
    `${random.of(['i', 'contains_any', 'contains_all'])}(${random.of(['error', 'USER', '"from host"'])})`,
    `host:${random.of(['', '=', '!=', '!', '-', 'not '])}${random.of(['beta', quoted('Beta'), 'gamma', 'al*'])}`,
    `host:${random.of(['~', '!~'])}${quoted(random.of(['^b', '(?i)^b', 'a-r|ph', '']))}`,
    `level:${random.of(['error', '=warn', 'in(info, "error")', '(warn or info)', '~"^[ew]"'])}`,
    `status:${random.of(['>', '>=', '<', '<= ', '=', ''])}${random.of([200, 404, 500])}`,
    `took:${random.of(['>', '<'])}${random.of(['500ms', '1m', '1e9', '250000'])}`,
    `ns:${random.of(['>1s', '<=250ms', 'range[1s, 2s)', 'range(1e9, inf)'])}`,
    `req.method:${random.of(['*', '""', '!=""', 'in(GET, "")', 'in(*)', 'exact(PUT)'])}`,
    `roles:${random.of(['ops', raw`="[\"admin\",\"ops\"]"`, `!='["guest"]'`, 'in("[1,2]")'])}`,
    `{partition${random.of(['="even"', '!="even"', '=~"o.+"', ' in (even, odd)'])}}`,
    `_time:${random.of(['[2026-12-23T06Z, 2026-12-23T12:30Z)', '>2026-12-23T09:00:00Z', '9h', '3h offset 2h'])}`,
  ]);
const subquery = () =>
  random.of([
    `user:in(${plainTerm()} id:<${random.below(200)} | ${random.of(['fields user', 'uniq by (user)'])})`,
    `id:in(${plainTerm()} | math id + 1 as next | keep next)`,
    `roles:in(${plainTerm()} | first 1 by (id) | fields roles)`,
  ]);
const term = () => (random.chance(0.1) ? subquery() : plainTerm());
const filter = () =>
  random.of([
    '*',
    term(),
    `${term()} ${random.of(['', 'and', 'AND'])} ${term()}`,
    `(${term()} ${random.of(['or', 'OR'])} ${term()})`,
    `${random.of(['not ', 'NOT ', '!', '-'])}(${term()})`,
  ]);
const condition = () => optional(`if (${plainTerm()})`);
const keeps = () => random.of(['', 'keep_original_fields', 'skip_empty_results']);
const target = () => random.of(['x', 'user', '_msg']);
/** A pipe that keeps `id` and `_time`, and may set `x`. */
const rowPipe = () =>
  random.of([
    `filter ${filter()}`,
    `${random.of(['not ', '!', '-'])}(${plainTerm()})`,
    random.of([
      'host:in(alpha, beta)',
      'user:*',
      'user:""',
      'status:!=200 or level:warn',
      '"from"',
      '_msg:!~"^e"',
    ]),
    `format ${condition()} ${quoted(random.of(['<host>/<req.path>', '<user>', '<q:_msg> &lt;<uc:req.path>', '<lc:host><_>', '<duration_seconds:took>', '<_stream> <level>', '']))} as ${target()} ${keeps()}`,
    `format if (${plainTerm()}) "fatal" as level`,
    `replace ${condition()} (${random.of(['"a", "<>"', 'r, ""', '"u1", "$1"', '"é", e'])}) ${optional('at user')} ${optional('limit 1')}`,
    `replace_regexp ${condition()} (${random.of([raw`"\\d+", "N"`, `"(u|r)(?P<c>.)", "\${c}$1$$"`, '"e*", "-"', '"^.|$", "[$0]"', raw`"\\b", "$7|"`])}) ${optional('at user')} ${optional('limit 2')}`,
    `${random.of(['copy', 'cp'])} ${random.of(['req.path as x', 'host x, x user', '_msg as y | rename y as x', 'absent as user'])}`,
    `math ${random.of(['took / 1e9', 'round(took / 1ms)', 'ns + 1s', 'floor(_time / 1h)', 'max(took, ns)'])} as x`,
    `extract ${condition()} "user <x> from"`,
    `unpack_json from json ${optional('fields (a, level)')} skip_empty_results | copy a x`,
  ]);
const aggregate = () =>
  `${random.of(['count()', 'count(user)', 'count_uniq(user)', 'sum(id)', 'avg(ns)', 'max(status)'])} ${condition()}`;
const SHOWN = 'fields id, x, user, level, _msg';
const lastPipes = () =>
  random.of([
    `sort by (id) limit 40 | ${SHOWN}`,
    `${random.of(['first', 'last'])} ${optional('7')} by (status${optional(' desc')}, id) ${optional(`partition by (${group()})`)} | ${SHOWN}`,
    `sort by (ns desc, id) ${optional('offset 2')} limit 3 partition by (${group()}) | ${SHOWN}`,
    `stats by (${group()}, x) ${aggregate()} a, ${aggregate()} as b`,
    `stats by (${group()}) uniq_values(${random.of(['user', 'status', 'req.path, level'])}) ${condition()} a`,
    `stats by (id) row_any(${random.of(['_msg, level', 'user, status', 'roles'])}) a | first 20 by (id)`,
    `top 5000 by (${group()}, user)`,
    'count()',
  ]);
const seriesPipes = () =>
  `stats by (host, status) ${aggregate()} a | a:>0 | ${random.of([
    'sort by (a desc, host, status) limit 2',
    `${random.of(['first', 'last'])} 3 by (a, host, status)`,
    'format "<host>:<status>" as name | delete host, status',
    'copy host as h, a as b',
  ])}`;

let stop: AsyncDisposableStack;
let cluster: BareCluster;
let theirs: string;

/** Removes the digits of floats, escapes of `<`, a row's `NaN`, and the order of rows, fields and series. */
function comparable(route: string, text: string): string[] {
  const revive = (_: string, value: unknown) => {
    if (typeof value === 'string' && /^-?[\d.]+(?:e[+-]\d+)?$/.test(value))
      return Number(value).toPrecision(10);
    if (value === 'NaN' && route === 'query') return undefined;
    if (typeof value === 'string') return value.replace(/\\+u003c/g, '<');
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
    return isObject ? Object.fromEntries(Object.entries(value).sort()) : value;
  };
  const lines = text
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line, revive));
  const items: unknown[] = route === 'query' ? lines : lines[0].data.result;
  return items
    .map((item) => JSON.stringify(item))
    .filter((item) => item !== '{}')
    .sort();
}

async function ask(url: string, route: string, query: string): Promise<string[]> {
  const body = new URLSearchParams({ query, ...RANGE, ...(route === 'stats_query_range' && { step: '3h' }) });
  return comparable(route, await answerOf(`${url}/select/logsql/${route}`, { method: 'POST', body }));
}

/** Returns whether there is any result. `same` is for VictoriaLogs, if it lacks the form. */
async function compare(route: string, query: string, same = query): Promise<boolean> {
  const expected = await ask(theirs, route, same);
  expect
    .soft(await ask(cluster.urlOf('n1'), route, query).catch(String), `${route} ${query}`)
    .toEqual(expected);
  return expected.length > 0;
}

beforeAll(async () => {
  install('victorialogs');
  stop = new AsyncDisposableStack();
  const [folder, address] = [stop.use(temporaryFolder()), `127.0.0.1:${await freeBasePort()}`];
  const other = spawn(...victoriaLogs.command(join(folder.path, 'data'), address), { stdio: 'ignore' });
  const exited = once(other, 'exit');
  stop.defer(async () => {
    other.kill('SIGKILL');
    await exited;
  });
  [cluster, theirs] = [stop.use(await BareCluster.start()), `http://${address}`];
  // VictoriaLogs finds a new stream by its fields later than it finds its rows.
  const total = () =>
    answerOf(`${theirs}/select/logsql/query?query=${encodeURIComponent('{partition!=""} | count() n')}`);
  await eventually('VictoriaLogs to count its rows', total, (text) => text.includes('"0"'));
  for (const [rest, partition] of ['even', 'odd'].entries()) {
    const events = EVENTS.filter(({ id }) => id % 2 === rest);
    const post = (url: string, added: object) =>
      answerOf(url, {
        method: 'POST',
        body: events.map((event) => JSON.stringify({ ...event, ...added })).join('\n'),
      });
    await post(`${cluster.urlOf('n1')}/api/ingest/${partition}`, {});
    await post(`${theirs}/insert/jsonline?_msg_field=msg&_time_field=time&_stream_fields=partition`, {
      partition,
    });
  }
  await eventually('VictoriaLogs to count its rows', total, (text) => text.includes(`"${EVENTS.length}"`));
}, 900_000);

afterAll(() => stop.disposeAsync());

test.for<[route: string, query: string, same?: string]>([
  ['stats_query', 'error | stats count()'],
  ['stats_query', '* | math took / 1e9 as s | stats max(s) n, sum(took) t | filter t:>1e9'],
  ['query', raw`roles:="[\"admin\",\"ops\"]" | count() n`],
  ['query', '* | stats by (took:5m) count() n | math took / 1s as took'],
  ['query', 'user:in(level:error status:502 user:* | fields user) | stats by (level) count() n'],
  ['query', 'user:in(id:in(Error | fields id) status:404 | uniq (user)) | count() n'],
  ['query', '* | format "<host> <uc:level> <q:req.path>" | top 500 by (_msg)'],
  ['query', '* | replace ("from", "to") | replace_regexp ("([0-9]+) (to)", "$2 $1") | uniq by (_msg)'],
  ['query', '* | copy req.* as r.*, host h | first 5 by (id) | fields r*, h* | delete roles'],
  ['query', '* | last 2 by (ns, id) partition by (host) | fields id'],
  ['query', '* | stats by (host) uniq_values(status), row_any(host) r, uniq_values(absent) u'],
  ['stats_query', '* | stats by (host) count() n, row_any(host) r'],
  // As in the Kubernetes dashboard of VictoriaLogs.
  [
    'stats_query_range',
    '{partition in(*)}\r\n| format if (req.method:"") "unknown" as req.method\r\n| req.method:in("GET","unknown")\r\n| stats by (req.method) count() n\r\n| filter n: > 0',
  ],
  [
    'stats_query_range',
    '* | top 2 by (host)',
    '* | stats by (host) count() hits | first 2 by (hits desc, host)',
  ],
  [
    'stats_query_range',
    '* | stats by (host) sum(id) n | sort by (n desc) | limit 2',
    '* | stats by (host) sum(id) n | sort by (n desc) limit 2',
  ],
])('VictoriaLogs agrees on %s %s', async ([route, query, same]) => {
  expect(await compare(route, query, same)).toBe(true);
});

test(`VictoriaLogs agrees on 400 generated queries (replay with MENDLOG_TEST_SEED=${SEED})`, async () => {
  let withResults = 0;
  for (let n = 0; n < 400; n++) {
    if (n === 200) await cluster.stop('n3');
    const route = random.of(['query', 'query', 'query', 'stats_query', 'stats_query_range']);
    const pipes = Array.from({ length: random.below(3) }, rowPipe);
    const query = [filter(), ...pipes, route === 'query' ? lastPipes() : seriesPipes()].join(
      random.of([' | ', '|', ' # note\n| ']),
    );
    withResults += Number(await compare(route, query));
  }
  expect(withResults).toBeGreaterThan(250);
}, 600_000);
