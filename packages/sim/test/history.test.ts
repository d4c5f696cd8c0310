// The history format: lines round-trip, and invalid lines are rejected with their line number.

import { LIMITS } from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import { replay, SEED } from '@mendlog/test-support/seed';
import { describe, expect, test } from 'vitest';
import { encodeLine } from '../src/history/encode-line.ts';
import { HistoryCollector } from '../src/history/history.ts';
import { HISTORY_LIMITS, type HistoryLine } from '../src/history/history-line.ts';
import { parseLine } from '../src/history/parse-line.ts';
import { type ReadOptions, readHistory } from '../src/history/read-history.ts';
import { finalOf, madeHistory, operationOf, trimOf } from './made-operations.ts';
import { simulatedHistory } from './simulated-register.ts';

const PUT = {
  client: 1,
  op: 'put',
  partition: 'p1',
  key: 'k',
  value: 'v',
  version: '1042-0k3v9x2m7q1ab',
  start: 10,
  end: 20,
  outcome: 'ok',
};
const TRIM = { op: 'trim', partition: 'p1', to: 1042, start: 10, end: 20, outcome: 'ok' };
const FINAL = { op: 'final', partition: 'p1', records: [['1042-0k3v9x2m7q1ab', 'v']] };

async function read(text: string | Uint8Array, options: ReadOptions & { chunkBytes?: number } = {}) {
  const bytes = typeof text === 'string' ? new TextEncoder().encode(text) : text;
  const size = options.chunkBytes ?? bytes.length;
  const chunks = Array.from({ length: size === 0 ? 0 : Math.ceil(bytes.length / size) }, (_, i) =>
    bytes.subarray(i * size, (i + 1) * size),
  );
  return await readHistory(chunks, options);
}

const linesOf = (lines: readonly HistoryLine[]) => lines.map((line) => `${encodeLine(line)}\n`).join('');

