/** The files of suites/ by name. Each loads on demand, so that none depends on the libraries of another. */
import type { Suite } from './harness/suite.ts';

export const DEFAULT_SUITE = 'overview';

const SUMMARIES = {
  overview: 'kernel, merkle, quorum and repair in one table (the default)',
  mission: 'each performance target beside its result',
  kernel: 'the Rust kernel beside blake3-wasm',
  merkle: 'the Merkle comparison of two replicas',
  quorum: 'quorum writes and reads on three nodes',
  repair: 'read repair and hint replay',
  detection: 'how fast anti-entropy repairs silent losses, and what that costs',
  recovery: 'the recovery of an empty disk',
  erase: 'erasing records, and wiping them under load',
  membership: 'adding and removing nodes under load',
  api: 'the throughput of the client, REST and tRPC',
  floor: 'single calls, HTTP writes and bulk appends beside a bare program',
  load: 'sustained load: throughput, latency, CPU and backlog',
  store: 'the CPU time and disk space of one store',
  'event-loop': "the share of an application's event loop that an embedded node takes",
  partitions: 'the cost of each job at 10,000 and 100,000 partitions, and then streams (needs Go)',
  readers: 'tails and patterns: catching up, delay and CPU',
  streams: 'many small streams and their projection, beside NATS JetStream (needs Go)',
  takeover: 'how soon a standby consumer takes over',
  viewers: 'the idle CPU time, memory and fan-out of 10,000 viewers (needs Linux)',
  logs: 'log ingest, disk space and queries beside VictoriaLogs (needs Go) or another checkout',
  'logs-cluster': 'log ingest, retention, recovery and a move on three nodes',
  'logs-live': 'log queries during writes',
  'logs-partitions': 'a count over many small partitions',
  'logs-search': 'fetching all lines that match a search',
  'logs-api': 'the routes for Grafana beside the same queries through /api/query',
  'logs-restart': 'the start of a node with a large log',
  console: 'searches in the console, and the memory of nodes (needs Chromium)',
  comparison: 'durable writes beside Kafka, NATS and others (needs Go, Java and Maven)',
  failover:
    'the pause in writes when the leader fails, beside Kafka, NATS and etcd (needs Go, Java and Maven)',
};

export const SUITES: ReadonlyMap<string, string> = new Map(Object.entries(SUMMARIES));

export async function loadSuite(name: string): Promise<Suite> {
  if (!SUITES.has(name))
    throw new Error(`there is no suite "${name}": use one of ${[...SUITES.keys()].join(', ')}`);
  return (await import(`./suites/${name}.ts`)).default;
}

export function suitesHelp(): string {
  return [
    'npm run bench -- [SUITE] [FLAGS]',
    '',
    ...Array.from(SUITES, ([name, summary]) => `  ${name.padEnd(17)}${summary}`),
    '',
    '"npm run bench -- SUITE --help" lists the flags of a suite. Without a suite, the flags of api select api.',
  ].join('\n');
}
