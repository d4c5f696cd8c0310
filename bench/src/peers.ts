/**
 * Compares Mendlog with other systems in interleaved rounds: `npm run build && node bench/dist/peers.js`.
 * peers-page.ts writes the result into the comparison page, which also describes the method.
 */
import { accessSync, constants, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { toMendlogError } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { install } from './peers/kits.js';
import { type Options, parseOptions, USAGE } from './peers/options.js';
import type { Results } from './peers/results.js';
import { measureAll } from './peers/rounds.js';
import { aheadTable, loadTables } from './peers/tables.js';

const args = process.argv.slice(2);
const stopping = new AbortController();

try {
  const options = parseOptions(args);
  if (options.task === 'help') console.log(USAGE);
  else for (const kit of options.systems.flatMap(({ kits }) => kits)) install(kit);
  if (options.task === 'measure') await measure(options);
} catch (thrown) {
  // After an abort, report its reason instead of the failure it caused.
  console.error(`peers: ${toMendlogError(stopping.signal.reason ?? thrown).message}`);
  // Another system's client may still be trying to connect.
  process.exit(1);
}

async function measure(options: Options): Promise<void> {
  if (!existsSync('/proc/stat')) throw new Error('CPU times are read from /proc: this needs Linux');
  accessSync(dirname(options.json), constants.W_OK);
  for (const event of ['SIGHUP', 'SIGINT', 'SIGTERM', 'uncaughtException'])
    process.on(event, (why) => stopping.abort(new Error(`stopped by ${why}`)));
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
  const rows = await measureAll(options, folder, stopping).finally(() => rmSync(folder, { recursive: true }));
  const results: Results = {
    command: ['node bench/dist/peers.js', ...args].join(' ').replace(/ --json[ =]\S+/, ''),
    date: new Date().toISOString().slice(0, 10),
    machine: `${cpus().length} cores (${cpus()[0]?.model}), Node.js ${process.versions.node}, ${loadKernel().kind} kernel`,
    systems: options.systems.map(({ name, version, partitions }) => ({ name, version, partitions })),
    rows,
  };
  writeFileSync(options.json, `${JSON.stringify(results, undefined, 2)}\n`);
  console.log(
    `\n${loadTables(rows)}\n\n### Where a peer is ahead\n\n${aheadTable(rows)}\n\nwritten: ${options.json}`,
  );
}