describe('history line', () => {
  test('history line: the format that other programs read matches the golden text', () => {
    expect(encodeLine(operationOf('put a 10..20 @7 #1'))).toBe(
      '{"client":1,"op":"put","partition":"p1","key":"k","value":"a","version":"7-0000000000001","start":10,"end":20,"outcome":"ok"}',
    );
    expect(encodeLine(operationOf('append? a 10.. #2'))).toBe(
      '{"client":2,"op":"append","partition":"p1","key":null,"value":"a","version":null,"start":10,"end":null,"outcome":"unknown"}',
    );
    expect(encodeLine(trimOf({ to: 7, partition: 'p2' }))).toBe(
      '{"op":"trim","partition":"p2","to":7,"start":10,"end":20,"outcome":"ok"}',
    );
    expect(encodeLine(finalOf('a@1', 'b@2'))).toBe(
      '{"op":"final","partition":"p1","records":[["1-0000000000001","a"],["2-0000000000001","b"]]}',
    );
  });

  test.each([
    ['not JSON', '{"client":1', 'it is not JSON'],
    ['nothing', '', 'it is not JSON'],
    ['an array', '[]', 'Invalid input: expected object, received array'],
    ['null', 'null', 'Invalid input: expected object, received null'],
  ])('history line: a non-object is rejected (%s)', (_, text, message) => {
    expect(() => parseLine(text)).toThrow(expect.objectContaining({ code: 'MALFORMED', message }));
  });

  test.each<[Record<string, unknown>, string]>([
    [
      { op: 'read' },
      `"op": Invalid discriminator value. Expected 'put' | 'get' | 'delete' | 'append' | 'cas' | 'trim' | 'final'`,
    ],
    [{ client: -1 }, '"client": Too small: expected number to be >=0'],
    [{ client: '1' }, '"client": Invalid input: expected number, received string'],
    [{ start: 1.5 }, '"start": Invalid input: expected int, received number'],
    [{ end: 2 ** 53 }, '"end": Too big: expected int to be <=9007199254740991'],
    [{ end: 9 }, '"end" is before "start"'],
    [{ end: null }, '"end" may be null only if "outcome" is unknown'],
    [{ outcome: 'maybe' }, '"outcome": Invalid option: expected one of "ok"|"fail"|"unknown"'],
    [{ partition: 'a/b' }, expect.stringMatching(/^"partition": a partition name must have /)],
    [{ partition: 1 }, '"partition": Invalid input: expected string, received number'],
    [{ key: '' }, expect.stringMatching(/^"key": a key must be /)],
    [{ key: 1 }, '"key": Invalid input: expected string, received number'],
    [{ key: null }, 'a put must have a "key"'],
    [{ op: 'append' }, 'an append must have a null "key"'],
    [{ op: 'append', key: null, version: null }, 'a successful append must have a "version"'],
    [{ op: 'delete' }, 'a delete must have a null "value"'],
    [{ op: 'get', outcome: 'fail', version: null }, 'an unsuccessful get must have a null "value"'],
    [{ value: null }, 'a put must have a "value"'],
    [{ value: {} }, '"value": Invalid input: expected string, received object'],
    [{ outcome: 'unknown' }, '"version" must be null unless "outcome" is ok'],
    [{ version: '1042' }, '"version": expected a version such as 1042-0k3v9x2m7q1ab'],
    [{ version: 1042 }, '"version": Invalid input: expected string, received number'],
    [{ note: 'x' }, 'Unrecognized key: "note"'],
  ])('history line: an invalid operation is rejected (%j)', (change, message) => {
    expect(() => parseLine(JSON.stringify(PUT))).not.toThrow();
    expect(() => parseLine(JSON.stringify({ ...PUT, ...change }))).toThrow(
      expect.objectContaining({ code: 'MALFORMED', message }),
    );
  });

  test.each(Object.keys(PUT).filter((name) => name !== 'op'))(
    'history line: every field is required (%s)',
    (name) => {
      const fields = Object.entries(PUT).filter(([other]) => other !== name);
      expect(() => parseLine(JSON.stringify(Object.fromEntries(fields)))).toThrow(`"${name}": Invalid`);
    },
  );

  test.each<[Record<string, unknown>, string]>([
    [{ to: -1 }, '"to": Too small: expected number to be >=0'],
    [{ to: null }, 'a successful trim must have a "to"'],
    [{ end: null }, '"end" may be null only if "outcome" is unknown'],
    [{ client: 1 }, 'Unrecognized key: "client"'],
  ])('history line: an invalid trim is rejected (%j)', (change, message) => {
    expect(parseLine(JSON.stringify(TRIM))).toEqual(TRIM);
    expect(() => parseLine(JSON.stringify({ ...TRIM, ...change }))).toThrow(
      expect.objectContaining({ code: 'MALFORMED', message }),
    );
  });

  test.each<[Record<string, unknown>, string]>([
    [{ records: {} }, '"records": Invalid input: expected array, received object'],
    [{ records: [['1-0000000000001']] }, '"records[0]": Too small: expected array to have >=2 items'],
    [
      {
        records: [
          ['1-0000000000001', 'a'],
          ['1', 'b'],
        ],
      },
      expect.stringMatching(/^"records\[1\]\[0\]": expected a version/),
    ],
    [
      { records: [['1-0000000000001', null]] },
      '"records[0][1]": Invalid input: expected string, received null',
    ],
    [{ client: 1 }, 'Unrecognized key: "client"'],
  ])('history line: an invalid final read is rejected (%j)', (change, message) => {
    expect(() => parseLine(JSON.stringify(FINAL))).not.toThrow();
    expect(() => parseLine(JSON.stringify({ ...FINAL, ...change }))).toThrow(
      expect.objectContaining({ code: 'MALFORMED', message }),
    );
  });

  test('history line: a value over the limit is TOO_LARGE', () => {
    const longest = 'v'.repeat(LIMITS.valueBytesMax);
    expect(parseLine(JSON.stringify({ ...PUT, value: longest }))).toMatchObject({ value: longest });
    expect(() => parseLine(JSON.stringify({ ...PUT, value: `${longest}v` }))).toThrow(
      expect.objectContaining({ code: 'TOO_LARGE' }),
    );
  });
});

