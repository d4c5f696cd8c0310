// The query oracle and the compiled matchers on hand-written cases, and the matchers' limits.
import { packItems } from '@mendlog/core';
import {
  fieldEquals,
  type MatchOptions,
  parseFilter,
  planQuery,
  QUERY_LIMITS,
  readingOf,
} from '@mendlog/query';
import { ARRIVAL_MS, frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import { describe, expect, test } from 'vitest';
import { OracleRecord } from './search-oracle.ts';

const raw = String.raw;
const MIB = 1024 * 1024;

const APP_LINE = raw`{"msg": "K\u00f6ln\nLookupError"}`;
const wrapped = (log: string) => JSON.stringify({ log });

/** A query, lines that match it, and lines that do not. */
const CASES: readonly (readonly [string, readonly string[], readonly string[]])[] = [
  [
    'error',
    ['ERROR: x', '[Error]', '{"a":"error"}'],
    ['{"error":1}', 'errors', 'no_error', 'error2', 'éerror', ''],
  ],
  ['err*', ['errors', 'err'], ['terror']],
  ['*rror*', ['terrors'], ['rro']],
  ['"a b"', ['A B c'], ['a  b', 'a bc', 'b a']],
  ['10.0.0.1', ['from 10.0.0.1:80'], ['10.0.0.12', '110.0.0.1', '10 0 0 1']],
  ['at', [raw`{"stack":"x\nat y"}`, raw`[1,"x\tat"]`, raw`{"cut":"x\nat`], [raw`x\nat`, raw`{"a":"\\nat"}`]],
  ['new', [raw`C:\new`, raw`[info] C:\new`], [raw`{"a":"\new"}`]],
  ['CAFÉ', ['café', raw`{"a":"caf\u00e9"}`, raw`{"a":"\u0063af\u00C9"}`], ['cafe', 'cafés']],
  ['ΟΔΟΣ ошибка', ['οδος ОШИБКА'], ['οδος']],
  ['😀', [raw`{"a":"\ud83d\ude00"}`], [raw`{"a":"\ud83d"}`]],
  ['a:b', [raw`{"a":"\udc80b"}`, '\uFEFF{"a":"b"}', '{"x":NaN,"a":"b","cut":"'], ['{"x" 1,"a":"b"}', 'a:b']],
  ['url:/api/x', [raw`{"url":"\/api\/x?1"}`], ['{"url":"/api/xy"}']],
  [
    'a.b.c:1',
    ['{"a":{"b":{"c":1}}}', '{"a.b.c":1}', '{"a":{"b.c":1}}', '{"a":[{"b":0},{"b":{"c":[2,1]}}]}'],
    ['{"c":1}', '{"x":{"a.b.c":1}}', '{"A.b.c":1}', raw`{"m":"\"a.b.c\":1"}`],
  ],
  ['err:timeout', ['{"err":{"message":"a timeout"}}'], ['{"err":{"timeout":1}}', '{"error":"timeout"}']],
  ['n:5', ['{"n":5}', '{"n":5.0}', '{"n":"5"}', '{"n":1,"n":5}'], ['{"n":-5}', '{"n":5.25}', '{"n":50}']],
  ['n:5*', ['{"n":502}'], ['{"n":405}']],
  ['n:>=50', ['{"n":50}', '{"n": 1e2}', '{"n":"51"}'], ['{"n":9}', '{"n":"high"}', '{"n":null}', '{}']],
  ['n:>9007199254740992', ['{"n":9007199254740993}'], ['{"n":9007199254740992}']],
  ['n:{-2 TO -1]', ['{"n":-1}', '{"n":-1.5}'], ['{"n":-2}', '{"n":0}']],
  ['t:>2023-11-14T22:13:20Z', ['{"t":1700000001}', '{"t":"2023-11-15"}'], ['{"t":"2023-11-14T23:00+02:00"}']],
  ['a:*', ['{"a":""}', '{"a":[false]}'], ['{"a":null}', '{"a":[]}', '{"b":"a"}']],
  ['host:=api-1', ['{"host":"api-1"}'], ['{"host":"api-1-b"}', '{"host":"API-1"}']],
  [fieldEquals('a "b"', 'x\n\\n"*'), [JSON.stringify({ 'a "b"': 'x\n\\n"*' })], ['{"a":"x"}']],
  [raw`/^\d+ ms\b/`, ['12 ms.'], ['x 12 ms', '12 MS', '12 msec']],
  ['m:/^é.$/i', ['{"m":"É😀"}'], ['{"m":"éab"}']],
  ['/^[А-Я]+ \\{"a":1\\}$/i', ['Ошибка {"A":1}'], ['error {"a":1}']],
  [
    '"error: paid"',
    ['\x1b[31merror\x1b[39m: paid', raw`{"m":"\u001B[1;31merror\u001b[0m\u001b[K: paid"}`],
    ['31merror: paid'],
  ],
  ['"error disk"', ['\x1b[31mERROR\x1b(B\x1b[m disk'], ['errors disk']],
  ['boom', [wrapped(raw`{ "msg": "a\nboom" }`)], [wrapped(raw`a\nboom`)]],
  ['level:=error', [raw`{"level":"\u001b[31merror\u001b[39m"}`], [raw`{"level":"\u001b[31merrors"}`]],
  [
    'Köln LookupError',
    [
      APP_LINE,
      `stderr F ${APP_LINE}`,
      wrapped(APP_LINE),
      wrapped(wrapped(APP_LINE)),
      wrapped(`F ${APP_LINE}`),
      wrapped(APP_LINE).slice(0, -3),
    ],
    [raw`K\u00f6ln\nLookupError`],
  ],
  ['v:="1.10"', ['{"v":"1.10"}'], ['{"v":1.1}', '{"v":"1.1"}', '{"v":"1.100"}']],
  [fieldEquals('v', '007'), ['{"v":"007"}'], ['{"v":"7"}']],
  ['a OR b -c', ['a c', 'b'], ['b c', 'd']],
];

const TIMES: readonly (readonly [string, number])[] = [
  ['{"time":1600000000}', 1_600_000_000_000],
  ['{"time":1600000000.1239}', 1_600_000_000_123],
  ['{"a":{"time":1500000000},"timestamp":1600000000123}', 1_600_000_000_123],
  ['{"@timestamp":1600000000123999}', 1_600_000_000_123],
  ['{"time":"1600000000123999999"}', 1_600_000_000_123],
  [
    '{"time":12.5,"timestamp":"2024-02-29T01:02:03.456789+05:30"}',
    Date.parse('2024-02-29T01:02:03.456+05:30'),
  ],
  ['{"time":"2100-03-01 01:02:03,4"}', Date.parse('2100-03-01T01:02:03.400Z')],
  ['{"time":"2023-02-29T00:00:00Z"}', ARRIVAL_MS],
  ['{"time":"0001-01-01T00:00:00Z"}', ARRIVAL_MS],
  ['time 1600000000', ARRIVAL_MS],
];

/** A line as it is, and as a JSON string. */
const formsOf = (line: string) => [line, JSON.stringify(line)];

test.for(CASES)('oracle: matches the expected records for %s', ([query, matching, others]) => {
  const matches = (value: string) => new OracleRecord(Buffer.from(value)).matches(parseFilter(query));
  expect([...matching, ...others].flatMap(formsOf).filter(matches)).toEqual(matching.flatMap(formsOf));
});

describe.for(MATCHERS)('matcher ($kind)', ({ matcher }) => {
  const compile = (query: string) => {
    const compiled = matcher.compilePlan(planQuery(query)).on('p', readingOf());
    return {
      match: (frames: Uint8Array[], options?: MatchOptions) =>
        compiled.match(packItems('p', frames), options),
    };
  };
  const matches = (query: string, value: string | Uint8Array) =>
    compile(query).match([frameOf(value)]).positions.length === 1;

  test.for(CASES)('matches the expected records for %s', ([query, matching, others]) => {
    const values = [...matching, ...others].flatMap(formsOf);
    expect(values.filter((value) => matches(query, value))).toEqual(matching.flatMap(formsOf));
  });

  test.for(TIMES)('extracts the event time from %s', ([line, timeMs]) => {
    expect([...compile('').match(formsOf(line).map((value) => frameOf(value))).timesMs]).toEqual([
      timeMs,
      timeMs,
    ]);
  });

  test('a word is found at every offset, and bytes that are not UTF-8 separate words', () => {
    for (let offset = 0; offset < 70; offset++)
      for (const after of [0, 1, 17]) {
        const value = Buffer.from(`${'\xe9'.repeat(offset)}word${'\xff'.repeat(after)}`, 'latin1');
        expect(matches('word /^.*word.*$/ NOT wor', value)).toBe(true);
      }
  });

  test('keys are not searched, and tombstones neither match nor count in the span', () => {
    const frames = [
      frameOf('word', { key: 'key', timeMs: 5 }),
      frameOf('', { key: 'key', tombstone: true, timeMs: 1 }),
      frameOf('word', { append: { id: Buffer.from('key key key key '), attempt: 0 }, timeMs: 9 }),
      frameOf('key', { timeMs: 7 }),
    ];
    const { positions, span } = compile('NOT key').match(frames, { wantsSpan: true });
    expect([[...positions], span]).toEqual([[0, 2], { fromMs: 5, toMs: 9 }]);
    expect(compile('').match([], { wantsSpan: true }).span).toBeUndefined();
  });

  test('handles a maximum-size, maximally nested record in a batch of any size', () => {
    const depth = MIB / 2 - 20;
    const frame = frameOf(`{"a":${'['.repeat(depth)}"x"${']'.repeat(depth)},"b":1}`);
    expect([...compile('a:x b:1 NOT a.b:*').match([frame, frame, frame]).positions]).toEqual([0, 1, 2]);
  });

  test('a query at the limits compiles, and queries remain usable after cache eviction', () => {
    const { depthMax } = QUERY_LIMITS;
    expect(matches(`${'x OR y ('.repeat(depthMax)}z${')'.repeat(depthMax)}`, 'y z')).toBe(true);
    const queries = Array.from({ length: 20 }, (_, i) => compile(`/^${i}$/`));
    const frames = queries.map((_, i) => frameOf(`${i}`));
    expect(queries.flatMap((query) => [...query.match(frames).positions])).toEqual([...frames.keys()]);
  });

  test('a regular expression may start with (?i), and a brace that repeats nothing is literal', () => {
    expect(matches('/(?i)^{"a":1}$/', '{"A":1}')).toBe(true);
  });

  test('text in a key, or across the end of a record, neither matches nor hides a match', () => {
    const frames = [
      frameOf('wo'),
      frameOf('rd', { key: 'word' }),
      frameOf('word', { key: 'word' }),
      frameOf('none'),
      frameOf('"\\u0077ord"'),
      frameOf('x word'),
    ];
    const query = compile('word');
    expect([...query.match(frames).positions]).toEqual([2, 4, 5]);
    // Nothing is carried over from the batch before.
    expect([...query.match(frames.toReversed()).positions]).toEqual([0, 1, 3]);
  });

  test('an escaped letter is found at every offset of a batch', () => {
    for (let before = 0; before < 130; before++)
      for (const after of [0, 70]) {
        const line = raw`{"a":"${' '.repeat(before)}\u0077ord${' '.repeat(after)}"}`;
        expect(matches('word', line), line).toBe(true);
      }
  });

  test('a long phrase is found among many near matches', () => {
    const phrase = `${'a '.repeat(1000)}b ${'a '.repeat(1000)}`;
    const text = 'a '.repeat(MIB / 2 - 4000);
    expect([text, text + phrase].map((value) => matches(`"${phrase}"`, value))).toEqual([false, true]);
    expect(matches('"a a"', 'aa a a')).toBe(true);
  });

  test.for([
    [raw`/\B/`, 'aéa', false],
    ['/^[^]$/', '😀', true],
    ['/a[]/', 'ab', false],
    ['/[a&&b]/', '&', true],
    [raw`/\<a/`, '<a', true],
    ['/k/i', '\u212a', false],
    ['/σ/i', 'ς', true],
    ['/𐐨/i', '𐐀', true],
    ['/[^é]/i', 'É', false],
    [raw`/\ud83d/`, '😀', false],
    [raw`/[^\x00-\ud7ff\ue000-\uffff]/`, '\ud7ff\ue000', false],
    ['/^(.{1000}){8}$/', 'é'.repeat(8000), true],
  ] as const)(
    'a regular expression follows Mendlog semantics where the regex library differs (%s)',
    ([query, line, isMatch]) => {
      expect(matches(query, line)).toBe(isMatch);
    },
  );

  test('a regular expression does not backtrack', () => {
    expect(matches('/^(a+)+$/', `${'a'.repeat(MIB - 1)}!`)).toBe(false);
  });

  test('a regular expression that needs a new state for every byte is refused', () => {
    const bits = Array.from({ length: 30_000 }, (_, i) => (Math.imul(i, 2654435761) >>> 0).toString(2)).join(
      '',
    );
    // This one has 4,096 small states, so its automaton is discarded and rebuilt many times.
    expect(
      [0, 1].map((bit) => matches('/1.{11}[xy]/', `${bits.slice(0, 30_000)}${bit}00000000000x`)),
    ).toEqual([false, true]);
    expect(() => matches('/1.{200}[xy]/', bits)).toThrow(/position 2: .* too expensive/);
    expect(matches('/1.{200}[xy]/', `${'1'.repeat(201)}x`)).toBe(true);
  });

  test.for([
    [raw`é /\d😀(a/`, /position 8: .*not closed/],
    [raw`/(a)\1/`, /position 5: .*backreferences are not supported/],
    ['/a(?=b)/', /position 3: .*look-around/],
    [raw`/\p{Greek}/`, /position 2: .*not supported/],
    ['/a)/', /position 3: .*not opened/],
    ['/a**/', /position 4: .*nothing to repeat/],
    ['/a{2,1}/', /position 3: .*repetition/],
    ['/[b-a]/', /position 3: .*range/],
    ['/[[:digit:]]/', /position 3: .*POSIX/],
    [raw`/\x1/`, /position 2: .*expected/],
    ['/((){1000}){1000}/', /position 2: .*too large/],
    ['/(a{1000}){1000}/', /position 2: .*too large/],
    [`/${'('.repeat(2000)}a${')'.repeat(2000)}/`, /nested/],
  ] as const)('an invalid regular expression is refused (%#)', ([query, message]) => {
    expect(() => compile(query)).toThrow(
      expect.objectContaining({ code: 'BAD_REQUEST', message: expect.stringMatching(message) }),
    );
  });

  test('a summary has capacity for the tokens of both forms of a record', () => {
    const words = Array.from({ length: 4000 }, (_, i) => (16 * 1296 + i).toString(36));
    const frame = frameOf(`${words.join(' ')} \x1b[31merror`);
    // One more says that the record has no time.
    expect(matcher.summarize(packItems('p', [frame])).tokens).toHaveLength(4003);
  });

  test('a frame that is cut short is refused', () => {
    expect(() => compile('').match([frameOf('', { key: 'key' }).subarray(0, -1)])).toThrow(TypeError);
  });
});
