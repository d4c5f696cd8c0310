// The API of VictoriaLogs beside the real one, and with its real clients. docs/grafana.md lists the intended differences.
import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { createClient } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { docBlocks } from '@mendlog/test-support/doc-blocks';
import { eventually } from '@mendlog/test-support/eventually';
import { listenLocally } from '@mendlog/test-support/listen';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { beforeAll, expect, test } from 'vitest';
import { inKit, install } from '../../bench/src/comparison/kits.ts';
import { answerOf, victoriaLogs } from '../../bench/src/logs/stores.ts';

type Panel = { targets: [{ queryType: string; expr: string }] };
type Alert = { endsAt: string; labels: Record<string, string> };

const START_MS = 1_798_000_000_000;
const COUNT = 3000;

/** Each log gives a line for Mendlog, and for VictoriaLogs the fields that the line has. */
const LOGS = {
  api(n: number, time: Date) {
    const [number, level] = n % 7 === 0 ? [50, 'error'] : n % 5 === 0 ? [40, 'warn'] : [30, 'info'];
    const own = {
      time: time.getTime(),
      host: `web${n % 3}`,
      took: (n * 37) % 900,
      msg: `order ${n % 11} ${n % 4 ? 'paid' : 'déclined'}`,
    };
    const req = n % 6 === 0 ? undefined : { method: n % 2 ? 'GET' : 'POST' };
    return [
      JSON.stringify({ ...own, req, level: number }),
      { ...own, req, ...req, level, level_extracted: number, _msg: own.msg },
    ];
  },
  worker(n: number, time: Date) {
    const level = n % 9 === 0 ? 'error' : 'info';
    const own = { ts: time.toISOString(), host: `web${n % 2}`, took: n % 50, msg: `job ${n % 13} done` };
    const line = `ts=${own.ts} level=${level} host=${own.host} took=${own.took} msg="${own.msg}"`;
    return [line, { ...own, level, level_extracted: level, _msg: own.msg }];
  },
  edge(n: number, time: Date) {
    const own = {
      client: `10.0.${n % 4}.7`,
      method: n % 2 ? 'GET' : 'PUT',
      path: `/p/${n % 5}`,
      status: [200, 404, 502][n % 3],
      bytes: n,
    };
    const [, day, month, year, clock] = time.toUTCString().split(' ');
    const line = `${own.client} - - [${day}/${month}/${year}:${clock} +0000] "${own.method} ${own.path} HTTP/1.1" ${own.status} ${n}`;
    return [line, own];
  },
};

const APPS = '{partition in ("api", "worker")}';
/** As the data source sends a time range: in nanoseconds. */
const RANGE = { start: `${START_MS + 3_600_123}000000`, end: `${START_MS + 40_000_456}000000` };
const FILTERS = [
  '*',
  'déclined or job and not level:error',
  'host:in("web1","web2") !level:="info"',
  'req.method:!="GET" _msg:~"^order [0-3] "',
  'req.method:"" took:range[10, 300)',
  'req.method:!~"P|x" host:="web"*',
  'level:contains_common_case("Err","Eror","Error") OR level:contains_common_case("Warn","Warning")',
  '_stream:{partition=~"a.+"} (! _stream: {partition="worker"})',
  '_time:[1798010000, 1798020000] contains_any("paid", "job 7")',
  '_time:>2026-12-23T09:00:00.000000000Z',
  '_time:[2026-12-23T09Z, 2026-12-23T10:30Z] took:<0x1ff took:>1_0 took:<inf',
];
type Parameters = Record<string, string> | [string, string][];
/** A route, its parameters, and the query for VictoriaLogs if it needs another. */
type Request = [route: string, parameters: Parameters, query?: string];

