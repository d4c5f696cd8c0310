/** The queries for each kind of log. `n` changes a query's values, so that no cached result counts. */

export interface LogQuery {
  readonly query: string;
  readonly logsQl: string;
  readonly isEstimate?: boolean;
}

export interface Workload {
  /** The URL parameters that name the special fields for VictoriaLogs. */
  readonly fields: string;
  /** VictoriaLogs does not detect formats, so it gets the fields of a text line as JSON. */
  readonly toJson?: (line: string) => string;
  /** `sample` is a line of the log. */
  queries(n: number, sample: string): Record<string, LogQuery>;
}

const COUNT = 'stats count() n';
const ACCESS_LINE =
  /^(\S+) \S+ \S+ \[(.{11}):(.*?)\] "(\S+) ([^ ?]*)\??(\S*) (\S+)" (\d+) (\S+)(?: "(.*)" "(.*)")?/;

function piped(query: string, logsQl = query): LogQuery {
  return { query, logsQl };
}

function counted(name: string, q: string, filter = q): Record<string, LogQuery> {
  return { [name]: piped(`${q} | ${COUNT}`, `${filter} | ${COUNT}`) };
}

function listed(name: string, q: string, filter = q): Record<string, LogQuery> {
  return { [name]: piped(`${q} | limit 100`, `${filter} | sort by (_time desc) limit 100`) };
}

function grouped(by: string): Record<string, LogQuery> {
  return { [`by ${by}`]: piped(`* | stats by (${by}) count() n`) };
}

function top(field: string, n: number): LogQuery {
  return piped(`* | top ${10 + n} by (${field})`);
}

function quantile(field: string, n: number): LogQuery {
  return { ...piped(`${field}:* | stats quantile(0.${90 - n}, ${field}) n`), isEstimate: true };
}

function oneOf<Value>(n: number, ...values: Value[]): Value {
  return values[n % values.length] as Value;
}

/** A web service's log from pino. */
const app: Workload = {
  fields: '_msg_field=msg&_time_field=time&_stream_fields=hostname',
  queries(n, sample) {
    const [phrase, part] = [
      oneOf(n, '"cache miss"', '"cache hit"', '"query done"'),
      oneOf(n, 'TIMED', 'IMEDO', 'MEDOU'),
    ];
    const word = oneOf(n, 'failed', 'miss', 'completed');
    return {
      ...listed('one request id', `reqId:"${JSON.parse(sample).reqId}"`),
      histogram: piped(`* | stats by (_time:${10 + n}m) count() n`),
      ...counted('level', `level:>=${50 - n}`),
      ...counted('status', `res.statusCode:${oneOf(n, 502, 404, 304)}`),
      ...counted('one user', `userId:${4711 + n}`),
      ...counted('range', `responseTime:>${390 - n}`),
      ...grouped('res.statusCode'),
      ...counted('phrase', `msg:${phrase}`, phrase),
      ...counted('substring', `err.message:*${part}*`, `err.message:~"${part}"`),
      ...listed('newest 100', `level:<${60 + n}`),
      word: piped(`${word} | ${COUNT}`),
      negation: piped(`res.statusCode:* NOT res.statusCode:${oneOf(n, 200, 201, 304)} | ${COUNT}`),
      'regular expression': piped(
        `req.url:/(cart|items).${n + 1}[0-9]+$/ | ${COUNT}`,
        `req.url:~"(cart|items).${n + 1}[0-9]+$" | ${COUNT}`,
      ),
      'errors over time': piped(
        `_level:>=error | stats by (_time:${n + 1}m) count() n`,
        `level:>=50 | stats by (_time:${n + 1}m) count() n`,
      ),
      quantile: quantile('responseTime', n),
      'average by host': piped(`responseTime:>${n} | stats by (hostname) avg(responseTime) n`),
      'top addresses': top('req.remoteAddress', n),
      'top users': top('userId', n),
      'distinct users': piped(`userId:>${n} | stats count_uniq(userId) n`),
      slowest: piped(
        `responseTime:* | sort by (responseTime desc) | limit ${10 + n} | stats sum(responseTime) n`,
      ),
    };
  },
};

/**
 * VictoriaLogs drops lines with a name of over 128 bytes, and those beyond 2,000 names in a block. So it gets the few
 * objects with hundreds of fields or such names as text.
 */
