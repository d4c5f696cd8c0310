// The filters that come from LogsQL, and the dialect in which the API of VictoriaLogs reads its queries.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { TextTerm } from '../src/filters/query.ts';
import { termText } from '../src/filters/query-reader.ts';
import { matchesEmpty } from '../src/filters/regex-source.ts';
import { logsqlOptions, namedPartitions, parseFilter, parsePipeline, rowNamesOf } from '../src/index.ts';
import { loadMatcher } from '../src/load-matcher.ts';
import { runnerOf } from './run-plan.ts';

const raw = String.raw;
const run = runnerOf(loadMatcher());
const START_MS = 1_798_000_000_000;
const EVENTS = [
  { host: 'web1', level: 50, status: 502, msg: 'disk full\nat /var (a|b)' },
  { host: 'web10', level: 'WARNING', status: 200, msg: 'Disk slow or gone' },
  { host: '', level: 30, status: '200', partition: 3, msg: 'café' },
  { level: 60, msg: 'in(a) ~/.ssh' },
].map((event, n) => ({ ...event, n, time: START_MS + 1000 * n }));
const found = (query: string) =>
  run(query, EVENTS)
    .rows.map(({ n }) => n)
    .join('');
const inLogsql = (query: string) => logsqlOptions({ now: START_MS + 3000 }) + query;

const FILTERS: [string, string][] = [
  ['host:in(web1, "web10")', '01'],
  ['host:in(web1,"")', '023'],
  ['host:in (web1) host:~ "web"', '0'],
  ['_time:>=2026-12-23T04Z _time:<2026-12-23T05Z', '0123'],
  ['* | extract "disk <_msg>\\n" | filter ="full"', '0'],
  ['host:in(*)', '0123'],
  ['host:in()', ''],
  ['!host:IN(web1)', '123'],
  ['status:in("200")', '12'],
  ['host:!=web1', '123'],
  ['host:!=""', '01'],
  ['host:""', '23'],
  ['host:!web1', '123'],
  ['host:="web1"*', '01'],
  ['host:exact(web1)', '0'],
  [raw`host:~"b\\d$"`, '0'],
  [raw`host:~"b\d$"`, '0'],
  ['host:!~"0|1$"', '23'],
  ['host:~"^(x|)$"', '23'],
  ['host:~".*"', '0123'],
  ['host:re("1.")', '1'],
  ['~"^disk.*var"', '0'],
  ['_msg:~"(?i)^disk"', '01'],
  ['"in(a)"', '3'],
  ['="café"', '2'],
  ['_msg:i(DISK)', '01'],
  ['contains_any(slow, "disk full")', '01'],
  ['contains_all(Disk, slow)', '1'],
  ['host:in(status:=502 | fields host)', '0'],
  ['-n:in(host:in(full | fields host) | math n + 1 as m | fields m)|filter n:<3', '02'],
  ['n:in(absent | fields n)', ''],
  ['n:in(n:range[1, 2) | fields n)', '1'],
  ['* | stats count() if (n:in(* | last 2 by (n) | fields n)) as n', '2'],
  ['status:range[200, 502)', '12'],
  ['(status:range(200, inf])', '0'],
  ['status:>5_01 status:<0x1f7 n:>-inf n:<inf', '0'],
  ['_time:[2026-12-23T04Z, 2026-12-23T04:26:41Z]', '01'],
  ['_time:[2026-12-23T04:26Z, 2026-12-23T04:26Z]', '0123'],
  ['* | extract "disk <rest>" from _msg | filter rest:full', '0'],
  ['{partition="p"}', '0123'],
  ['{partition!="p"}', ''],
  ['{host=~"web."}', '0'],
  ['_stream:{host not_in ("web1", "web10"), status="200" or n="0"}', '02'],
  ['{host!~".+"} {}', '23'],
  ['_time:[1798000001, 1798000002]', '12'],
  ['_time:(2026-12-23T04:26:41Z, 2026-12-23T04:26:43Z) | filter *', '2'],
  ['_time:[2026-12-23T04:26:41Z,2026-12-23T04:26:43Z) | filter *', '12'],
];

