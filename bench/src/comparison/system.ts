/** The interface of a measured system. To add one, add a file to systems/. */
import type { Run } from '../harness/run.ts';
import type { Kit } from './kits.ts';
import type { Processes } from './processes.ts';

export const HOST = '127.0.0.1';

/** Where and what a client writes. */
export interface Target {
  readonly addresses: readonly string[];
  readonly partitions: number;
  readonly valueBytes: number;
}

/** Resolves when record number `n` is acknowledged. */
export type Write = (n: number) => Promise<unknown>;

/** The access path. Only clients with the same one are compared. */
export type AccessPath = 'client' | 'http';

export interface Client {
  readonly name: string;
  readonly accessPath: AccessPath;
  /** Node.js: the system's `connect`. Go: the driver in bench/comparison/go/load that has the system's id. */
  readonly language: 'Node.js' | 'Go';
}

export interface Site {
  readonly run: Run;
  /** An empty directory for this system. */
  readonly folder: string;
  readonly partitions: number;
  readonly processes: Processes;
}

export interface System {
  readonly id: string;
  readonly name: string;
  readonly version: string;
  readonly kits: readonly Kit[];
  /** Partitions or streams that writes are spread over. */
  readonly partitions: number;
  /** Warm-up time per client. */
  readonly warmUpSeconds: number;
  readonly clients: readonly Client[];
  /** Resolves to the addresses for its clients when all replicas take writes. */
  start(site: Site): Promise<readonly string[]>;
  /** Runs in a process of its own, whose end closes the connections. */
  connect?(target: Target, nextValue: () => Buffer): Promise<Write>;
  /** What differs when the writes are conditional updates, if the system is measured with them. */
  readonly conditional?: Pick<System, 'id' | 'connect'> & Partial<Pick<System, 'name' | 'clients' | 'start'>>;
}

export function partitionNames(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `p${i}`);
}

export function roundRobin<Item>(items: readonly Item[], n: number): Item {
  const item = items[n % items.length];
  if (item === undefined) throw new TypeError('there is nothing to choose from');
  return item;
}
