import { expect, test } from 'vitest';
import { coalesce } from '../src/peers/coalesce.js';
import { leadsOfPeers } from '../src/peers/compare.js';
import { parseOptions } from '../src/peers/options.js';
import { pageWith } from '../src/peers/page.js';
import { plot } from '../src/peers/plot.js';
import type { Round, Row } from '../src/peers/results.js';
import { loadTables } from '../src/peers/tables.js';

const USUAL: Round = { perSecond: 500, p50Ms: 2, p99Ms: 8, errors: 0, cpu: 1, othersCpu: 0 };
const STALLED = { perSecond: 0, p50Ms: 0, p99Ms: 0 };

function row(system: string, rounds: Partial<Round>[], rest: Partial<Row> = {}): Row {
  const load = { kind: 'outstanding', calls: 1 } as const;
  return {
    system,
    client: 'c',
    door: 'client',
    load,
    rounds: rounds.map((one) => ({ ...USUAL, ...one })),
    ...rest,
  };
}

const leads = (...rows: Row[]) => leadsOfPeers(rows).map(({ figure }) => figure);

test('comparison: the better median leads, and the lead is clear if the ranges do not overlap', () => {
  const peer = row('A', [
    { perSecond: 600, p99Ms: 7 },
    { perSecond: 700, p99Ms: 9, p50Ms: 1 },
    { perSecond: 800, p99Ms: 6 },
  ]);
  expect(leadsOfPeers([row('Mendlog', [{}]), peer])).toEqual([
    { peer, figure: 'perSecond', theirs: 700, ours: 500, isClear: true },
    { peer, figure: 'p99Ms', theirs: 7, ours: 8, isClear: false },
  ]);
});

test.each<Partial<Row>>([
  { door: 'http' },
  { load: { kind: 'rate', calls: 1 } },
  { load: { kind: 'outstanding', calls: 2 } },
])('comparison: results with a different access path or load are not compared (%j)', (other) =>
  expect(leads(row('Mendlog', [{}]), row('A', [{ p50Ms: 1 }], other))).toEqual([]),
);

test('comparison: at a fixed request rate, throughput counts only if Mendlog falls behind', () => {
  const offered = { load: { kind: 'rate', calls: 500 } } as const;
  const peer = row('A', [{}], offered);
  expect(leads(row('Mendlog', [{ perSecond: 498 }], offered), peer)).toEqual([]);
  expect(leads(row('Mendlog', [{ perSecond: 400 }], offered), peer)).toEqual(['perSecond']);
});

test('comparison: a window without acknowledgements ranks last on every figure, and is not plotted', () => {
  const rows = [row('Mendlog', [STALLED]), row('A', [{}])];
  expect(leads(...rows)).toEqual(['perSecond', 'p50Ms', 'p99Ms']);
  expect(plot(rows)).not.toMatch(/NaN|Infinity|Mendlog/);
});

test('comparison: a table shows medians, ranges, the worst disturbance and all errors', () => {
  const rounds = [{ perSecond: 12_345, errors: 1 }, { perSecond: 900, othersCpu: 0.5 }, { errors: 2 }];
  expect(loadTables([row('A', rounds)]).split('\n')).toEqual([
    '### 1 outstanding',
    '',
    '| system | client | writes a second  | p50 ms  | p99 ms  | CPU  | others | errors |',
    '| ------ | ------ | ---------------- | ------- | ------- | ---- | ------ | ------ |',
    '| A      | c      | 900 (500–12,300) | 2 (2–2) | 8 (8–8) | 1.00 | 0.50   | 3      |',
  ]);
});

test('comparison: updating the page replaces its figures and keeps its prose', () => {
  const results = { command: 'c', date: 'd', machine: 'm', systems: [], rows: [row('Mendlog', [{}])] };
  const old = ['run', 'tables'].map((name) => `prose <!-- ${name} -->old<!-- /${name} -->`).join('\n');
  const page = pageWith(old, results);
  expect(page.match(/prose|old/g)).toEqual(['prose', 'prose']);
  expect(pageWith(page, results)).toBe(page);
  expect(() => pageWith('prose', results)).toThrow('<!-- run -->');
});

test('comparison: --only and --outstanding select one system and load, and invalid values are rejected', () => {
  const { systems, loads } = parseOptions(['--only', 'nats', '--outstanding', '1']);
  expect(systems.map(({ id, clients }) => `${id} ${clients.length}`)).toEqual(['mendlog 1', 'nats 2']);
  expect(loads).toEqual([{ kind: 'outstanding', calls: 1 }]);
  expect(() => parseOptions(['--only', 'redis'])).toThrow('--only has "redis"');
  expect(() => parseOptions(['--rate', '0'])).toThrow('--rate has "0"');
});

test('comparison: coalesced calls share the outcome of their batch, and a failure does not stop the next batch', async () => {
  const write = coalesce(async (records) => (records === 1 ? Promise.reject(new Error('refused')) : records));
  await expect(write()).rejects.toThrow('refused');
  expect(await Promise.all([write(), write(), write()])).toEqual([3, 3, 3]);
});
