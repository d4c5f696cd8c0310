// The zone in which `append` and `ship` take local times to be, for each form of TZ.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { localZone } from '../src/records/local-zone.ts';

test.each([
  ['', 'UTC'],
  ['UTC0', 'UTC'],
  ['Etc/UTC', 'UTC'],
  [':America/New_York', 'America/New_York'],
  ['posix/Europe/Berlin', 'Europe/Berlin'],
  ['Japan', 'Asia/Tokyo'],
  ['EST5', '-05:00'],
  ['GMT+3', '-03:00'],
  ['<+03>-3', '+03:00'],
  ['IST-5:30', '+05:30'],
  ['CET-1CEST,M3.5.0,M10.5.0/3', undefined],
  ['BST', undefined],
  ['Europe/Berln', undefined],
  ['/no/such/file', undefined],
])('local zone: TZ=%s is %s', (tz, zone) => {
  expect(localZone(tz)).toBe(zone);
});

test.runIf(process.platform !== 'win32')(
  'local zone: a file has the name of its path, or else its fixed offset',
  () => {
    using folder = temporaryFolder();
    const at = (name: string) => join(folder.path, name);
    mkdirSync(at('zoneinfo/Europe'), { recursive: true });
    for (const name of ['zoneinfo/Europe/Berlin', 'berlin'])
      writeFileSync(at(name), 'TZif2\nCET-1CEST,M3.5.0,M10.5.0/3\n');
    writeFileSync(at('tokyo'), 'TZif2\nJST-9\n');
    symlinkSync(at('zoneinfo/Europe/Berlin'), at('link'));
    const zones = ['link', 'tokyo', 'berlin'].map((name) => localZone(`:${at(name)}`));
    expect(zones).toEqual(['Europe/Berlin', '+09:00', undefined]);
  },
);
