// Random queries against a real VictoriaLogs, which needs Go. docs/query.md lists the intended differences; the
// generator avoids those of meaning, and `comparable` removes those of presentation.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { freeBasePort } from '@mendlog/test-support/ports';
import { SEED } from '@mendlog/test-support/seed';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, onTestFinished, test } from 'vitest';
import { install } from '../../bench/src/comparison/kits.ts';
import { answerOf, victoriaLogs } from '../../bench/src/logs/stores.ts';
import { Random } from '../../packages/sim/src/world/random.ts';

const FIELDS = '_msg_field=msg&_time_field=time&_stream_fields=hostname';
const random = new Random(SEED);
const sometimes = <Value>(value: Value) => (random.chance(0.7) ? value : undefined);
const optional = (text: string) => (random.chance(0.5) ? text : '');

const EVENTS = Array.from({ length: 5000 }, (_, id) => ({
  time: new Date(1_798_000_000_000 + id * 61_237).toISOString(),
  id,
  hostname: random.of(['alpha', 'beta', 'gamma']),
  req: sometimes({ method: random.of(['GET', 'PUT', '']), path: `/${random.of([...'abcdefgh'])}` }),
  status: random.of([200, 200, 404, '500', 502]),
  took: sometimes(random.below(100_000) / 100),
  ip: random.of([`10.0.${random.below(4)}.${random.below(256)}`, `2001:db8::${random.below(999)}`, 'local']),
  json: sometimes(
    JSON.stringify({ u: sometimes(random.below(5)), status: sometimes(random.of(['', 'x'])), v: { id } }),
  ),
  pairs: sometimes(`u=${random.below(5)} ${optional(`status="${optional('a b')}" `)}v.id=${id}`),
  delta: random.below(200) - 100,
  msg: random
    .of([
      `user ${random.below(30)} from host ${random.of([...'xyz'])} done`,
      'user "a from b" from cache',
      'user 7',
      'cache miss',
    ])
    .concat(`.${id}`),
}));

const group = () => random.of(['hostname', 'req.method', 'req.path', 'status', 'absent']);
const number = () => random.of(['took', 'delta', 'id', 'status']);
const term = () =>
  random.of([
    'cache',
    '"from host"',
    `status:>=${200 + random.below(300)}`,
    `took:<${random.below(1000)}`,
    'req.method:=GET',
    'took:*',
    'hostname:al*',
    `status:${random.of([2, 4, 5])}xx`,
    `ip:10.0.${random.below(4)}.0/${22 + random.below(4)}`,
    `ip:[10.0.0.${random.below(256)} TO 10.0.2.${random.below(256)}]`,
    `ip:ipv4_range("10.0.1.0/${23 + random.below(3)}")`,
    `ip:ipv6_range("2001:db8::/${116 + random.below(4)}")`,
    `ip:ipv6_range("2001:db8::9", "2001:db8::${200 + random.below(700)}")`,
  ]);
const filter = () =>
  random.of(['*', term(), `${term()} ${term()}`, `(${term()} OR ${term()})`, `NOT ${term()}`]);
const bucket = () =>
  random.of([
    '_time:1h',
    '_time:90m',
    '_time:1d',
    '_time:week',
    `_time:1d offset ${random.below(20) - 9}h`,
    'took:100',
    'delta:25',
    'delta:40 offset 15',
  ]);
const aggregate = () =>
  random.of([
    'count()',
    `count(${group()})`,
    `count_uniq(${number()})`,
    `count_uniq(req.path, took)`,
    `sum(${number()})`,
    `avg(${number()})`,
    'min(delta)',
    'max(took)',
    'max(hostname)',
  ]) + optional(` if (${term()})`);
const extract = () =>
  `extract ${optional(`if (${term()})`)} ${random.of(['"user <u> from <status>"', '"user <u> <_> host <status> "', '"<u> <plain:status> "'])} ${keeps()}`;
