// Line splitting does not depend on how the stream is chunked.
import { LIMITS } from '@mendlog/core';
import { isBlank } from '@mendlog/node/split-input';
import { expect, test } from 'vitest';
import { inputLines } from '../src/records/input-lines.ts';
import { cutRecords } from '../src/ship/files/cut-records.ts';

async function linesOf(chunks: readonly Uint8Array[]): Promise<string[]> {
  const lines: string[] = [];
  async function* input() {
    yield* chunks;
  }
  for await (const block of inputLines(input()))
    lines.push(...block.map((line) => Buffer.from(line).toString()));
  return lines;
}

test('lines: LF, CRLF, a byte-order mark and an unterminated last line are handled at any chunk size', async () => {
  const bytes = Buffer.from('\ufeffone\r\n\n\r\nt\rwo\nlast ü');
  const expected = ['one', '', '', 't\rwo', 'last ü'];
  for (let size = 1; size <= bytes.length; size++) {
    const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
      bytes.subarray(i * size, (i + 1) * size),
    );
    expect(await linesOf(chunks), `chunks of ${size} bytes`).toEqual(expected);
  }
  expect(await linesOf([])).toEqual([]);
  expect(await linesOf([Buffer.from('\n')])).toEqual(['']);
  // A byte-order mark is dropped only from the first line.
  expect(await linesOf([Buffer.from('a\n'), Buffer.from('\ufeffb\n')])).toEqual(['a', '\ufeffb']);
});

test('lines: an unterminated line is not buffered without limit', async () => {
  let taken = 0;
  async function* endless() {
    for (;;) {
      taken++;
      yield Buffer.alloc(LIMITS.valueBytesMax / 4, 'x');
    }
  }
  const lengths: number[] = [];
  for await (const block of inputLines(endless())) lengths.push(...block.map((line) => line.length));
  expect(lengths).toHaveLength(1);
  expect(lengths[0]).toBeGreaterThan(LIMITS.valueBytesMax);
  expect(taken).toBeLessThan(10);
});

const EVENTS = [{ msg: 'a ] }', list: [{ n: 1 }] }, { msg: 'ü' }, {}];
const CLEAN = EVENTS.map((event) => JSON.stringify(event));
const INDENTED = EVENTS.map((event) => JSON.stringify(event, null, 2)).join('\n');

test.each([
  ['an indented array', `\n${JSON.stringify(EVENTS, null, 2)}\n`],
  ['an array on one line', `${JSON.stringify(EVENTS)}\n`],
  ['an array with CR', JSON.stringify(EVENTS, null, '\t').replaceAll('\n', '\r')],
  ['indented objects', INDENTED],
  ['indented objects with CRLF', `\ufeff${INDENTED}\n`.replaceAll('\n', '\r\n')],
  ['objects without line breaks', CLEAN.join('')],
  ['CR', `${CLEAN.join('\r')}\r`],
  ['CR and a final LF', `${CLEAN.join('\r')}\n`],
  ['blank lines', `\n${CLEAN.join('\n \t\n\n')}\n\n`],
])('lines: append and ship give the records of a clean file (%s)', async (_, text) => {
  const bytes = Buffer.from(text);
  for (let at = 0; at <= bytes.length; at++) {
    const lines = await linesOf([bytes.subarray(0, at), bytes.subarray(at)]);
    expect(
      lines.filter((line) => !isBlank(Buffer.from(line))),
      `append, cut at ${at}`,
    ).toEqual(CLEAN);
    const how = { encoding: 'utf-8', recordsMax: 100, hasMatched: false } as const;
    const first = cutRecords(bytes.subarray(0, at), { ...how, flush: 'nothing' });
    const layout = first.values.length > 0 ? first.layout : undefined;
    const rest = cutRecords(bytes.subarray(first.bytes), { ...how, layout, flush: 'line' });
    expect([...first.values, ...rest.values].map(String), `ship, cut at ${at}`).toEqual(CLEAN);
  }
});

test.each(['[1,2]', '[{"a":1}]\n[{"a":2}]', '[error] failed\n{\n}', '{"cut\n{"a":1}', '{main}\n[\n]'])(
  'lines: %j only looks like indented JSON',
  async (text) => {
    expect(await linesOf([Buffer.from(text)])).toEqual(text.split('\n'));
  },
);

test('lines: the lines after an indented object keep their numbers', async () => {
  expect(await linesOf([Buffer.from('{\n "a": 1\n}\nfourth\n')])).toEqual(['{"a":1}', '', '', 'fourth']);
});

test.each(['[\n{"a":1},\n{"a"', '[\n{"a":1}\n', '[\n{"a":1}\n{"a":2}\n]'])(
  'lines: the malformed array %j is an error',
  async (text) => {
    await expect(linesOf([Buffer.from(text)])).rejects.toThrow('the JSON array is malformed');
  },
);
