/** `npm run bench -- [SUITE] [FLAGS]`: chooses a suite, reads its flags and runs it. */
import { availableParallelism } from 'node:os';
import { messageOf } from '@mendlog/core';
import { DEFAULT_SUITE, loadSuite, SUITES, suitesHelp } from './catalog.ts';
import { Run } from './harness/run.ts';

const SIGNAL_NUMBERS = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 } as const;
/** Released commands pass these flags of the `api` suite without naming it. */
const API_FLAG = /^--(only|connections|seconds|rounds|warm-up|beside|profile)(=|$)/;

const stopping = new AbortController();
let signalStatus: number | undefined;
for (const [name, number] of Object.entries(SIGNAL_NUMBERS))
  process.on(name, () => {
    signalStatus ??= 128 + number;
    stopping.abort(new Error(`stopped by ${name}`));
  });
process.on('uncaughtException', (error) => stopping.abort(error));

try {
  await main(process.argv.slice(2));
} catch (thrown) {
  // After an abort, report its reason instead of the failure that it caused.
  if (signalStatus === undefined) console.error(`bench: ${messageOf(stopping.signal.reason ?? thrown)}`);
  // The clients of an unfinished suite may still be trying to connect.
  process.exit(signalStatus ?? 2);
}

async function main(args: string[]): Promise<void> {
  const named = args[0]?.startsWith('-') === false ? args.shift() : undefined;
  const wantsHelp = args.includes('--help') || args.includes('-h');
  if (named === undefined && wantsHelp) return console.log(suitesHelp());
  const name = named ?? (args.some((arg) => API_FLAG.test(arg)) ? 'api' : DEFAULT_SUITE);
  const [suite, summary] = [await loadSuite(name), SUITES.get(name)];
  if (wantsHelp) return console.log(`npm run bench -- ${name} [FLAGS]\n\n${summary}\n\n${suite.help}`);

  const { isSmoke, measure } = suite.parse(name, args);
  const machine = `Node.js ${process.versions.node}, ${availableParallelism()} cores`;
  console.log(`${name}: ${summary}\n${machine}${isSmoke ? '. Smoke run: the figures mean nothing.' : ''}`);
  await using run = new Run(stopping, isSmoke);
  await Promise.race([measure(run), run.aborted]);
}
