/** The suites by name. Each loads on demand, so that none depends on the libraries of another. */
import type { Suite } from './harness/suite.ts';

interface Entry {
  readonly summary: string;
  load(): Promise<{ readonly default: Suite }>;
}

export const DEFAULT_SUITE = 'overview';

const ENTRIES: Readonly<Record<string, Entry>> = {
  overview: {
    summary: 'kernel, merkle, quorum and repair in one table (the default)',
    load: () => import('./suites/overview.ts'),
  },
  mission: {
    summary: 'each performance target beside its result',
    load: () => import('./suites/mission.ts'),
  },
  kernel: { summary: 'the Rust kernel beside blake3-wasm', load: () => import('./suites/kernel.ts') },
  merkle: { summary: 'the Merkle comparison of two replicas', load: () => import('./suites/merkle.ts') },
  quorum: { summary: 'quorum writes and reads on three nodes', load: () => import('./suites/quorum.ts') },
  repair: { summary: 'read repair and hint replay', load: () => import('./suites/repair.ts') },
  detection: {
    summary: 'how fast anti-entropy repairs silent losses, and what that costs',
    load: () => import('./suites/detection.ts'),
  },
  recovery: { summary: 'the recovery of an empty disk', load: () => import('./suites/recovery.ts') },
  erase: { summary: 'erasing records, and wiping them under load', load: () => import('./suites/erase.ts') },
  membership: {
    summary: 'adding and removing nodes under load',
    load: () => import('./suites/membership.ts'),
  },
  api: { summary: 'the throughput of the client, REST and tRPC', load: () => import('./suites/api.ts') },
  floor: {
    summary: 'single calls, HTTP writes and bulk appends beside a bare program',
    load: () => import('./suites/floor.ts'),
  },
  load: {
    summary: 'sustained load: throughput, latency, CPU and backlog',
    load: () => import('./suites/load.ts'),
  },
  store: { summary: 'the CPU time and disk space of one store', load: () => import('./suites/store.ts') },
  'event-loop': {
    summary: "the share of an application's event loop that an embedded node takes",
    load: () => import('./suites/event-loop.ts'),
  },
  readers: {
    summary: 'tails and patterns: catching up, delay and CPU',
    load: () => import('./suites/readers.ts'),
  },
  takeover: {
    summary: 'how soon a standby consumer takes over',
    load: () => import('./suites/takeover.ts'),
  },
  viewers: {
    summary: 'the idle CPU time, memory and fan-out of 10,000 viewers (needs Linux)',
    load: () => import('./suites/viewers.ts'),
  },
  logs: {
    summary: 'log ingest, disk space and queries beside VictoriaLogs (needs Go) or another checkout',
    load: () => import('./suites/logs.ts'),
  },
  'logs-cluster': {
    summary: 'log ingest, retention, recovery and a move on three nodes',
    load: () => import('./suites/logs-cluster.ts'),
  },
  'logs-live': { summary: 'log queries during writes', load: () => import('./suites/logs-live.ts') },
  'logs-partitions': {
    summary: 'a count over many small partitions',
    load: () => import('./suites/logs-partitions.ts'),
  },
  'logs-search': {
    summary: 'fetching all lines that match a search',
    load: () => import('./suites/logs-search.ts'),
  },
  'logs-api': {
    summary: 'the routes for Grafana beside the same queries through /api/query',
    load: () => import('./suites/logs-api.ts'),
  },
  'logs-restart': {
    summary: 'the start of a node with a large log',
    load: () => import('./suites/logs-restart.ts'),
  },
  console: {
    summary: 'searches in the console, and the memory of nodes (needs Chromium)',
    load: () => import('./suites/console.ts'),
  },
  comparison: {
    summary: 'durable writes beside Kafka, NATS and others (needs Go, Java and Maven)',
    load: () => import('./suites/comparison.ts'),
  },
  failover: {
    summary:
      'the pause in writes when the leader fails, beside Kafka, NATS and etcd (needs Go, Java and Maven)',
    load: () => import('./suites/failover.ts'),
  },
};

export const SUITES: ReadonlyMap<string, Entry> = new Map(Object.entries(ENTRIES));

export function suitesHelp(): string {
  return [
    'npm run bench -- [SUITE] [FLAGS]',
    '',
    ...Array.from(SUITES, ([name, { summary }]) => `  ${name.padEnd(17)}${summary}`),
    '',
    '"npm run bench -- SUITE --help" lists the flags of a suite. Without a suite, the flags of api select api.',
  ].join('\n');
}
