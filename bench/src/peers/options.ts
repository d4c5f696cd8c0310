/** The options of the comparison, checked before anything is installed or started. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Load } from './results.js';
import type { System } from './system.js';
import { PEERS } from './systems/all.js';
import { mendlog } from './systems/mendlog.js';

const PEER_IDS = PEERS.map(({ id }) => id).join(',');

export const USAGE =
  `node bench/dist/peers.js [--only ${PEER_IDS}] [--outstanding 1,64,1024] [--rate 500] ` +
  '[--rounds 3] [--seconds 2] [--warm-up SECONDS] [--partitions N] [--json FILE] [--install]';

export interface Options {
  readonly task: 'help' | 'install' | 'measure';
  /** With the clients, partitions and warm-up of this run. */
  readonly systems: readonly System[];
  readonly loads: readonly Load[];
  readonly rounds: number;
  readonly seconds: number;
  readonly json: string;
}

export function parseOptions(args: string[]): Options {
  const { values } = parseArgs({
    args,
    options: {
      only: { type: 'string', default: PEER_IDS },
      outstanding: { type: 'string' },
      rate: { type: 'string' },
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string', default: '2' },
      'warm-up': { type: 'string' },
      partitions: { type: 'string' },
      json: { type: 'string', default: join(tmpdir(), 'mendlog-peers.json') },
      install: { type: 'boolean' },
      help: { type: 'boolean' },
    },
  });
  const peers = listed(values.only).map(peerOf);
  const doors = new Set(peers.flatMap(({ clients }) => clients.map(({ door }) => door)));
  const namesLoad = values.outstanding !== undefined || values.rate !== undefined;
  const loadOptions = namesLoad ? values : { outstanding: '1,64,1024', rate: '500' };
  return {
    task: values.help ? 'help' : values.install ? 'install' : 'measure',
    systems: [mendlog, ...peers].map((system) => ({
      ...system,
      clients: system.clients.filter(({ door }) => doors.has(door)),
      partitions: count('partitions', values.partitions ?? system.partitions),
      warmUpSeconds: count('warm-up', values['warm-up'] ?? system.warmUpSeconds),
    })),
    loads: (['outstanding', 'rate'] as const).flatMap((kind) =>
      listed(loadOptions[kind]).map((text) => ({ kind, calls: count(kind, text) })),
    ),
    rounds: count('rounds', values.rounds),
    seconds: count('seconds', values.seconds),
    json: values.json,
  };
}

function listed(text: string | undefined): string[] {
  return [...new Set(text?.split(','))];
}

function peerOf(name: string): System {
  const peer = PEERS.find(({ id }) => id === name);
  if (peer === undefined) throw new Error(`--only has "${name}": expected some of ${PEER_IDS}`);
  return peer;
}

function count(option: string, given: string | number): number {
  if (!/^[1-9]\d{0,5}$/.test(String(given)))
    throw new Error(`--${option} has "${given}": expected an integer from 1 to 999999`);
  return Number(given);
}
