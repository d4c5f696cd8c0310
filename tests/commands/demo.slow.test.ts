// Runs the demo with real processes and checks its report independently.
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { bytesCodec, createClient } from '@mendlog/client';
import { expectNothingRuns } from '@mendlog/test-support/account';
import { type Ending, runMendlog } from '@mendlog/test-support/command';
import { awkwardLog, linesOf, someLogs } from '@mendlog/test-support/logs';
import { Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';

const TIMEOUT_MS = 120_000;
const ROOT = /^[0-9a-f]{32}$/;
/** Number of appends that the demo keeps in flight. */
const OUTSTANDING = 256;

const FIELDS = [
  ...['written', 'acknowledged', 'killedNode', 'hintsStored', 'hintsDropped', 'hintsReplayed'],
  ...['missingBeforeRepair', 'repairedByAntiEntropy', 'missingAfterHeal', 'roots', 'equal', 'seconds'],
];

/** Checks how the demo ended and what it says of itself, against the number of lines it was given. */
function checkAccount({ status, signal, stdout, stderr }: Ending, lines: number): void {
  expect({ status, signal, stderr }, stdout).toEqual({ status: 0, signal: null, stderr: '' });
  const account = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
  expect(Object.keys(account)).toEqual(FIELDS);
  expect(account).toMatchObject({ written: lines, acknowledged: lines, missingAfterHeal: 0, equal: true });

  const [, query, found] = /^ +search for (\S+): ([1-9][0-9]* records?)$/m.exec(stdout) ?? [];
  expect(stdout).toContain(`search for ${query} without node3: the same ${found}\n`);

  expect(stdout).toMatch(/^9\. .*the most frequent .*\n +[1-9]\d* .*: /m);

  const { hintsStored, hintsDropped, hintsReplayed, missingBeforeRepair, repairedByAntiEntropy } = account;
  expect(hintsDropped).toBeGreaterThan(0);
  expect(hintsReplayed).toBeGreaterThan(0);
  expect(hintsStored).toBe(hintsDropped + hintsReplayed);
  expect(missingBeforeRepair, stdout).toBeGreaterThan(0);
  // A write in flight at the kill may have been flushed and still have a hint. One that the killed node
  // coordinated may have been flushed only by the other two, leaving no hint, acknowledged or not.
  expect(missingBeforeRepair).toBeLessThanOrEqual(hintsDropped + OUTSTANDING);
  expect(repairedByAntiEntropy, stdout).toBeGreaterThanOrEqual(missingBeforeRepair);

  expect(Object.keys(account.roots)).toEqual(['node1', 'node2', 'node3']);
  expect(Object.keys(account.roots)).toContain(account.killedNode);
  expect(account.roots.node1).toMatch(ROOT);
  expect(new Set(Object.values(account.roots)).size).toBe(1);
  expect(account.seconds).toBeGreaterThan(0);
}

describe('demo', () => {
  test(
    'reports exact record counts and cleans up (files=4, data=temporary)',
    async () => {
      using folder = temporaryFolder();
      using temporary = temporaryFolder();
      const basePort = await freeBasePort();
      const inputs = someLogs(folder.path, 4);
      const lines = inputs.reduce((sum, path) => sum + linesOf(path).length, 0);
      const options = ['--exit', '--json', '--base-port', String(basePort)];

      const ending = await runMendlog(['demo', ...options, '--input', ...inputs], {
        env: { TMPDIR: temporary.path },
      });
      checkAccount(ending, lines);
      await expectNothingRuns(basePort);
      expect(readdirSync(temporary.path)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'nodes started on the demo data return every line byte for byte (files=2, data=kept)',
    async () => {
      using folder = temporaryFolder();
      const basePort = await freeBasePort();
      const inputs = [awkwardLog(folder.path, 'awkward.log'), ...someLogs(folder.path, 1)];
      const lines = inputs.reduce((sum, path) => sum + linesOf(path).length, 0);
      const data = join(folder.path, 'data');
      const options = ['--exit', '--json', '--base-port', String(basePort), '--data', data];

      const ending = await runMendlog(['demo', ...options, '--input', ...inputs]);
      checkAccount(ending, lines);
      await expectNothingRuns(basePort);
      expect(readdirSync(data).sort()).toEqual(['node1', 'node2', 'node3']);
      // A second story would count the records of the first as its own.
      const again = await runMendlog(['demo', ...options, '--input', ...inputs]);
      expect(again).toMatchObject({
        status: 1,
        stderr: expect.stringMatching(/^mendlog: .* earlier run: .*\n$/),
      });
      await expectNothingRuns(basePort);

      await using nodes = new Nodes(data, basePort);
      await nodes.start();
      await using client = createClient({ nodes: Object.values(nodes.urls) });
      let surplus = 0;
      for (const path of inputs) {
        const open = new Map<string, number>();
        for (const line of linesOf(path)) open.set(line, (open.get(line) ?? 0) + 1);
        const strange: string[] = [];
        for await (const { value } of client.partition(basename(path), { codec: bytesCodec }).scan()) {
          const line = Buffer.from(value).toString('latin1');
          const left = open.get(line);
          if (left === undefined) strange.push(line);
          else open.set(line, left - 1);
        }
        const missing = [...open].filter(([, left]) => left > 0);
        expect({ path, missing, strange }).toEqual({ path, missing: [], strange: [] });
        for (const left of open.values()) surplus -= left;
      }
      expect(surplus).toBeLessThanOrEqual(0);
    },
    TIMEOUT_MS,
  );
});