const REQUESTS: Request[] = [
  ...FILTERS.flatMap((filter): Request[] => {
    const query = `${APPS} (${filter})`;
    return [
      ['query', { query, limit: '1200', ...RANGE }],
      ['hits', { query, step: '1h', field: 'level', ...RANGE }],
      [
        'stats_query',
        { query: `${query} | stats by (host, level) count() n, sum(took)`, time: RANGE.end, ...RANGE },
      ],
      [
        'stats_query_range',
        { query: `${query} | stats by (partition) avg(took) a, count()`, step: '1h30m0s', ...RANGE },
      ],
      ['field_values', { query, field: 'req.method', limit: '1000', ...RANGE }],
      ['streams', { query, ...RANGE }],
      ['stream_field_names', { query, ...RANGE }],
      ['stream_field_values', { query, field: 'partition', ...RANGE }],
    ];
  }),
  [
    'query',
    {
      query: '{partition="edge"} status:>=500 | fields _time, _stream, client, path, status, bytes',
      limit: '5000',
    },
  ],
  ['query', { query: `${APPS} | sort by (_time) | limit 1500`, ...RANGE }],
  ['query', { query: APPS, limit: '20', offset: '1010' }],
  ['query', { query: `host:="web1" | ${APPS} | "paid" | * | count() n` }],
  ['stats_query', { query: `${APPS} | stats by (_msg) count() n`, ...RANGE }],
  ['query', { query: '* | top 3 by (_stream)' }],
  [
    'query',
    { query: `${APPS} | extract "order <level> " | stats by (level) count() n | sort by (n, level)` },
  ],
  ['hits', { query: '*', step: '1d', offset: '2h' }],
  ['hits', { query: '*', step: '1w', ...RANGE }],
  ['hits', { query: `${APPS} | sort by (took) | limit 5`, step: '3h', offset: '-30m', ...RANGE }],
  [
    'hits',
    [
      ['query', APPS],
      ['step', '6h'],
      ['field', 'level'],
      ['field', 'partition'],
      ['fields_limit', '2'],
    ],
  ],
  ['hits', { query: 'absent', step: '1h', ...RANGE }],
  ['stats_query', { query: '_time:1h | stats by (_stream) rate() r', time: '2026-12-23T12:00:00Z' }],
  ['stats_query', { query: `${APPS} absent | stats count() n, avg(took) a`, time: RANGE.end }],
  [
    'stats_query',
    {
      query: `${APPS} | stats by (host) count() if (level:error) e, count() n | math e / n as r | rename host as h | fields h, r`,
      ...RANGE,
    },
  ],
  [
    'stats_query_range',
    {
      query: '{partition="edge"} | stats by (_time:1m, bytes:1000) max(status) | filter bytes:>0',
      step: '4h',
      offset: '1h',
    },
  ],
  ['field_values', { query: APPS, field: 'level', filter: 'r' }],
  [
    'field_values',
    {
      query: '* | limit 1',
      field: 'path',
      ignore_pipes: '1',
      extra_stream_filters: '{"partition":["edge"]}',
    },
  ],
  ['field_names', { query: APPS, filter: 'lev', extra_filters: '{"host":["web1","web2"],"level":"error"}' }],
  ['field_names', { query: APPS, ...RANGE }],
  ['field_names', { query: '{partition="worker"} | fields level, _msg, t*' }],
  ['stream_field_values', { query: '*', field: 'host' }],
];

/** Removes the differences of presentation: the digits of times and floats, and the order of series and counts. */
function comparable(route: string, text: string): unknown {
  const revive = (name: string, value: unknown) => {
    if (name === '_stream_id' || name === 'warnings') return undefined;
    // VictoriaLogs counts the hits of a name by block.
    if (route === 'field_names' && name === 'hits') return undefined;
    if (typeof value === 'string' && /^\d{4}-\d\d-\d\dT/.test(value)) return new Date(value).toISOString();
    if (typeof value === 'string' && /^\d+\.\d+$/.test(value)) return Number(value).toPrecision(8);
    if (typeof value === 'number') return Math.round(value * 100) / 100;
    if (!Array.isArray(value) || typeof value[0] !== 'object' || Array.isArray(value[0])) return value;
    const idOf = (one: Record<string, object>) =>
      JSON.stringify(one.value ?? '') + JSON.stringify(Object.entries(one.metric ?? one.fields ?? {}).sort());
    return value.filter((one) => one.value !== '_stream_id').sort((a, b) => idOf(a).localeCompare(idOf(b)));
  };
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line, revive));
}