describe('LogsQL filters', () => {
  test.for(FILTERS)('%s', ([query, expected]) => {
    expect(found(query)).toBe(expected);
    expect(found(inLogsql(query))).toBe(expected);
  });

  test.for(['uniq by (host)', 'fields host'])(
    'an empty value of a subquery counts only in LogsQL (%s)',
    (pipe) => {
      const query = `host:in(n:>0 | ${pipe})`;
      expect([found(query), found(inLogsql(query))]).toEqual(['1', '123']);
    },
  );

  test.for([
    ['seq("a", "b")', 'seq'],
    ['a:len_range(1, 2)', 'len_range'],
    ['a:eq_field(b)', 'eq_field'],
    ['!pattern_match_full("x")', 'pattern_match_full'],
    ['options(concurrency=2) x', 'options'],
    ['_time:day_range[08:00, 18:00)', 'day_range'],
    ['a:i("")', 'not supported'],
    ['* | stats count() if (a:value_type(dict))', 'value_type'],
    ['(b | fields a)', 'a pipe cannot be inside'],
    ['a:in(b | fields a, b)', 'ends in | fields name'],
    ['a:in(b | stats count() a)', 'ends in | fields name'],
    ['a:in(b | fields a', 'a closing parenthesis'],
    ['a:in('.repeat(500), '4 subqueries'],
    ['a:in(b c)', 'a comma'],
    ['a:~"[[:alpha:]]"', '[:alpha:]'],
    ['_time:2026-01-01 offset 1d', 'offset'],
    ['{a="b"', 'a comma or }'],
    [`a:in(${'x,'.repeat(129)})`, '128 terms'],
    [`a:${'!'.repeat(2000)}x`, 'levels of nesting'],
  ])('%s is refused', ([query = '', message]) => {
    expect(() => found(query)).toThrow(message);
  });

  test('a path in a home directory is still text', () => {
    expect(found('~/.ssh')).toBe('3');
  });

  test('matchesEmpty() agrees with a regular expression', () => {
    const parts = [
      'a',
      '.',
      '[b|)]',
      '\\(',
      '\\b',
      '^',
      '$',
      '|',
      '(',
      '(?:',
      ')',
      '*',
      '+',
      '?',
      '{0,2}',
      '{1}',
    ];
    const source = fc.array(fc.constantFrom(...parts), { maxLength: 8 }).map((all) => all.join(''));
    fc.assert(
      fc.property(source, (text) => {
        let pattern: RegExp;
        try {
          pattern = new RegExp(text, 'u');
        } catch {
          return;
        }
        expect(matchesEmpty(text)).toBe(pattern.test(''));
      }),
      { numRuns: 20_000 },
    );
  });

  test.for(['word', 'a:pre*', '"x y":*"z \\" \\n"*'])(
    'the text of the term %s parses to the same',
    (text) => {
      const term = parseFilter(text) as TextTerm;
      expect(parseFilter(termText(term))).toEqual(term);
    },
  );
});

