/** Options of the cluster benchmark, validated before a long run starts. */
import { parseArgs } from 'node:util';
import { MendlogError } from '@mendlog/core';
import { MODES, REPAIR_MODE } from './modes.js';
import type { Turn } from './turns.js';

export interface ClusterBenchOptions {
  readonly seconds: number;
  readonly warmUpSeconds: number;
  /** Measured one after another, each with a cluster of its own. */
  readonly outstanding: readonly number[];
  readonly partitions: number;
  /** Clients that the calls are spread over, in each process. */
  readonly clients: number;
  /** Processes that share the outstanding calls. If 1, this process makes them. */
  readonly processes: number;
  /** The rate of an open loop to run after the closed one, if any. */
  readonly rate: Rate | undefined;
  /** This run's time slot, if it is interleaved with other runs. */
  readonly turn: Turn | undefined;
  /** A name of `MODES`, or `REPAIR_MODE`. */
  readonly mode: string;
  /** Kept at the end. Undefined: a temporary folder that is removed. */
  readonly folder: string | undefined;
  /** File for the result. */
  readonly json: string | undefined;
  readonly isProfiled: boolean;
}

/** Calls per second, or a multiple of the closed loop's throughput. */
export type Rate = { readonly callsPerSecond: number } | { readonly timesPeak: number };

const KNOWN_MODES = [...MODES.keys(), REPAIR_MODE];

export const USAGE =
  'node bench/dist/cluster.js [--seconds 60] [--warm-up 10] [--outstanding 1,64,1024] [--partitions 256] [--clients 1] ' +
  `[--processes 1] [--rate 2x|20000] [--turn 1/2] [--mode ${KNOWN_MODES.join('|')}] [--folder DIR] [--json FILE] [--profile]`;

const SECONDS_MAX = 86_400;
const OUTSTANDING_MAX = 100_000;
const PARTITIONS_MAX = 100_000;
const LEVELS_MAX = 20;
const CLIENTS_MAX = 1000;
const PROCESSES_MAX = 64;
const RATE_MAX = 10_000_000;
const TIMES_PEAK_MAX = 100;
const TURNS_MAX = 9;

/** Throws BAD_CONFIG with a one-line message. */
export function parseOptions(args: readonly string[]): ClusterBenchOptions {
  const given = parsed(args);
  const outstanding = given.outstanding
    .split(',')
    .map((text) => integer('--outstanding', text, OUTSTANDING_MAX));
  if (outstanding.length > LEVELS_MAX)
    throw new MendlogError('BAD_CONFIG', `--outstanding has over ${LEVELS_MAX} numbers: name fewer`);
  const twice = outstanding.find((level, i) => outstanding.indexOf(level) < i);
  if (twice !== undefined)
    throw new MendlogError('BAD_CONFIG', `--outstanding has ${twice} twice: measure it in another run`);
  if (!KNOWN_MODES.includes(given.mode)) {
    const known = KNOWN_MODES.join(', ');
    throw new MendlogError('BAD_CONFIG', `--mode is "${given.mode}": expected one of ${known}`);
  }
  if (given.mode === REPAIR_MODE && (given.rate !== undefined || given.profile))
    throw new MendlogError(
      'BAD_CONFIG',
      '--mode repair has one call outstanding: it takes no --rate and no --profile',
    );
  if (given.turn !== undefined && (given.mode === REPAIR_MODE || given.rate !== undefined))
    throw new MendlogError('BAD_CONFIG', `--turn takes no --mode ${REPAIR_MODE} and no --rate`);
  const processes = integer('--processes', given.processes, PROCESSES_MAX);
  if (processes > 1 && (given.mode === REPAIR_MODE || given.rate !== undefined))
    throw new MendlogError('BAD_CONFIG', `--processes takes no --mode ${REPAIR_MODE} and no --rate`);
  if (outstanding.some((level) => level < processes))
    throw new MendlogError(
      'BAD_CONFIG',
      `--processes ${processes} needs --outstanding of at least ${processes}`,
    );
  return {
    seconds: number('--seconds', given.seconds, { min: 0.1, max: SECONDS_MAX }),
    warmUpSeconds: number('--warm-up', given['warm-up'], { min: 0, max: SECONDS_MAX }),
    outstanding,
    partitions: integer('--partitions', given.partitions, PARTITIONS_MAX),
    clients: integer('--clients', given.clients, CLIENTS_MAX),
    processes,
    rate: given.rate === undefined ? undefined : parseRate(given.rate),
    turn: given.turn === undefined ? undefined : parseTurn(given.turn),
    mode: given.mode,
    folder: given.folder,
    json: given.json,
    isProfiled: given.profile,
  };
}

function parsed(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        seconds: { type: 'string', default: '60' },
        'warm-up': { type: 'string', default: '10' },
        outstanding: { type: 'string', default: '1,64,1024' },
        partitions: { type: 'string', default: '256' },
        clients: { type: 'string', default: '1' },
        processes: { type: 'string', default: '1' },
        rate: { type: 'string' },
        turn: { type: 'string' },
        mode: { type: 'string', default: 'append' },
        folder: { type: 'string' },
        json: { type: 'string' },
        profile: { type: 'boolean', default: false },
      },
    }).values;
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new MendlogError('BAD_CONFIG', why.replaceAll('\n', ' '), { cause });
  }
}

function parseRate(text: string): Rate {
  if (text.endsWith('x'))
    return { timesPeak: number('--rate', text.slice(0, -1), { min: 0.1, max: TIMES_PEAK_MAX }) };
  return { callsPerSecond: number('--rate', text, { min: 1, max: RATE_MAX }) };
}

function parseTurn(text: string): Turn {
  const [, turn, of] = (/^([1-9])\/([1-9])$/.exec(text) ?? []).map(Number);
  if (turn === undefined || of === undefined || turn > of)
    throw new MendlogError(
      'BAD_CONFIG',
      `--turn is "${text}": expected SLOT/COUNT, 1/2 to ${TURNS_MAX}/${TURNS_MAX}`,
    );
  return { number: turn - 1, of };
}

function number(option: string, text: string, { min, max }: { min: number; max: number }): number {
  const value = Number(text);
  if (text.trim() === '' || !(value >= min && value <= max))
    throw new MendlogError('BAD_CONFIG', `${option} is "${text}": expected a number from ${min} to ${max}`);
  return value;
}

function integer(option: string, text: string, max: number): number {
  const value = Number(text);
  if (text.trim() === '' || !(Number.isInteger(value) && value >= 1 && value <= max))
    throw new MendlogError('BAD_CONFIG', `${option} has "${text}": expected integers from 1 to ${max}`);
  return value;
}