const keeps = () => random.of(['', 'keep_original_fields', 'skip_empty_results']);
const regexp = () =>
  random.of([
    String.raw`user (?P<u>\\d+)( from (?P<status>\\w+))?`,
    '^(?P<u>.+?) (?P<status>[a-z]*)',
    '(?P<u>miss)|(?P<status>host .)',
  ]);
const operand = () =>
  random.of([
    number(),
    number(),
    `${1 + random.below(9)}`,
    'abs(delta)',
    'floor(took)',
    'ceil(took)',
    'round(took)',
    'max(delta, 3)',
    'min(id, took)',
    'delta ^ 2',
    'ln(id + 1)',
    '(id % 7)',
    '(took default 4)',
  ]);
const formula = () => `${operand()} ${random.of([...'+-*'])} ${operand()} / ${random.of([2, 8])}`;

/**
 * Rewrites a query for VictoriaLogs. LogsQL has longer forms of some filters. Also, VictoriaLogs 1.52 does not read a
 * stored field that `unpack_json ... fields` may overwrite, so the records that `if` skips lose it. An always true
 * condition on the field makes it read it.
 */
const inLogsql = (query: string) =>
  query
    .replace(/unpack_\w+ if \(/, '$&NOT status:=none ')
    .replace(/:(\d)xx/g, (_, digit) => `:range[${digit}00, ${digit}99]`)
    .replace(/ip:([\d./]+)/g, 'ip:ipv4_range("$1")')
    .replace(/ip:\[(\S+) TO (\S+?)\]/g, 'ip:ipv4_range("$1", "$2")');

/** Each returns pipes, and whether they define the order. */
const PIPES: (() => [string, boolean])[] = [
  () => [`stats ${aggregate()} as a, ${aggregate()} b, count()`, true],
  () => [`stats by (${group()}${optional(`, ${bucket()}`)}) ${aggregate()} a, ${aggregate()} b`, false],
  () => [
    `stats by (${bucket()}) count() n | filter n:>${random.below(40)} | stats sum(n) a, count() b`,
    true,
  ],
  () => [`stats by (delta) count() n | sort by (n desc, delta) | limit ${1 + random.below(20)}`, true],
  () => [`top ${1 + random.below(8)} by (${group()})`, true],
  () => [`top 1000 by (delta, hostname)${optional(' hits as n')}`, false],
  () => [
    `sort by (${random.of([group(), number(), '_time'])}${optional(' desc')}, id)${optional(' desc')}${optional(' offset 3')} limit ${1 + random.below(30)} | fields id, _time, req*`,
    true,
  ],
  () => [`filter ${term()} | sort by (_time desc) | limit ${1 + random.below(300)} | fields id, took`, true],
  () => [`${extract()} | stats by (u, status) count() n`, false],
  () => ['fields id, hostname, delta | field_names', false],
  () => [`math ${formula()} as a, a - 1 b | sort by (id) limit 30 | fields a, b, id`, true],
  () => [`stats by (hostname) count() if (${term()}) e, count() n | math e / n as ratio`, false],
  () => [`stats by (_time:${random.of(['1h', '90m'])}) rate(), rate_sum(id) s`, false],
  () => [
    `uniq by (hostname, ${random.of(['status', 'req.path'])})${optional(' with hits')}${optional(' limit 99')}`,
    false,
  ],
  () => [
    `rename ${random.of([`${group()} as a`, 'req.* as a*', 'took status, status a', 'took as status'])} | sort by (id) limit 30 | fields id, a*, status, req*`,
    true,
  ],
  () => [`delete ${group()}${optional(', req*')} | stats by (hostname, status, req.path) count() n`, false],
  () => [
    `extract_regexp ${optional(`if (${term()})`)} "${regexp()}" ${keeps()} | stats by (u, status) count() n`,
    false,
  ],
  () => [
    `unpack_${random.of(['json $ from json', 'logfmt $ from pairs']).replace('$', optional(`if (${term()})`))} ${optional('fields (status, v*)')} ${optional('result_prefix "p"')} ${keeps()} | stats by (u, status, pu, pstatus) count() n, count(v.id) v`,
    false,
  ],
];

function comparable(rows: Record<string, unknown>[], isOrdered: boolean): string[] {
  const textOf = (name: string, value: unknown) => {
    if (name === '_time') return new Date(String(value)).toISOString();
    return Number.isNaN(Number(value)) ? value : Math.round(Number(value) * 1e4 + 0.123);
  };
  const lines = rows.map((row) =>
    Object.entries(row)
      .filter(([, value]) => value !== null && value !== '' && value !== 'NaN')
      .map(([name, value]) => `${name}=${textOf(name, value)}`)
      .sort()
      .join(' '),
  );
  return isOrdered ? lines : lines.sort();
}

test(`500 queries agree with VictoriaLogs (replay with MENDLOG_TEST_SEED=${SEED})`, async () => {
  install('victorialogs');
  const folder = temporaryFolder();
  const address = `127.0.0.1:${await freeBasePort()}`;
  const other = spawn(...victoriaLogs.command(join(folder.path, 'data'), address), { stdio: 'ignore' });
  const exited = once(other, 'exit');
  onTestFinished(async () => {
    other.kill('SIGKILL');
    await exited;
    folder[Symbol.dispose]();
  });
  const theirs = async (query: string) => {
    const lines = await answerOf(`http://${address}/select/logsql/query?${new URLSearchParams({ query })}`);
    return lines
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line));
  };
  await using cluster = await BareCluster.start();
  const client = cluster.client('n1');
  const body = EVENTS.map((event) => `${JSON.stringify(event)}\n`).join('');
  await expect.poll(() => theirs('*'), { timeout: 30_000 }).toEqual([]);
  for (const url of [`http://${address}/insert/jsonline?${FIELDS}`, `${cluster.urlOf('n1')}/api/ingest/logs`])
    await answerOf(url, { method: 'POST', body });
  await expect.poll(() => theirs('* | count() n'), { timeout: 30_000 }).toEqual([{ n: '5000' }]);

  let withRows = 0;
  for (let n = 0; n < 500; n++) {
    if (n === 250) await cluster.stop('n3');
    const [pipes, isOrdered] = random.of(PIPES)();
    const query = `${filter()} | ${pipes}`;
    const { rows } = await client.query('logs', query);
    expect
      .soft(comparable(rows, isOrdered), query)
      .toEqual(comparable(await theirs(inLogsql(query)), isOrdered));
    if (rows.length > 0) withRows++;
  }
  expect(withRows).toBeGreaterThan(450);

  // One stream, in which no record is near the edge of a period.
  const recent = Array.from({ length: 40 }, (_, n) =>
    JSON.stringify({
      time: new Date(Date.now() - (395 - 10 * n) * 60_000),
      hostname: 'recent',
      n,
      msg: n % 9 < 2 ? 'panic' : 'fine',
    }),
  );
  for (const url of [
    `http://${address}/insert/jsonline?${FIELDS}`,
    `${cluster.urlOf('n1')}/api/ingest/recent`,
  ])
    await answerOf(url, { method: 'POST', body: `${recent.join('\n')}\n` });
  await expect.poll(() => theirs('hostname:=recent'), { timeout: 30_000 }).toHaveLength(40);
  for (const query of [
    '_time:1h',
    '_time:>2h30m',
    '_time:1h offset 2h',
    'NOT _time:3h',
    '_time:2h | stats rate_sum(n) n',
    'panic | stream_context before 2 after 3',
    'panic _time:3h | stream_context before 4',
  ]) {
    const text = `hostname:=recent ${query} | filter n:* | fields n`;
    const rows = (await client.query('recent', text)).rows.map(({ n }) => ({ n }));
    // VictoriaLogs may repeat the lines that two matches share.
    expect.soft(comparable(rows, false), query).toEqual([...new Set(comparable(await theirs(text), false))]);
  }
}, 900_000);