describe('queries for the API of VictoriaLogs', () => {
  test.for([
    ['full or slow', '01'],
    ['disk and not (slow)', '0'],
    ['"slow or gone"', '1'],
    ['(! _stream: {host="web1"})', '123'],
    ['host:-web1', '123'],
    ["host:='web1' # a comment | x\n", '0'],
    ['disk', '0'],
    ['i(disk) contains_common_case(disk)', '01'],
    ['contains_any(disk, Slow)', '0'],
    ['web1 or status', ''],
    ['"Café" or "CAFÉ"', ''],
    ['status:=200.0', ''],
    ['/var | math n / 1 as n', '0'],
    ['* | not host:web1 | -slow | (n:2 or n:0)', '2'],
    ['* | format if (n:>1) "unknown" as level | level:in(unknown, warn)', '123'],
    ['* | format `{"level":"debug"}` as j | unpack_json if (n:1) from j fields (level) | level:debug', '1'],
    ['~`\\(a\\|b\\)`', '0'],
    [raw`"caf\u00e9"`, '2'],
    ['host:=web*', '01'],
    ['host:=""', '23'],
    ['level:error', '0'],
    ['level:error | unpack_json | filter level:error partition:p', '0'],
    ['level:error | extract if (level:error) "disk <level>\\n" | filter level:full', '0'],
    ['level:~"WARNING|fatal"', '13'],
    ['* | format "x" as level | level:~"WARNING" or level:50', ''],
    ['host:not web1 status:range (1, 300) host:*', '1'],
    ['n:<3 | {partition="p"} | "Disk" | * | !full', '1'],
    ['level:="warn"', '1'],
    ['level:>=error', '03'],
    ['level:in(50, 30)', '02'],
    ['level:contains_common_case("Emerg","Fatal","Alert","Crit","Critical")', '3'],
    ['level:contains_common_case("Warn","Warning")', '1'],
    ['partition:p partition:3', '2'],
    ['level_extracted:WARNING', '1'],
    ['_time:1s', '23'],
    ['* | extract "disk <level>\\n" | filter level:full', '0'],
  ])('%s', ([query = '', expected]) => {
    expect(found(inLogsql(query))).toBe(expected);
  });

  test.for([
    'status=200',
    '>5',
    '*:foo',
    '1st:y',
    '- error',
    '--error',
    'a#b',
    'path:/api/',
    'options(dialect=logsql) a',
    '"ho*":a',
    '"\\xc3\\xa9"',
    '_stream_id:0000',
    '_stream:api',
    '_time:now',
    '_time:>now-1h',
    '_time:[yesterday, today]',
  ])('%s is not text', (query) => {
    expect(() => parsePipeline(inLogsql(query))).toThrow('is not supported');
  });

  test('results have the names of the query', () => {
    const text = 'level:error | stats by (level, _stream) count(_msg), max(level_extracted) m';
    const names = rowNamesOf(parsePipeline(text, { isLogsql: true, keepsNames: true }).pipes);
    expect(run(inLogsql(text), EVENTS).rows.map((row) => Object.fromEntries(names.entriesOf(row)))).toEqual([
      { level: 'error', _stream: '{partition="p"}', 'count(_msg)': '1', m: '50' },
    ]);
  });

  test.for<[string, object[]]>([
    ['* | math took / 1e9 as s | stats max(s) n', [{ n: 4 }]],
    ['* | math took + 1s as s | stats min(s) n', [{ n: 3e9 }]],
    ['* | stats avg(took) n | n:>1e9 n:<3.5s', [{ n: 3e9 }]],
    ['took:>3e9 ns:>1s size:>1000 took_ms:>1s | stats sum(took) n', [{ n: 4e9 }]],
    [
      '* | stats by (took:3s) count() n',
      [
        { took: 0, n: 1 },
        { took: 3e9, n: 1 },
      ],
    ],
    ['* | math _time / 1e9 as s | stats min(s) n', [{ n: 1_798_000_000 }]],
    ['error | count() n', [{ n: 1 }]],
    [raw`list:="[\"a\\tb\",1]" | fields took`, [{ took: '4s' }]],
    [raw`list:!="[\"a\\tb\",1]" | fields took`, [{ took: '2s' }]],
  ])('%s gives %j', ([query, rows]) => {
    const lines = [
      `{"time":${START_MS},"took":"2s","error":null,"list":["a"]}`,
      raw`{"time":${START_MS},"took":"4s","ns":4000000000,"took_ms":4000,"size":"2KB","list":[ "a\u0009b", 1.0 ],"msg":"error=5"}`,
    ];
    expect(run(inLogsql(query), lines).rows).toEqual(rows);
  });

  test.for([
    ['{partition="a"} x', ['a']],
    ['{partition="a"} u:in({partition="b"} | fields u)', ['a', 'b']],
    ['{partition="a"} u:in(x | fields u)', undefined],
    ['{partition in (a, b)} or partition:=c y', ['a', 'b', 'c']],
    ['{partition="a"} or x', undefined],
    ['{partition!="a"}', undefined],
    ['{partition="a*"}', undefined],
    ['{partition in (*)}', undefined],
    ['{partition=~"s-07.*"} x', ['s-07*']],
    ['{partition=~"api|webs?|db[12]"}', ['api*', 'web*', 'db*']],
    ['partition:=app.*', ['app.*']],
    ['partition:~"^ab{0,2}"', ['a*']],
    ['partition:~"ab"', undefined],
    ['partition:~"^a|b"', undefined],
    ['partition:~"^(?:a)?b"', undefined],
    ['{partition=~"a|.+b"}', undefined],
    ['{partition=~"a?b"}', undefined],
    ['{partition=~"(?i)a.*"}', undefined],
    ['{partition!~"a.*"}', undefined],
  ])('%s reads only the partitions %s', ([query, partitions]) => {
    expect(namedPartitions(inLogsql(String(query)))).toEqual(partitions);
  });
});
