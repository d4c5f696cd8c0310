// Column blocks: a query decodes only the rows and columns that it needs, and corruption never causes a wrong result.
import { itemAt, packItems } from '@mendlog/core';
import { ALL_TIME, planQuery } from '@mendlog/query';
import { ARRIVAL_MS, frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import { describe, expect, test } from 'vitest';
import { columnsOf, onColumns, onRows, searchesOf } from './column-search.ts';

const hash = (n: number) => Math.imul(n + 1, 0x9e3779b1) >>> 0;
const eventOf = (n: number) => ({
  time: new Date(ARRIVAL_MS + 10 * n).toISOString(),
  level: n % 50 === 0 ? 'error' : 'info',
  took_ms: (hash(n) % 9000) / 8,
  id: [1, 2, 3, 4, 5, 6, 7]
    .map((part) =>
      hash(hash(n) ** 0.7 * part)
        .toString(16)
        .padStart(8, '0'),
    )
    .join('-'),
  msg: n % 3 === 0 ? 'cache miss' : 'cache hit',
});
const json = (n: number) => JSON.stringify(eventOf(n));
const FORMATS = {
  json,
  appended: (n: number) => JSON.stringify(json(n)),
  docker: (n: number) => JSON.stringify({ log: `${json(n)}\n`, stream: 'stdout' }),
  logfmt: (n: number) =>
    Object.entries(eventOf(n))
      .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
      .join(' '),
};
const framesOf = (length: number, lineOf: (n: number) => string) =>
  packItems(
    'p',
    Array.from({ length }, (_, n) =>
      frameOf(lineOf(n), { version: { counter: n + 1, origin: '0123456789abc' } }),
    ),
  );

describe.for(MATCHERS)('columns ($kind)', ({ matcher }) => {
  test.for([3, 2000, 30_000])(
    'each row of a large block can be decoded alone (%d distinct messages)',
    (distinct) => {
      const messageOf = (n: number) => `block ${hash(n)} was ${'served and '.repeat(hash(n) % 4)}closed`;
      const lineOf = (n: number) =>
        JSON.stringify({ took: hash(n) % 97 === 0 ? hash(n) : n % 5, msg: messageOf(hash(n) % distinct) });
      const frames = framesOf(Math.max(3000, distinct), lineOf);
      const { bytes } = columnsOf(matcher, frames);
      const rows = Array.from({ length: 200 }, (_, i) => Math.round((i * (frames.ends.length - 1)) / 199));
      const textOf = (frame?: Uint8Array) => Buffer.from(frame ?? []).toString('latin1');
      expect(rows.map((row) => textOf(matcher.decodeColumns(bytes, row, row + 1)?.bytes))).toEqual(
        rows.map((row) => textOf(itemAt(frames, row))),
      );
    },
  );

  const searchOf = (query: string) => {
    const limit = planQuery(query).paging?.limit;
    const goal =
      limit === undefined
        ? ({ kind: 'aggregate', window: ALL_TIME } as const)
        : ({ kind: 'hits', window: ALL_TIME, limit } as const);
    return searchesOf(matcher, { partition: 'p', query, goal, detection: { name: 'p' } })(goal);
  };

  test.for(Object.entries(FORMATS))('a query reads and rebuilds only what it needs (%s)', ([, lineOf]) => {
    const frames = framesOf(2000, lineOf);
    const columns = columnsOf(matcher, frames);
    const costOf = (query: string) => {
      const { answer, read, rebuilt } = onColumns(searchOf(query), columns);
      expect(answer).toEqual(onRows(searchOf(query), frames));
      return `${read === 0 ? 'head' : read < columns.bytes.length / 4 ? 'part' : 'all'} ${rebuilt}`;
    };
    const costs = {
      '_level:error | stats by (_time:1h, _message) count()': 'head 0',
      'took_ms:>2s | stats count()': 'head 0',
      '_time:<2020-01-01 | stats count()': 'head 0',
      'took_ms:>1s | stats by (_time:1s, level) sum(took_ms), avg(took_ms), quantile(0.9, took_ms)': 'part 0',
      '"cache miss" | stats count()': 'head 0',
      [`${eventOf(7).id} | limit 10`]: 'all 1',
      'level:info | limit 10': 'all 10',
      '* | sort by (id) | limit 3': 'all 3',
    };
    expect(Object.fromEntries(Object.keys(costs).map((query) => [query, costOf(query)]))).toEqual(costs);
  });

  test.for(
    Object.entries({
      integers: (n: number) => `${hash(n) % 5000}`,
      'signs and decimals': (n: number) => `${((hash(n) % 9000) - 4000) / 8}`,
      'leading zeros and dashes': (n: number) => (n % 9 === 0 ? '"-"' : `"0${hash(n) % 700}"`),
      'words and null': (n: number) => ['null', '"none"', '""'][n % 11] ?? `${hash(n)}`,
      '19 digits': (n: number) => `99999999${10_000_000_000 + hash(n)}`,
      '20 digits': (n: number) => `999999999${10_000_000_000 + hash(n)}`,
      durations: (n: number) => (n % 7 === 0 ? `"${n}ms"` : `${n}`),
      exponents: (n: number) => `${n}e-2`,
    }),
  )('sums of a column are those of its rows (%s)', ([, cellOf]) => {
    const frames = framesOf(3000, (n) => {
      const members = [`"g":${hash(n) % 5}`, `"id":${n}`];
      if (n % 13 > 0) members.push(`"a":${cellOf(n)}`);
      if (n % 4 > 0) members.push(n % 8 > 4 ? `"attributes":{"b":${n % 300}}` : `"b":${cellOf(n + 1)}`);
      return `{${members}}`;
    });
    const columns = columnsOf(matcher, frames);
    for (const query of [
      '* | stats sum(a), avg(a), count()',
      'id:>100 | stats by (g, _time:1h) sum(a), avg(b), sum(a, b) both',
      '* | stats sum(a) if (g:1) one, sum(b) if (b:>50) large',
      '* | stats by (id) sum(a)',
      '* | stats by (a:100) sum(a), max(b), avg(b)',
      '* | stats sum(attributes.b), count_uniq(b)',
      '* | filter g:>0 | math a * 2 as b | stats sum(a), sum(b)',
    ])
      expect(onColumns(searchOf(query), columns).answer, query).toEqual(onRows(searchOf(query), frames));
  });

  test.for<[string, number]>([
    ['{"token":"dGVzdA=="}', 20],
    ['{"token":"dGVzdA="}', 20],
    ['assertion failed: dGVzdA==0', 20],
    ['a=1 b=2 dGVzdA==0', 20],
    ['{"log":"dGVzdA==0 a=1 b=2\\n","stream":"stdout"}', 20],
    ['{"log":"dGVzdA=","stream":"stdout"}', 20],
    ['a=1 b=2 dGVzdA=', 0],
    ['a=1 b=2 dGVzdA=0', 0],
  ])('a word before a comparison or padding is no name (%s)', ([line, n]) => {
    const [frames, query] = [framesOf(20, () => line), 'dGVzdA | stats count() n'];
    expect(onRows(searchOf(query), frames)).toMatchObject({ rows: [{ n }] });
    const { answer, rebuilt } = onColumns(searchOf(query), columnsOf(matcher, frames));
    expect(answer).toMatchObject({ rows: [{ n }] });
    if (line.endsWith('A=0')) expect(rebuilt).toBe(0);
  });

  test('a query on hundreds of fields reads only those that it names', () => {
    const nested = (n: number) =>
      Object.fromEntries([...'abcdefgh'].map((name, i) => [name, hash(n * i + n) >>> 4]));
    const frames = framesOf(2000, (n) =>
      JSON.stringify({ ...eventOf(n), attributes: { [`kind${n % 70}`]: nested(n) }, list: [{ n }] }),
    );
    const columns = columnsOf(matcher, frames);
    const shareOf = (query: string) => {
      const { answer, read, rebuilt } = onColumns(searchOf(query), columns);
      expect([answer, rebuilt]).toEqual([onRows(searchOf(query), frames), 0]);
      return read / columns.bytes.length;
    };
    expect(columns.headBytes).toBeLessThan(columns.bytes.length / 50);
    for (const field of ['attributes.kind7.c', 'attributes.kind69', 'took_ms', '_message'])
      expect(shareOf(`${field}:* | stats count(), max(${field})`)).toBeLessThan(0.3);
    shareOf('kind33.h:>5 | stats sum(kind33.a)');
    const inArray = 'list.n:7 | stats count() n';
    expect(onColumns(searchOf(inArray), columns).answer).toMatchObject({ rows: [{ n: 1 }] });
  });

  test('a query reads no stream that an earlier one has read of that block, until the cache is emptied', () => {
    const blocks = [0, 1].map((shift) => {
      const frames = framesOf(2000, (n) => json(n + shift));
      const columns = columnsOf(matcher, frames);
      return { frames, columns, head: columns.bytes.subarray(0, columns.headBytes) };
    });
    const haveRead = (query: string) =>
      blocks.map(({ frames, columns, head }) => {
        const { answer, read } = onColumns(searchOf(query), columns, head);
        expect(answer).toEqual(onRows(searchOf(query), frames));
        return read > 0;
      });
    expect(haveRead('* | stats sum(took_ms)')).toEqual([true, true]);
    expect(haveRead('took_ms:>100 | stats max(took_ms)')).toEqual([false, false]);
    matcher.forgetStreams();
    expect(haveRead('* | stats sum(took_ms)')).toEqual([true, true]);
  });

  test('counts by time and level need only the head of a wide block', () => {
    const frames = framesOf(2000, (n) => JSON.stringify({ ...eventOf(n), [`kind${n % 301}`]: n }));
    const query = '* | stats by (_time:1d, _level) count()';
    expect(onColumns(searchOf(query), columnsOf(matcher, frames))).toEqual({
      answer: onRows(searchOf(query), frames),
      read: 0,
      rebuilt: 0,
    });
  });

  test('a flipped bit in a stream fails the queries that read it, and never causes a wrong result', () => {
    const frames = framesOf(600, json);
    const [columns, query] = [columnsOf(matcher, frames), '* | stats sum(took_ms)'];
    const answers = new Set();
    for (let at = columns.headBytes; at < columns.bytes.length; at += 97) {
      const bytes = Buffer.from(columns.bytes);
      bytes.writeUInt8(bytes.readUInt8(at) ^ 4, at);
      answers.add(JSON.stringify(onColumns(searchOf(query), { ...columns, bytes }).answer));
    }
    expect(answers).toEqual(new Set(['"corrupt"', JSON.stringify(onRows(searchOf(query), frames))]));
  });

  test.for(
    Object.entries({
      'ids as keys': framesOf(5000, (n) => `{"a":${n},"user${n}":1}`),
      'many fields': framesOf(
        20,
        (n) => `{${Array.from({ length: 60 * n }, (_, i) => `"k${n}_${i}":1,`).join('')}"a":${n}}`,
      ),
      'long names': framesOf(10, (n) => `{"${String(n).repeat(100_000)}":1,"a":${n}}`),
    }),
  )('records that exceed the column limits are stored unsplit (%s)', ([, frames]) => {
    const query = 'a:>1 | stats sum(a)';
    const { answer, rebuilt } = onColumns(searchOf(query), columnsOf(matcher, frames));
    expect(answer).toEqual(onRows(searchOf(query), frames));
    expect(rebuilt).toBeGreaterThan(0);
    expect(rebuilt).toBeLessThan(frames.ends.length - 2);
  });
});
