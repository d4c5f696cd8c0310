// The partition name that `mendlog ship` derives from a file name with the `{name}` placeholder.
import { basename, join } from 'node:path';
import { checkPartitionName } from '@mendlog/core';
import { expect, test } from 'vitest';
import { logName, partitionFor } from '../src/ship/files/partition-names.ts';

const partitionOf = (file: string): string => partitionFor('{name}', logName(file));

test.each([
  ['api', ['api', 'api.log', 'api.log.2.gz', 'api.log.Mon', 'api.json-20260131', 'api-2026-01-31.log.gz']],
  ['web-1', ['web-1', 'web-1.log']],
  ['10.0.0.1', ['10.0.0.1', '10.0.0.1.log']],
  ['shop.error', ['shop.error.log']],
  ['web-20261399-a', ['web-20261399-a.log']],
  ['3f20261228ab', ['3f20261228ab.log']],
  ['my_app__', ['my app$&.log']],
])('ship: {name} is %s for %j', (name, files) => {
  expect(new Set(files.map(partitionOf))).toEqual(new Set([name]));
});

const DATES = [
  ...['2026-12-28', '20261228', '2026_12_28', '2026.12.28', '28-12-2026', '12-28-2026'],
  ...['2027-1-5', '2027-1-15', '2027-11-5', '2027_1_5', '5.1.2027', '1-15-2027'],
  ...['05-Jan-2027', '5.jan.2027', '05JAN2027', 'Jan-05-2027', '2027-Jan-05', '15_September_2027'],
];
const PERIODS = ['2027-01', '2027_12', '2027.10', '2027-Jan', '2027-W01'];
const STAMPS = DATES.flatMap((date) =>
  ['', '-14', 'T14-01-02', '_140102', 'T14:01:02.250Z', ' 14.01'].map((time) => date + time),
);

test.each([
  ['DATE-error.log', 'error'],
  ['DATE_error.log.1.gz', 'error'],
  ['DATE.error.json', 'error'],
  ['[DATE] error.log', 'error'],
  ['DATE-2fa.log', '2fa'],
  ['shop-DATE-error.log', 'shop-error'],
  ['shop.DATE.error.log', 'shop.error'],
  ['web-1-DATE.log', 'web-1'],
  ['errorDATE.txt', 'error'],
  ['error (DATE).log', 'error'],
  ['error.log.DATE', 'error'],
  ['error.json.DATE', 'error'],
  ['DATE_DATE-error.log', 'error'],
  ['DATE.log', 'shop'],
  ['DATE', 'shop'],
])('ship: {name} of shop/%s is %s for any form of date', (form, name) => {
  const files = [...STAMPS, ...PERIODS].map((stamp) => form.replaceAll('DATE', stamp));
  expect(files.filter((file) => logName(file, join('shop', file)) !== name)).toEqual([]);
});

test.each([
  ['2026-12-28-10.0.0.1.log', '10.0.0.1'],
  ['ip-10-0-11-12-2026-12-28-error.log', 'ip-10-0-11-12-error'],
  ['logs/2026-12-28-1.log.gz', 'logs'],
  ['2026-12-28-404.log', '404'],
  ['error-January-2027.log', 'error'],
  ['ip-10-0-11-12-2027-1-5.log', 'ip-10-0-11-12'],
  ['worker-12-05-Jan-2027.log', 'worker-12'],
  ['2026-12-28/2026-12-28.log', 'log'],
  ['/2026-12-28.log', 'log'],
])('ship: {name} of %s is %s', (path, name) => {
  expect(logName(basename(path), path)).toBe(name);
});

test.each([
  'worker-1',
  'api-8080',
  'app-2048-01',
  'app-2048-1-5',
  'app-2027-13',
  'app-2027-01a',
  'db-1-2-2000',
  'grammar-2027',
  '2027-marketing',
  'may-1',
  'v1.2.3',
])('ship: {name} keeps %s, which has no date', (name) => {
  expect(logName(`${name}.log`)).toBe(name);
});

test('ship: any file name gives a valid partition of its own', () => {
  const files = ['日本.log', '中国.log', '...log', '.gz', `${'x'.repeat(240)}1`, `${'x'.repeat(240)}2`];
  for (const file of files) checkPartitionName(partitionOf(file));
  expect(new Set(files.map(partitionOf)).size).toBe(files.length);
});