describe('history', () => {
  const [seed, command] = [SEED, replay('history.test.ts')];

  test(`history: lines round-trip in chunks of any size (seed=${seed})`, async () => {
    const random = new Seeded(seed);
    const options = {
      operations: 200,
      clients: 5,
      keys: 3,
      unknownPercent: 20,
      appendPercent: 30,
      deletePercent: 20,
    };
    const trim = trimOf({ partition: 'p2', outcome: 'unknown', end: null });
    const lines = [trim, ...simulatedHistory(random, options), { ...finalOf('ü@1'), partition: 'p2' }];
    for (const chunkBytes of [1, 2 + random.below(100), 1_000_000]) {
      const { operations, trims, finals } = await read(linesOf(lines), { chunkBytes });
      expect([...trims, ...operations, ...finals.values()], command).toEqual(lines);
    }
  });

  test('history: an empty file has no operations, and the last line feed may be missing', async () => {
    expect(await read('')).toEqual({ operations: [], trims: [], finals: new Map() });
    expect((await read(JSON.stringify(PUT))).operations).toHaveLength(1);
  });

  test.each([
    ['not JSON', `${JSON.stringify(PUT)}\nnonsense\n`, 'line 2: it is not JSON'],
    ['empty', `${JSON.stringify(PUT)}\n\n`, 'line 2: it is not JSON'],
    ['cut off', `${JSON.stringify(PUT)}\n{"client":1,`, 'line 2: it is not JSON'],
    [
      'a value written twice',
      `${JSON.stringify(PUT)}\n${JSON.stringify({ ...PUT, key: 'other' })}\n`,
      'line 2: duplicate "value": written values must be unique',
    ],
    [
      'an operation after a final read',
      `${JSON.stringify(FINAL)}\n${JSON.stringify(PUT)}\n`,
      'line 2: operations must precede all final lines',
    ],
    [
      'a trim of keys',
      `${JSON.stringify(PUT)}\n${JSON.stringify(TRIM)}\n`,
      'line 2: partition p1 cannot have both trims and keys',
    ],
    [
      'a key in a trimmed partition',
      `${JSON.stringify(TRIM)}\n${JSON.stringify(PUT)}\n`,
      'line 2: partition p1 cannot have both trims and keys',
    ],
    [
      'a second final read',
      `${JSON.stringify(FINAL)}\n${JSON.stringify(FINAL)}\n`,
      'line 2: partition p1 already has a final line',
    ],
  ])('history: an error names the invalid line (%s)', async (_, text, message) => {
    await expect(read(text)).rejects.toMatchObject({ code: 'MALFORMED', message, details: { line: 2 } });
  });

  test('history: bytes that are not UTF-8 are MALFORMED', async () => {
    await expect(read(Uint8Array.of(0x22, 0xff, 0x22, 0x0a))).rejects.toMatchObject({
      code: 'MALFORMED',
      message: 'line 1: it is not UTF-8',
    });
  });

  test('history: a line over the limit is TOO_LARGE before it is read whole', async () => {
    const line = `${JSON.stringify(PUT)}\n`;
    await expect(read(line, { lineBytesMax: line.length - 1 })).resolves.toMatchObject({ operations: [{}] });
    for (const chunkBytes of [7, 1000]) {
      await expect(read(line, { lineBytesMax: line.length - 2, chunkBytes })).rejects.toMatchObject({
        code: 'TOO_LARGE',
        message: `line 1: line exceeds ${line.length - 2} bytes`,
      });
    }
    expect(HISTORY_LIMITS.lineBytesMax).toBeGreaterThan(LIMITS.valueBytesMax);
  });

  test('history: exceeding the line limit is TOO_LARGE', async () => {
    const collector = new HistoryCollector({ linesMax: 2 });
    collector.add(operationOf('put a 0..1'));
    collector.add(finalOf());
    expect(() => collector.add({ ...finalOf(), partition: 'p2' })).toThrow(
      expect.objectContaining({ code: 'TOO_LARGE', message: 'history exceeds 2 lines' }),
    );
    await expect(read(linesOf([finalOf()]), { linesMax: 0 })).rejects.toMatchObject({ code: 'TOO_LARGE' });
  });

  test('history: gets may return one value many times, and the value of a failed write cannot be reused', () => {
    expect(madeHistory('put a 0..1', 'get a 2..3', 'get a 4..5').operations).toHaveLength(3);
    expect(() => madeHistory('put! a 0..1', 'append? a 2..3')).toThrow('written values must be unique');
  });
});
