/** The options of the command, checked before anything is started. */
import { parseArgs } from 'node:util';
import { MendlogError, messageOf } from '@mendlog/core';
import { FAULT_KINDS, type FaultKind } from './fault.ts';

export interface ChaosOptions {
  readonly seconds: number;
  readonly seed: number;
  readonly clients: number;
  /** Number of additional clients that create, configure, trim and drop their own partitions. */
  readonly keepers: number;
  /** Path of the history file. Defaults to the run's temporary directory, which is kept on a violation. */
  readonly history: string | undefined;
  readonly schedule: Schedule;
  /** The kinds of fault to inject. */
  readonly faults: readonly FaultKind[];
  /** Whether a simulated operator adds and removes nodes during the run. */
  readonly members: boolean;
  /** Runs all features at once, with faults and checks of its own (combined/). */
  readonly combined: boolean;
  /** For a combined run, the path of the `mendlog` program to test instead of this build's. */
  readonly command: string | undefined;
}

const SCHEDULES = ['random', 'one-of-each', 'rolling'] as const;
type Schedule = (typeof SCHEDULES)[number];

export const USAGE =
  'npm run chaos -- [--seconds 60] [--seed N] [--history FILE] [--clients 8] [--keepers 2] [--schedule random|one-of-each|rolling] [--faults kill,clock] [--members] [--combined [--command FILE]]';

const SECONDS = { min: 5, max: 86_400 };
const SEED = { min: 0, max: 2 ** 32 - 1 };
const CLIENTS = { min: 1, max: 64 };
const KEEPERS = { min: 0, max: 16 };
const KEEPERS_DEFAULT = 2;

/** Throws BAD_CONFIG for invalid options. `randomSeed` is used if `--seed` is absent. */
export function parseOptions(args: readonly string[], randomSeed: number): ChaosOptions {
  const given = parsed(args);
  const schedule = SCHEDULES.find((one) => one === given.schedule);
  if (schedule === undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `--schedule is "${given.schedule}": expected one of ${SCHEDULES.join(', ')}`,
    );
  return {
    seconds: integer('--seconds', given.seconds, SECONDS),
    seed: given.seed === undefined ? randomSeed : integer('--seed', given.seed, SEED),
    clients: integer('--clients', given.clients, CLIENTS),
    keepers: integer('--keepers', given.keepers, KEEPERS),
    history: given.history,
    schedule,
    faults: given.faults === undefined ? FAULT_KINDS : kindsOf(given.faults),
    members: given.members,
    combined: given.combined,
    command: given.command,
  };
}

/** The command that reproduces the same fault schedule. */
export function replayCommand(options: ChaosOptions): string {
  const { seconds, seed, clients, keepers, schedule, faults, members } = options;
  const combined = `${options.combined ? ' --combined' : ''}${options.command ? ` --command ${options.command}` : ''}`;
  const planned = schedule === 'random' ? '' : ` --schedule ${schedule}`;
  const chosen = faults === FAULT_KINDS ? '' : ` --faults ${faults.join(',')}`;
  const kept = keepers === KEEPERS_DEFAULT ? '' : ` --keepers ${keepers}`;
  return `npm run chaos -- --seconds ${seconds} --seed ${seed} --clients ${clients}${kept}${planned}${chosen}${members ? ' --members' : ''}${combined}`;
}

/** Returns the kinds in the order of FAULT_KINDS, regardless of input order. */
function kindsOf(text: string): FaultKind[] {
  const names = text.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !FAULT_KINDS.some((kind) => kind === name));
  if (unknown !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `--faults has "${unknown}": expected some of ${FAULT_KINDS.join(', ')}`,
    );
  return FAULT_KINDS.filter((kind) => names.includes(kind));
}

function parsed(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        seconds: { type: 'string', default: '60' },
        seed: { type: 'string' },
        clients: { type: 'string', default: '8' },
        keepers: { type: 'string', default: String(KEEPERS_DEFAULT) },
        history: { type: 'string' },
        schedule: { type: 'string', default: 'random' },
        faults: { type: 'string' },
        combined: { type: 'boolean', default: false },
        command: { type: 'string' },
        members: { type: 'boolean', default: false },
      },
    }).values;
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', messageOf(cause).replaceAll('\n', ' '), { cause });
  }
}

function integer(option: string, text: string, { min, max }: { min: number; max: number }): number {
  const value = Number(text);
  if (text.trim() !== '' && Number.isInteger(value) && value >= min && value <= max) return value;
  throw new MendlogError('BAD_CONFIG', `${option} is "${text}": expected an integer from ${min} to ${max}`);
}
