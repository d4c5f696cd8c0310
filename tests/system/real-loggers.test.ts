// Real loggers are the source, and the script of requests is the oracle.
//
// Each program serves the same four requests. Its output reaches Mendlog twice: as a file, and through rsyslog with the
// settings of the manual. Queries must return the script's requests, levels, durations, times and words.
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { runMendlog, startBash } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { stopCleanly } from '@mendlog/test-support/shipper';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { documentedRsyslog, startRsyslog } from './support/rsyslog.ts';

/** The client abandons /export, and /pay throws an error. */
const SCRIPT = [
  { path: '/cart', status: 200, level: 'info', durationMsMin: 0 },
  { path: '/report', status: 200, level: 'info', durationMsMin: 2500 },
  { path: '/export', status: 499, level: 'warn', durationMsMin: 0 },
  { path: '/pay', status: 500, level: 'info', durationMsMin: 0 },
];

type Fact = 'time' | 'level' | 'duration' | 'client';

interface Program {
  readonly logger: 'pino' | 'winston' | 'morgan' | 'koa' | 'python';
  readonly format: string;
  /** What its line for a request states, besides the method, path and status. */
  readonly states: readonly Fact[];
  readonly hasColour?: boolean;
  /** The text for which the program is in the test. Its log must have it. */
  readonly writes?: RegExp;
}

const inBothColours = (program: Program): Program[] => [program, { ...program, hasColour: true }];
const USUAL: Fact[] = ['time', 'level', 'duration'];
const PROGRAMS: Program[] = [
  { logger: 'pino', format: 'json', states: USUAL, writes: /"module":"http","module":"db"/ },
  ...inBothColours({ logger: 'pino', format: 'pretty', states: USUAL }),
  ...inBothColours({ logger: 'pino', format: 'one-line', states: USUAL }),
  ...inBothColours({ logger: 'winston', format: 'json', states: USUAL }),
  ...inBothColours({ logger: 'winston', format: 'simple', states: USUAL }),
  ...inBothColours({ logger: 'winston', format: 'en-CA', states: USUAL, writes: /p\.m\./ }),
  ...inBothColours({ logger: 'winston', format: 'en-US', states: USUAL, writes: /\u202fPM/ }),
  { logger: 'morgan', format: 'combined', states: ['time', 'client'] },
  { logger: 'morgan', format: 'common', states: ['time', 'client'] },
  { logger: 'morgan', format: 'short', states: ['duration'] },
  { logger: 'morgan', format: 'tiny', states: ['duration'] },
  ...inBothColours({ logger: 'morgan', format: 'dev', states: ['duration'] }),
  ...inBothColours({ logger: 'koa', format: 'default', states: ['duration'], writes: /\d,\d{3}ms/ }),
  ...inBothColours({ logger: 'python', format: 'basic', states: ['level', 'duration'] }),
  ...inBothColours({ logger: 'python', format: 'access', states: ['time', 'level', 'client'] }),
  ...inBothColours({ logger: 'python', format: 'asctime', states: USUAL }),
  ...inBothColours({ logger: 'python', format: '12-hour', states: USUAL, writes: / PM / }),
];

/** The time from just before a request until both logs had its line. */
interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

interface Run extends Program {
  readonly name: string;
  /** A period for each request of the script. */
  readonly periods: readonly Period[];
}

/** Returns a time zone in which it is now between 2 and 3 p.m. The names have the opposite sign of the offset. */
function afternoonZone(): string {
  const hoursBehind = new Date().getUTCHours() - 14;
  return `Etc/GMT${hoursBehind < 0 ? '' : '+'}${hoursBehind}`;
}

async function request(port: string, path: string): Promise<void> {
  const isAbandoned = path === '/export';
  // The server's "100 Continue" shows that it has the request.
  const headers = isAbandoned ? { expect: '100-continue' } : {};
  const sent = get(`http://127.0.0.1:${port}${path}`, { headers, agent: false });
  if (isAbandoned) {
    await once(sent, 'continue');
    await once(sent.destroy(), 'error');
  } else {
    const [response] = await once(sent, 'response');
    await once(response.resume(), 'end');
  }
}