function run(program: string, args: string[], cwd: string) {
  const child = spawn(program, args, { cwd, env: { ...process.env, PAGER: 'cat' } });
  const exited = once(child, 'exit');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (output += part));
  return {
    type: (line: string) => child.stdin.write(`${line}\n`),
    output: () => output,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}

/** Like Alertmanager, it takes alerts with the same labels for one. An alert that is not sent again does not expire. */
async function startAlertmanager() {
  const firing = new Map<string, string>();
  const server = createServer(async (request, response) => {
    for (const { labels, endsAt } of (await json(request).catch(() => [])) as Alert[]) {
      const id = JSON.stringify(Object.entries(labels).sort());
      if (Date.parse(endsAt) > Date.now()) firing.set(id, `${labels.alertname} ${labels.host}`);
      else firing.delete(id);
    }
    response.end();
  });
  return {
    url: await listenLocally(server),
    firing: () => [...firing.values()].sort(),
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

beforeAll(() => {
  install('victorialogs');
  install('vmalert');
}, 900_000);

test('VictoriaLogs API: every route responds as the real one does, also while a node is down', async () => {
  using folder = temporaryFolder();
  const address = `127.0.0.1:${await freeBasePort()}`;
  await using _other = run(...victoriaLogs.command(join(folder.path, 'data'), address), folder.path);
  await using cluster = await BareCluster.start();
  const [ours, theirs] = [cluster.urlOf('n1'), `http://${address}`];
  const ask = async (url: string, route: string, parameters: Parameters) =>
    comparable(
      route,
      await answerOf(`${url}/select/logsql/${route}?${new URLSearchParams(parameters)}`, { method: 'POST' }),
    );
  // VictoriaLogs finds a new stream by its fields later than it finds its rows.
  const total = () => ask(theirs, 'query', { query: '{partition!=""} | count() n' });
  await expect.poll(total, { timeout: 30_000 }).toEqual([{ n: '0' }]);
  for (const [i, [partition, eventOf]] of Object.entries(LOGS).entries()) {
    const times = Array.from({ length: COUNT }, (_, n) => new Date(START_MS + n * 31_000 + i * 1000));
    const events = times.map((time, n) => eventOf(n, time));
    await answerOf(`${ours}/api/ingest/${partition}`, {
      method: 'POST',
      body: events.map(([line]) => line).join('\n'),
    });
    const body = events
      .map(([, fields], n) => JSON.stringify({ ...Object(fields), _time: times[n], partition }))
      .join('\n');
    await answerOf(`${theirs}/insert/jsonline?_stream_fields=partition`, { method: 'POST', body });
  }
  await expect.poll(total, { timeout: 30_000 }).toEqual([{ n: String(3 * COUNT) }]);

  const dashboard = JSON.parse(
    readFileSync(join(import.meta.dirname, '../../ops/grafana/logs/dashboard.json'), 'utf8'),
  );
  const panels: Request[] = dashboard.panels.map(({ targets: [{ queryType, expr }] }: Panel): Request => {
    const query = expr.replace('$partition', '"api","worker"').replace(/\$\{filter:raw\}/, 'took:>20');
    // VictoriaLogs compares levels as text.
    const same = query.replace('level:>=error', 'level:in(error, fatal)');
    return queryType === 'instant'
      ? ['query', { query, limit: '50', ...RANGE }, same]
      : ['stats_query_range', { query, step: '1h', ...RANGE }, same];
  });
  for (const [i, [route, parameters, query]] of [...REQUESTS, ...panels].entries()) {
    if (i === 50) await cluster.stop('n3');
    const expected = await ask(theirs, route, query === undefined ? parameters : { ...parameters, query });
    const what = `${route} ${JSON.stringify(parameters)}`;
    expect.soft(await ask(ours, route, parameters).catch(String), what).toEqual(expected);
  }
});

test("VictoriaLogs API: while a node is killed, the production guide's vmalerts fire and resolve, and a tail of vlogscli misses nothing", async () => {
  using folder = temporaryFolder();
  const port = await freeBasePort();
  const inFolder = (name: string) => join(folder.path, name);
  const [openssl = ''] =
    /openssl rand.*?-out cert\.pem/s.exec(docBlocks('production.md', 'sh').join('')) ?? [];
  execSync(openssl.replaceAll('10.0.0.', '127.0.0.'), { cwd: folder.path, stdio: 'pipe' });
  await using nodes = new Nodes(folder.path, port, () => ({
    MENDLOG_SECRET_FILE: inFolder('secret'),
    MENDLOG_TLS_CERT_FILE: inFolder('cert.pem'),
    MENDLOG_TLS_KEY_FILE: inFolder('key.pem'),
  }));
  await Promise.all(NODE_IDS.map((id) => nodes.startAlone(id)));
  for (const url of Object.values(nodes.urls))
    await expect
      .poll(async () => (await fetch(`${url}/readyz?synced=true`)).ok, { timeout: 30_000 })
      .toBe(true);
  const secret = readFileSync(inFolder('secret'), 'utf8').trim();
  const client = createClient({ nodes: Object.values(nodes.urls), secret });
  await using _closing = { [Symbol.asyncDispose]: () => client.close() };
  const api = client.partition('api');
  const line = (host: string, level: number, responseTime: number, n = -1) => ({
    level,
    time: Date.now(),
    host,
    responseTime,
    msg: `line-${n}-`,
  });
  await api.append(line('web1', 30, 5));

  const [rules = ''] = docBlocks('grafana.md', 'yaml');
  writeFileSync(inFolder('rules.yml'), rules.replace('interval: 1m', 'interval: 1s'));
  const { token } = await client.createToken('vmalert', { read: ['*'] });
  writeFileSync(inFolder('vmalert.token'), `${token}\n`);
  using alertmanager = await startAlertmanager();
  const { firing } = alertmanager;
  const unit = readFileSync(join(import.meta.dirname, '../../ops/systemd/mendlog-vmalert.service'), 'utf8');
  await using running = new AsyncDisposableStack();
  const [orphan, ...survivors] = NODE_IDS.map((id, i) => {
    const flags = (/^ExecStart=\S+ (.*)/m.exec(unit)?.[1] ?? '')
      .replaceAll('/etc/mendlog/', '')
      .replace(/\$\{MENDLOG_LISTEN\}/, new URL(nodes.urls[id]).host)
      .replace(/\$\{ALERTMANAGER\}/, alertmanager.url)
      .replace(':8880', `:${port + 4 + i}`)
      .split(' ');
    const impatient = [...flags, '-datasource.queryTimeout=30s', '-rule.evalDelay=0s'];
    return running.use(run(inKit('vmalert', 'bin/vmalert'), impatient, folder.path));
  });
  await using cli = run(
    inKit('victorialogs', 'bin/vlogscli'),
    [`-datasource.url=${nodes.urls.node3}/select/logsql/query`, `-header=Authorization: Bearer ${token}`],
    folder.path,
  );
  const printed = (text: string) =>
    eventually(`vlogscli to print ${text}`, cli.output, (output) => output.includes(text));
  cli.type('{partition="api"} (level:info OR level:warn) host:~"web" | stats count() as lines;');
  await printed('"lines": "1"');
  cli.type(String.raw`\tail {partition="api"} | fields _time, _msg;`);

  const count = 400;
  for (let n = 0; n < count; n++) {
    await api.append(n % 2 && n > 100 ? line('web2', 50, 900, n) : line('web1', 30, 5, n));
    if (n === 0) await printed('line-0-');
    if (n === 100) void nodes.signal('node1', 'SIGKILL');
  }
  await expect.poll(firing, { timeout: 30_000 }).toEqual(['ManyErrors web2', 'SlowResponses web2']);
  await printed(`line-${count - 1}-`);
  const numbers = () =>
    [...cli.output().matchAll(/line-(\d+)-/g)].map(([, n]) => Number(n)).sort((a, b) => a - b);
  await expect.poll(numbers, { timeout: 30_000 }).toEqual(Array.from({ length: count }, (_, n) => n));

  await api.appendAll(Array.from({ length: 30_000 }, () => ({ ...line('web2', 30, 5), msg: 'fine' })));
  await expect.poll(firing, { timeout: 30_000 }).toEqual([]);
  expect(orphan?.output()).toContain('connection refused');
  expect(survivors.map(({ output }) => output().match(/.*\terror\t.*/g))).toEqual([null, null]);
});