function withFewerNames(value: unknown, path = ''): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const entries = Object.entries(value);
  if (entries.length > 32 || entries.some(([name]) => path.length + name.length > 128))
    return JSON.stringify(value);
  return Object.fromEntries(entries.map(([name, inner]) => [name, withFewerNames(inner, `${path}${name}.`)]));
}

/** MongoDB's structured log. */
const mongo: Workload = {
  fields: '_msg_field=msg&_time_field=t.$date',
  toJson: (line) => JSON.stringify(withFewerNames(JSON.parse(line))),
  queries: (n) => ({
    'one connection': piped(`ctx:="conn${1101 + 7 * n}" | ${COUNT}`),
    histogram: piped(`* | stats by (_time:${1 + n}m) count() n`),
    'warnings over time': piped(
      `_level:warn | stats by (_time:${1 + n}m) count() n`,
      `s:="W" | stats by (_time:${1 + n}m) count() n`,
    ),
    range: piped(`attr.durationMillis:>${100 + n} | ${COUNT}`),
    component: piped(`c:="${oneOf(n, 'NETWORK', 'REPL', 'STORAGE')}" | ${COUNT}`),
    word: piped(`attr.planSummary:${oneOf(n, 'COLLSCAN', 'IXSCAN', 'IDHACK')} | ${COUNT}`),
    'top components': top('c', n),
    'average by namespace': piped(
      `attr.durationMillis:>${n} | stats by (attr.ns) avg(attr.durationMillis) n`,
    ),
    'newest 100': piped(`id:>${n} | limit 100`, `id:>${n} | sort by (_time desc) limit 100`),
  }),
};

/** See generated-events.ts. */
const events: Workload = {
  fields: '_msg_field=message&_time_field=time',
  queries: (n, sample) => ({
    'one event': piped(`eventId:="${JSON.parse(sample).eventId}" | ${COUNT}`),
    histogram: piped(`* | stats by (_time:${1 + n}m) count() n`),
    'errors over time': piped(
      `_level:error | stats by (_time:${1 + n}m) count() n`,
      `level:="error" | stats by (_time:${1 + n}m) count() n`,
    ),
    range: piped(`request.volume.size:>${900 + n} | ${COUNT}`),
    'nested value': piped(`response.bucket.state:="${oneOf(n, 'pending', 'failed')}" | ${COUNT}`),
    'top actors': top('actor.name', n),
    'average by region': piped(`tookMs:>${n} | stats by (source.region) avg(tookMs) n`),
    'newest 100': piped(`tookMs:>${n} | limit 100`, `tookMs:>${n} | sort by (_time desc) limit 100`),
  }),
};

/** The combined format of Apache and nginx. */
const access: Workload = {
  fields: '_msg_field=protocol&_time_field=time',
  toJson(line) {
    const [, client, day, clock, method, path, query, protocol, status, bytes, referer, agent] =
      ACCESS_LINE.exec(line) ?? [];
    return JSON.stringify({
      time: new Date(`${day} ${clock}`),
      client,
      method,
      path,
      query,
      protocol,
      status,
      bytes: Number(bytes) || 0,
      referer,
      user_agent: agent,
    });
  },
  queries: (n, sample) => ({
    'one client': piped(`client:="${sample.split(' ')[0]}" | ${COUNT}`),
    histogram: piped(`* | stats by (_time:${24 + n}h) count() n`),
    status: piped(`status:${oneOf(n, 404, 500, 304)} | ${COUNT}`),
    range: piped(`bytes:>${100_000 + n} | ${COUNT}`),
    'by status': piped('* | stats by (status) count() n'),
    word: piped(`user_agent:${oneOf(n, 'Macintosh', 'Trident')} | ${COUNT}`),
    'regular expression': piped(
      `path:/[0-${n}].(png|css)$/ | ${COUNT}`,
      `path:~"[0-${n}].(png|css)$" | ${COUNT}`,
    ),
    negation: piped(`NOT status:${oneOf(n, 200, 304)} | ${COUNT}`),
    'top paths': top('path', n),
    'bytes by method': piped(`bytes:>${n} | stats by (method) sum(bytes) n`),
    'newest 100': piped(`bytes:>${n} | sort by (_time desc) | limit 100`),
  }),
};

export function workloadOf(line: string): Workload {
  if (ACCESS_LINE.test(line)) return access;
  if (line.startsWith('{"t":{"$date"')) return mongo;
  return line.includes('"eventId"') ? events : app;
}
