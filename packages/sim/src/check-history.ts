#!/usr/bin/env node
/**
 * Checks a history file: `node packages/sim/src/check-history.ts FILE`.
 *
 * Exits with 0 if every check passes, 1 on a violation, and 2 if the file could not be checked.
 */
import { createReadStream } from 'node:fs';
import { checkHistory } from './checkers/check-history.ts';
import { describeReport } from './checkers/describe-report.ts';
import { checkVersionChains } from './checkers/version-chain.ts';
import { describeOutcomes } from './history/describe-outcomes.ts';
import type { History } from './history/history.ts';
import { readHistory } from './history/read-history.ts';

const VIOLATED = 1;
const NOT_CHECKED = 2;

async function run(args: readonly string[]): Promise<number> {
  const [file, ...others] = args;
  if (file === undefined || others.length > 0) return refuse('usage: check-history FILE');
  let history: History;
  try {
    history = await readHistory(createReadStream(file));
  } catch (error) {
    return refuse(`${file}: ${error instanceof Error ? error.message : error}`);
  }
  const reports = [...checkHistory(history), checkVersionChains(history)];
  console.log(summaryOf(history));
  for (const line of reports.flatMap(describeReport)) console.log(line);
  return reports.every(({ violationCount }) => violationCount === 0) ? 0 : VIOLATED;
}

function refuse(message: string): number {
  console.error(`check-history: ${message}`);
  return NOT_CHECKED;
}

function summaryOf({ operations, finals }: History): string {
  const clients = new Set(operations.map(({ client }) => client)).size;
  return `${operations.length} operations of ${clients} clients (${describeOutcomes(operations)}), ${finals.size} final reads`;
}

process.exitCode = await run(process.argv.slice(2));
