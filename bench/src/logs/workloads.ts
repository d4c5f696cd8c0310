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

const ACCESS_LINE =
  /^(\S+) \S+ \S+ \[(.{11}):(.*?)\] "(\S+) ([^ ?]*)\??(\S*) (\S+)" (\d+) (\S+)(?: "(.*)" "(.*)")?/;

function piped(query: string, logsQl = query): LogQuery {
  return { query, logsQl };
}

function counted(filter: string, logsQl = filter): LogQuery {
  return piped(`${filter} | stats count() n`, `${logsQl} | stats count() n`);
}

function countedBy(groups: string, filter = '*', logsQl = filter): LogQuery {
  return piped(`${filter} | stats by (${groups}) count() n`, `${logsQl} | stats by (${groups}) count() n`);
}

function newest(filter: string): LogQuery {
  return piped(`${filter} | limit 100`, `${filter} | sort by (_time desc) limit 100`);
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
    const phrase = oneOf(n, '"cache miss"', '"cache hit"', '"query done"');
    const part = oneOf(n, 'TIMED', 'IMEDO', 'MEDOU');
    const word = oneOf(n, 'failed', 'miss', 'completed');
    return {
      'one request id': newest(`reqId:"${JSON.parse(sample).reqId}"`),
      histogram: countedBy(`_time:${10 + n}m`),
      level: counted(`level:>=${50 - n}`),
      status: counted(`res.statusCode:${oneOf(n, 502, 404, 304)}`),
      'one user': counted(`userId:${4711 + n}`),
      range: counted(`responseTime:>${390 - n}`),
      'by res.statusCode': countedBy('res.statusCode'),
      phrase: counted(`msg:${phrase}`, phrase),
      substring: counted(`err.message:*${part}*`, `err.message:~"${part}"`),
      'newest 100': newest(`level:<${60 + n}`),
      word: counted(word),
      negation: counted(`res.statusCode:* NOT res.statusCode:${oneOf(n, 200, 201, 304)}`),
      'regular expression': counted(
        `req.url:/(cart|items).${n + 1}[0-9]+$/`,
        `req.url:~"(cart|items).${n + 1}[0-9]+$"`,
      ),
      'errors over time': countedBy(`_time:${n + 1}m`, '_level:>=error', 'level:>=50'),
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
    'one connection': counted(`ctx:="conn${1101 + 7 * n}"`),
    histogram: countedBy(`_time:${1 + n}m`),
    'warnings over time': countedBy(`_time:${1 + n}m`, '_level:warn', 's:="W"'),
    range: counted(`attr.durationMillis:>${100 + n}`),
    component: counted(`c:="${oneOf(n, 'NETWORK', 'REPL', 'STORAGE')}"`),
    word: counted(`attr.planSummary:${oneOf(n, 'COLLSCAN', 'IXSCAN', 'IDHACK')}`),
    'top components': top('c', n),
    'average by namespace': piped(
      `attr.durationMillis:>${n} | stats by (attr.ns) avg(attr.durationMillis) n`,
    ),
    'newest 100': newest(`id:>${n}`),
  }),
};

/** See generated-events.ts. */
const events: Workload = {
  fields: '_msg_field=message&_time_field=time',
  queries: (n, sample) => ({
    'one event': counted(`eventId:="${JSON.parse(sample).eventId}"`),
    histogram: countedBy(`_time:${1 + n}m`),
    'errors over time': countedBy(`_time:${1 + n}m`, '_level:error', 'level:="error"'),
    range: counted(`request.volume.size:>${900 + n}`),
    'nested value': counted(`response.bucket.state:="${oneOf(n, 'pending', 'failed')}"`),
    'top actors': top('actor.name', n),
    'average by region': piped(`tookMs:>${n} | stats by (source.region) avg(tookMs) n`),
    'newest 100': newest(`tookMs:>${n}`),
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
    'one client': counted(`client:="${sample.split(' ')[0]}"`),
    histogram: countedBy(`_time:${24 + n}h`),
    status: counted(`status:${oneOf(n, 404, 500, 304)}`),
    range: counted(`bytes:>${100_000 + n}`),
    'by status': countedBy('status'),
    word: counted(`user_agent:${oneOf(n, 'Macintosh', 'Trident')}`),
    'regular expression': counted(`path:/[0-${n}].(png|css)$/`, `path:~"[0-${n}].(png|css)$"`),
    negation: counted(`NOT status:${oneOf(n, 200, 304)}`),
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