/** Takes a program through the script. It leaves file.log and rsyslog.log in a directory of its own. */
async function run(program: Program, root: string, timeZone: string): Promise<Run> {
  const { logger, format, hasColour = false, writes } = program;
  const name = `${logger}-${format}-${hasColour ? 'colour' : 'plain'}`;
  const cwd = join(root, name);
  mkdirSync(cwd);
  const read = (file: string) => readFileSync(join(cwd, file), 'utf8');
  const settings = documentedRsyslog('logs.md', 'rsyslog-file.conf');
  await using rsyslog = startRsyslog(cwd, settings.replace('/var/log/all.log', join(cwd, 'rsyslog.log')), {
    TZ: timeZone,
  });
  await eventually('the socket', () => existsSync(join(cwd, 'socket')));

  // Python sends each record as one message. For the others, logger(1) sends each line, as a service manager does.
  const toSyslog = 'logger --socket socket --tag shop --size 8KiB';
  const command =
    logger === 'python'
      ? `python3 "$SUPPORT/logging_app.py" ${format} &>file.log`
      : `"$NODE" "$SUPPORT/logging-app.mjs" ${logger} ${format} 2>&1 | tee file.log | ${toSyslog}`;
  const env = {
    TZ: timeZone,
    NODE: process.execPath,
    NODE_ENV: 'production',
    NODE_EXTRA_CA_CERTS: '',
    SUPPORT: join(import.meta.dirname, 'support'),
    FORCE_COLOR: hasColour ? '1' : '0',
    NO_COLOR: hasColour ? undefined : '1',
  };
  await using shop = startBash(`${command}\n${toSyslog} stopped`, { cwd, env });
  const port = await eventually(`the port of ${name}`, () => read('port'));

  const periods: Period[] = [];
  for (const { path } of SCRIPT) {
    const startMs = Date.now();
    await request(port, path);
    // Koa also logs a request when it arrives, with "<--".
    const line = new RegExp(`^(?!.*<--).*GET.*${path}`, 'm');
    await eventually(
      `${path} in ${name}`,
      () => line.test(read('file.log')) && line.test(read('rsyslog.log')),
    );
    periods.push({ startMs, endMs: Date.now() + 1 });
  }
  expect(await shop.ended, name).toMatchObject({ status: 0, stderr: '' });
  await eventually(`the end of ${name}`, () => read('rsyslog.log').includes('stopped'));
  await stopCleanly(rsyslog);
  expect(/\p{Cc}\[\d+m|\\u001b/u.test(read('file.log')), `colours in ${name}`).toBe(hasColour);
  if (writes !== undefined) expect(read('file.log'), name).toMatch(writes);
  return { ...program, name, periods };
}

const between = (min: number, max: number) =>
  expect.toSatisfy((value) => typeof value === 'number' && min <= value && value <= max, `${min} to ${max}`);

/** Matches a time in the period. Some formats have only whole seconds. */
function during({ startMs, endMs }: Period): unknown {
  const fromMs = startMs - (startMs % 1000);
  return expect.toSatisfy(
    (time) => fromMs <= Date.parse(time) && Date.parse(time) <= endMs,
    `${new Date(fromMs).toISOString()} to ${new Date(endMs).toISOString()}`,
  );
}

/** Compares what queries say about one log with the script. */
async function check(client: Client, route: string, { name, logger, format, states, periods }: Run) {
  const partition = `${route}.${name}`;
  const ask = async (query: string) => {
    const { rows, warnings = [] } = await client.query(partition, query);
    return { rows, warnings, label: `${partition}: ${query}` };
  };
  const expectRows = async (query: string, expected: unknown[]) => {
    const { rows, label } = await ask(query);
    expect.soft(rows, label).toEqual(expected);
  };
  const requests = SCRIPT.map((step, index) => {
    const period = periods[index] ?? expect.unreachable();
    const duration_ms = between(step.durationMsMin, period.endMs - period.startMs);
    const logged = { ...step, duration_ms, _time: during(period) };
    if (step.path !== '/export') return logged;
    // morgan has no status or duration for an abandoned request, and Koa logs it as if it had been served.
    if (logger === 'morgan') return { ...logged, status: undefined, duration_ms: undefined };
    return logger === 'koa' ? { ...logged, status: 200 } : logged;
  }).sort((a, b) => a.path.localeCompare(b.path));
  const failed = requests.find(({ status }) => status === 500);
  const ofRequests = (fields: string) => `method:=GET | sort by (path) | fields path, ${fields}`;

  await expectRows(
    ofRequests('status'),
    requests.map(({ path, status }) => ({ path, status })),
  );
  await expectRows('status:5xx | fields path', [{ path: '/pay' }]);
  if (states.includes('client'))
    await expectRows('client:=127.0.0.1 | stats count() as n', [{ n: SCRIPT.length }]);

  if (states.includes('duration')) {
    await expectRows(
      ofRequests('duration_ms'),
      requests.map(({ path, duration_ms }) => ({ path, duration_ms })),
    );
    // A busy machine can make another request the slowest.
    const longestMs = Math.max(...periods.map(({ startMs, endMs }) => endMs - startMs));
    await expectRows('duration_ms:>=2.5s | stats max(duration_ms) as ms', [{ ms: between(2500, longestMs) }]);
  }

  // A line's time must come from the line or from rsyslog, and not be the time at which it was shipped.
  const times = await ask(ofRequests('_time, _time_fallback'));
  // The only warning that may replace an answer: up to the 12th of a month, a date such as 03/04/2026 is ambiguous.
  const isAmbiguous =
    format === '12-hour' &&
    times.rows.every(({ _time_fallback }) => _time_fallback === 'unreadable') &&
    times.warnings.some((warning) => warning.includes('have their write time'));
  const hasTime = route === 'rsyslog' || (states.includes('time') && !isAmbiguous);
  const fallback = { _time: expect.any(String), _time_fallback: isAmbiguous ? 'unreadable' : 'missing' };
  expect
    .soft(times.rows, times.label)
    .toEqual(requests.map(({ path, _time }) => ({ path, ...(hasTime ? { _time } : fallback) })));

  const words = [
    '"card declined"',
    'chargeCard',
    ...(logger === 'python' ? ['Traceback', 'KeyError'] : ['RangeError']),
  ];
  for (const word of words) await expectRows(`${word} | stats count() as n`, [{ n: 1 }]);

  if (states.includes('level')) {
    await expectRows(
      ofRequests('_level'),
      requests.map(({ path, level }) => ({ path, _level: level })),
    );
    // In the access format, only requests state a time.
    const errorHasTime = format === 'access' ? route === 'rsyslog' : hasTime;
    await expectRows('_level:>=error | fields _message, _time', [
      {
        _message: expect.stringContaining('checkout failed'),
        _time: errorHasTime ? failed?._time : expect.any(String),
      },
    ]);
    // logger(1) makes a message of each line of a stack trace.
    if (route === 'file' || logger === 'python')
      await expectRows(`_level:error ${words.join(' ')} | stats count() as n`, [{ n: 1 }]);
  }

  // The error comes from a child of the requests' logger, so its line has both modules.
  if (logger === 'pino' && format === 'json') {
    await expectRows('_level:error NOT module:=http | fields module', [{ module: 'db' }]);
    await expectRows('module:=http | stats by (module) count() as n', [{ module: 'http', n: SCRIPT.length }]);
  }
}

test('real loggers: queries return what the script did, from a file and through rsyslog', async () => {
  using folder = temporaryFolder();
  const timeZone = afternoonZone();
  const runs = await Promise.all(PROGRAMS.map((program) => run(program, folder.path, timeZone)));

  await using node = await createNode({
    id: 'n1',
    dataDir: join(folder.path, 'data'),
    listen: '127.0.0.1:0',
  });
  await using client = createClient({ nodes: [node.url] });
  for (const [route, flags] of Object.entries({ file: ['--multiline', 'auto'], rsyslog: [] })) {
    const ship = [
      'ship',
      `${route}.{dir}`,
      `*/${route}.log`,
      '--state',
      `${route}-state`,
      '--once',
      ...flags,
    ];
    const { status, stderr } = await runMendlog(ship, {
      cwd: folder.path,
      env: { MENDLOG_CLUSTER: node.url },
    });
    expect(status, stderr).toBe(0);
    for (const one of runs) {
      // rsyslog's own time reveals the zone, but a file needs the setting.
      if (route === 'file') await client.partition(`file.${one.name}`).update({ timeZone });
      // These programs put the request into the text of their message, which in JSON gives fields only if asked.
      if (one.format === 'json')
        await client.partition(`${route}.${one.name}`).update({ logFormat: { textFields: 'on' } });
      // pino-pretty gives each field a line, and as separate syslog messages these are no longer one event.
      if (route === 'file' || one.format !== 'pretty') await check(client, route, one);
    }
  }
});
