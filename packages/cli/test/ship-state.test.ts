// The state directory of `mendlog ship`: resuming from the state of an earlier release, and after a crash while
// offsets are saved.
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join, sep } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { type TemporaryFolder, temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { SteppedShipper, type Stored } from './support/stepped-shipper.ts';

let folder: TemporaryFolder;
const at = (name: string): string => join(folder.path, name);
beforeEach(() => {
  folder = temporaryFolder();
});
afterEach(() => folder[Symbol.dispose]());

async function run(): Promise<string[]> {
  using shipper = new SteppedShipper('app', [at('*.log')], at('state'), { once: true });
  await shipper.scan();
  const stored = await shipper.send();
  expect(shipper.tracker).toMatchObject({ isCaughtUp: true, isIncomplete: false });
  return stored.map(({ line }) => line);
}

/** The fixture has the logs in base64, and the positions with placeholders for the directory and the inodes. */
function restoreReleased(release: string, hasSameInodes: boolean): void {
  const { logs, positions }: { logs: Record<string, string>; positions: object } = JSON.parse(
    readFileSync(join(import.meta.dirname, `fixtures/ship-${release}.json`), 'utf8'),
  );
  // The shipper saves resolved paths.
  const directory = JSON.stringify(join(realpathSync.native(folder.path), sep)).slice(1, -1);
  let json = JSON.stringify(positions).replaceAll('<directory>/', () => directory);
  for (const [name, base64] of Object.entries(logs)) {
    writeFileSync(at(name), base64, 'base64');
    const { dev, ino } = statSync(at(name));
    json = json.replace(`<id of ${name}>`, `${hasSameInodes ? dev : dev + 1}:${ino}`);
  }
  mkdirSync(at('state'));
  writeFileSync(at('state/ship.positions'), `${json}\n${createHash('sha256').update(json).digest('hex')}\n`);
}

test.each([
  ['before', true],
  ['after', true],
  ['after', false],
])(
  'ship: the state of bd029b3 resumes without repeats (gunzip %s the upgrade, same inodes: %s)',
  async (when, isSame) => {
    restoreReleased('bd029b3', isSame);
    if (when === 'after') expect(await run()).toEqual([]);
    writeFileSync(at('app.log.2'), gunzipSync(readFileSync(at('app.log.2.gz'))));
    rmSync(at('app.log.2.gz'));
    appendFileSync(at('app.log'), 'new\n');
    expect([await run(), await run()]).toEqual([['new'], []]);
  },
);

test.each([true, false])(
  'ship: files that c4149db has begun keep the date in their partition (same inodes: %s)',
  async (isSame) => {
    restoreReleased('c4149db', isSame);
    for (const name of ['2026-12-28-error.log', '2026-12-28.log', '2026-12-29-error.log'])
      appendFileSync(at(name), `new in ${name}\n`);
    const stored: Stored[] = [];
    for (const line of ['', 'after a restart\n']) {
      appendFileSync(at('2026-12-28-error.log'), line);
      using shipper = new SteppedShipper('app.{name}', [at('*.log')], at('state'), { once: true });
      await shipper.scan();
      stored.push(...(await shipper.send()));
    }
    expect(stored.map(({ partition, line }) => `${partition}: ${line}`).sort()).toEqual([
      'app.2026-12-28-error: after a restart',
      'app.2026-12-28-error: new in 2026-12-28-error.log',
      'app.2026-12-28: new in 2026-12-28.log',
      'app.error: new in 2026-12-29-error.log',
    ]);
  },
);

test('ship: a crash while offsets are saved repeats only their batch', async () => {
  for (const line of ['one', 'two']) {
    appendFileSync(at('app.log'), `${line}\n`);
    expect(await run()).toEqual([line]);
  }
  const file = at('state/ship.positions');
  truncateSync(file, statSync(file).size - 9);
  expect([await run(), await run()]).toEqual([['two'], []]);
});
