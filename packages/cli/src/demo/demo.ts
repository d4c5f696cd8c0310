/** `mendlog demo`: starts a local cluster, runs the failure scenario on it, and keeps serving. */

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Client } from '@mendlog/client';
import { makeDataDir } from '@mendlog/node/config';
import { unlessAborted, untilStopped } from '../common/signals.ts';
import { ClusterProcesses } from '../local-cluster/cluster-processes.ts';
import { type LocalClusterOptions, localCluster } from '../local-cluster/local-cluster-settings.ts';
import { createPatientClient } from '../local-cluster/write-tracker.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { safeText } from '../terminal/terminal-text.ts';
import { DemoActions } from './actions.ts';
import { EAGER_SCRUB } from './corrupt-block.ts';
import { findInputs, readInputs } from './input.ts';
import { runScenario } from './scenario.ts';

export interface DemoOptions extends LocalClusterOptions {
  readonly input?: readonly string[];
  readonly exit?: boolean;
  readonly json?: boolean;
}

/**
 * Runs the demo. With `--exit`, returns 0 only if the replicas are equal and no acknowledged record is missing or
 * altered.
 */
export async function runDemo(options: DemoOptions, signal: AbortSignal): Promise<number> {
  const printer = new MessagePrinter();
  printer.say('Mendlog: three nodes, one of them about to die.');
  const files = options.input === undefined ? await findInputs() : await readInputs(options.input);
  const { dataDir: given, access = 'open', ...local } = await localCluster(options, signal);
  if (given !== undefined) makeDataDir(given);
  using temporary = new DisposableStack();
  const dataDir =
    given === undefined
      ? temporary.use(mkdtempDisposableSync(join(tmpdir(), 'mendlog-'))).path
      : resolve(given);
  // Offer the console's demo actions, which corrupt data, only in a temporary directory. One that the user named may
  // hold other data, now or later.
  const hasActions = given === undefined && !options.exit;
  const env = { ...process.env, MENDLOG_ACCESS: access, ...(hasActions && EAGER_SCRUB) };
  await using cluster = new ClusterProcesses({ ...local, dataDir, env });
  await unlessAborted(signal, cluster.start());
  printer.say(`Open ${cluster.gatewayUrl} to watch it.`);
  await using client = createPatientClient(Object.values(cluster.nodeUrls));
  // A signal during the scenario closes the client, which aborts its pending requests.
  const result = await unlessAborted(signal, runScenario({ cluster, client, files, printer, signal }));
  await showPatterns(client, printer, signal);
  if (hasActions) cluster.demoActions = new DemoActions({ cluster, client, signal });
  if (!options.exit) printExamples(printer, cluster, files[0]?.partition ?? 'events');
  if (options.json) process.stdout.write(`${JSON.stringify(result)}\n`);
  if (!options.exit) {
    cluster.isControlled = true;
    await untilStopped(signal, { withStdin: false });
    throw signal.reason;
  }
  return result.equal && result.missingAfterHeal === 0 && result.acknowledged === result.written ? 0 : 1;
}

function printExamples(printer: MessagePrinter, cluster: ClusterProcesses, partition: string): void {
  const url = cluster.gatewayUrl;
  printer.say('');
  printer.say(`See what healed, and how, at ${url}/#/healing`);
  printer.say(
    cluster.demoActions === undefined
      ? 'The console can kill a node. Without a data directory, the demo can also drop hints and corrupt a block.'
      : 'There you can keep writing, kill a node, drop its hints, corrupt a block and pause repair.',
  );
  printer.say('The cluster keeps serving until Ctrl-C. You can also try:');
  printer.say(`  curl ${url}/api/health`);
  printer.say(`  curl -X POST ${url}/api/write -d '{"partitionId":"notes","message":"hello"}'`);
  printer.say(`  curl ${url}/api/read/notes/1`);
  printer.say(`  curl '${url}/api/scan/${partition}?limit=3'`);
  printer.say(`  curl '${url}/api/query?partition=*&q=_level:error&limit=3'`);
  printer.say(`  curl ${url}/api/hints/stats`);
  printer.say(`  curl '${url}/api/coordinator/jobs?limit=3'`);
}

const PROBLEMS = '_level:>=warn | patterns 8 by (_level, _partition)';
const ANY = '* | patterns 8 by (_partition)';
const LINE_LENGTH_MAX = 120;

/** The demo's last step: what went wrong most often in the logs that it stored. */
async function showPatterns(client: Client, printer: MessagePrinter, signal: AbortSignal): Promise<void> {
  let { rows } = await client.query('*', PROBLEMS, { signal });
  if (rows.length > 0)
    printer.say(`9. the most frequent warnings and errors, from mendlog query '*' '${PROBLEMS}':`);
  else {
    ({ rows } = await client.query('*', ANY, { signal }));
    printer.say(`9. no warnings or errors; the most frequent messages, from mendlog query '*' '${ANY}':`);
  }
  for (const { count, _level = '', _partition, pattern = '' } of rows) {
    const line = safeText(
      `${String(count).padStart(8)}  ${String(_level).padEnd(5)}  ${_partition}: ${pattern}`,
    );
    printer.say(line.length > LINE_LENGTH_MAX ? `${line.slice(0, LINE_LENGTH_MAX - 1)}…` : line);
  }
}
