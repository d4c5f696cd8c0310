/** The suites by name. Each loads on demand, so that none depends on the libraries of another. */
import type { Suite } from './harness/suite.js';

interface Entry {
  readonly summary: string;
  load(): Promise<{ readonly default: Suite }>;
}

export const DEFAULT_SUITE = 'overview';

const ENTRIES: Readonly<Record<string, Entry>> = {
  overview: {
    summary: 'kernel, merkle, quorum and repair in one table (the default)',
    load: () => import('./suites/overview.js'),
  },
  mission: {
    summary: 'each performance target beside its result',
    load: () => import('./suites/mission.js'),
  },
  kernel: { summary: 'the Rust kernel beside blake3-wasm', load: () => import('./suites/kernel.js') },
  merkle: { summary: 'the Merkle comparison of two replicas', load: () => import('./suites/merkle.js') },
  quorum: { summary: 'quorum writes and reads on three nodes', load: () => import('./suites/quorum.js') },
  repair: { summary: 'read repair and hint replay', load: () => import('./suites/repair.js') },
  detection: {
    summary: 'how fast anti-entropy repairs silent losses, and what that costs',
    load: () => import('./suites/detection.js'),
  },
  recovery: { summary: 'the recovery of an empty disk', load: () => import('./suites/recovery.js') },
  erase: { summary: 'erasing records, and wiping them under load', load: () => import('./suites/erase.js') },
  membership: {
    summary: 'adding and removing nodes under load',
    load: () => import('./suites/membership.js'),
  },
  api: { summary: 'the throughput of the client, REST and tRPC', load: () => import('./suites/api.js') },
  floor: {
    summary: 'single calls, HTTP writes and bulk appends beside a bare program',
    load: () => import('./suites/floor.js'),
  },
  load: {
    summary: 'sustained load: throughput, latency, CPU and backlog',
    load: () => import('./suites/load.js'),
  },
  store: { summary: 'the CPU time and disk space of one store', load: () => import('./suites/store.js') },
  'event-loop': {
    summary: "the share of an application's event loop that an embedded node takes",
    load: () => import('./suites/event-loop.js'),
  },
  takeover: {
    summary: 'how soon a standby consumer takes over',
    load: () => import('./suites/takeover.js'),
  },
  logs: {
    summary: 'log ingest, disk space and queries beside VictoriaLogs (needs Go) or another checkout',
    load: () => import('./suites/logs.js'),
  },
  'logs-cluster': {
    summary: 'log ingest, retention, recovery and a move on three nodes',
    load: () => import('./suites/logs-cluster.js'),
  },
  'logs-live': { summary: 'log queries during writes', load: () => import('./suites/logs-live.js') },
  'logs-partitions': {
    summary: 'a count over many small partitions',
    load: () => import('./suites/logs-partitions.js'),
  },
  'logs-search': {
    summary: 'fetching all lines that match a search',
    load: () => import('./suites/logs-search.js'),
  },
  'logs-api': {
    summary: 'the routes for Grafana beside the same queries through /api/query',
    load: () => import('./suites/logs-api.js'),
  },
  'logs-restart': {
    summary: 'the start of a node with a large log',
    load: () => import('./suites/logs-restart.js'),
  },
  console: {
    summary: 'searches in the console, and the memory of nodes (needs Chromium)',
    load: () => import('./suites/console.js'),
  },
  comparison: {
    summary: 'durable writes beside Kafka, NATS and others (needs Go, Java and Maven)',
    load: () => import('./suites/comparison.js'),
  },
  failover: {
    summary:
      'the pause in writes when the leader fails, beside Kafka, NATS and etcd (needs Go, Java and Maven)',
    load: () => import('./suites/failover.js'),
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
