#!/usr/bin/env node
/**
 * The chaos command: `npm run chaos -- --seconds 60 --seed 7 --history FILE`.
 *
 * Exit status: 0 if all checks pass; 1 on a violation, in which case the history and node data are kept; 2 if
 * the run could not be performed; 128 plus the signal number if interrupted.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { toMendlogError } from '@mendlog/core';
import { Run } from './combined/run.ts';
import { runCombined } from './combined/run-combined.ts';
import { canMount, hasMounts, runWithMounts } from './combined/small-disks.ts';
import { describeResult, violationsOf } from './describe-result.ts';
import { type ChaosOptions, parseOptions, replayCommand, USAGE } from './options.ts';
import { runChaos } from './run-chaos.ts';

const VIOLATED = 1;
const NOT_RUN = 2;

class Interrupted extends Error {
  readonly exitStatus: number;

  constructor(signal: 'SIGHUP' | 'SIGINT' | 'SIGTERM') {
    super(`interrupted by ${signal}`);
    this.exitStatus = 128 + constants.signals[signal];
  }
}

async function run(args: readonly string[], signal: AbortSignal): Promise<number> {
  const options = parseOptions(args, Math.floor(Math.random() * 2 ** 32));
  if (options.combined && !hasMounts && canMount(tmpdir())) return await runWithMounts(args, signal);
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-chaos-'));
  const historyFile = options.history ?? join(folder, 'history.jsonl');
  const replay = replayCommand(options);
  console.log(`seed ${options.seed}, ${options.seconds} s, ${options.clients} clients`);
  let isKept = false;
  try {
    if (options.combined) {
      isKept = !(await passesCombined(options, folder, signal));
      return isKept ? VIOLATED : 0;
    }
    const result = await runChaos({ options, folder, historyFile, signal, say: (line) => console.log(line) });
    isKept = violationsOf(result) > 0;
    if (isKept) {
      console.log(`To reproduce: ${replay}`);
      console.log(`The history is in ${historyFile}, and the node data is in ${folder}.`);
    }
    for (const line of describeResult(result)) console.log(line);
    return isKept ? VIOLATED : 0;
  } finally {
    if (!isKept) rmSync(folder, { recursive: true, force: true });
  }
}

async function passesCombined(options: ChaosOptions, folder: string, signal: AbortSignal): Promise<boolean> {
  if (!hasMounts) console.log('skipping full disks: they need Linux and unshare');
  const combined = new Run(
    folder,
    resolve(options.command ?? join(import.meta.dirname, '../../../dist/cli/main.js')),
    signal,
  );
  await runCombined(combined, options);
  signal.throwIfAborted();
  const { counts, pausesMs, failure } = combined;
  console.log([...counts].map(([what, count]) => `${what}: ${count}`).join(', '));
  for (const [kind, ms] of pausesMs) console.log(`longest pause in appends under ${kind}: ${ms} ms`);
  if (failure !== undefined)
    console.log(`To reproduce: ${replayCommand(options)}\nThe logs and data are in ${folder}.`);
  console.log(failure === undefined ? 'all checks passed' : `VIOLATION: ${failure}`);
  return failure === undefined;
}

const controller = new AbortController();
for (const name of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const)
  process.on(name, () => controller.abort(new Interrupted(name)));
try {
  process.exitCode = await run(process.argv.slice(2), controller.signal);
} catch (thrown) {
  if (controller.signal.reason instanceof Interrupted) process.exitCode = controller.signal.reason.exitStatus;
  else {
    const error = toMendlogError(thrown);
    console.error(`chaos: ${error.message}${error.code === 'BAD_CONFIG' ? `; ${USAGE}` : ''}`);
    process.exitCode = NOT_RUN;
  }
}
