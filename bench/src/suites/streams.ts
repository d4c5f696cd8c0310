/**
 * The CPU time of the workload of examples/job-service: appends with idempotency keys to a stream for each job, and then a
 * projection that updates a key for each job with every event.
 */
import { isDeepStrictEqual } from 'node:util';
import { forEachConcurrently } from '@mendlog/core';
import { importMendlog } from '../cluster/checkout.ts';
import { fromNpm, install } from '../comparison/kits.ts';
import { Processes } from '../comparison/processes.ts';
import { roundRobin, type Site } from '../comparison/system.ts';
import { addBucket, addStream, connectTo, nats, startNats } from '../comparison/systems/nats.ts';
import { COUNT, flag, listOf, oneOf } from '../harness/flags.ts';
import { requireLinux } from '../harness/requirements.ts';
import type { Run } from '../harness/run.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';

interface JobEvent {
  readonly text: string;
}

interface Progress {
  readonly events: number;
  readonly latest: string;
  readonly lastId: number;
}

interface Service extends AsyncDisposable {
  report(job: number, event: JobEvent, idempotencyKey: string): Promise<unknown>;
  /** Resolves when the projection has handled all events. */
  project(): Promise<void>;
  progressOf(job: number): Promise<Progress | undefined>;
}

interface NatsClient {
  publish(subject: string, value: string, options: { msgID: string }): Promise<unknown>;
  consumers: { get(stream: string, name: string): Promise<{ consume(): Promise<AsyncIterable<Message>> }> };
}

interface Message {
  readonly subject: string;
  readonly seq: number;
  readonly info: { readonly pending: number };
  json(): JobEvent;
  ack(): void;
}

interface NatsModules {
  jetstream(connection: object, options: object): NatsClient;
  jetstreamManager(
    connection: object,
  ): Promise<{ consumers: { add(stream: string, config: object): Promise<unknown> } }>;
  Kvm: new (client: NatsClient) => { open(name: string, options: object): Promise<Bucket> };
}

interface Bucket {
  get(key: string): Promise<{ revision: number; json(): Progress } | null>;
  put(key: string, value: string, options: { previousSeq: number }): Promise<unknown>;
}

const EVENTS = ['queued', 'running', 'done'];
const WRITERS = 32;
/** The jobs that the projection handles at once, which is Mendlog's default. */
const PROJECTORS = 16;
const TIMEOUT_MS = 60_000;
const DAY_NANOSECONDS = 24 * 3600 * 1e9;
const NO_PROGRESS: Progress = { events: 0, latest: '', lastId: 0 };

const SYSTEMS = {
  mendlog: { name: 'Mendlog', start: (site: Site) => startMendlog(site, '@serial') },
  'mendlog-ordinary': { name: 'Mendlog, streams not serial', start: (site: Site) => startMendlog(site, '') },
  nats: { name: 'NATS, default', start: (site: Site) => startJetStream(site, {}) },
  'nats-always': { name: 'NATS, sync_interval: always', start: (site: Site) => startJetStream(site) },
};
const IDS = Object.keys(SYSTEMS) as (keyof typeof SYSTEMS)[];

export const FLAGS = {
  only: flag(listOf(oneOf(IDS)), 'the systems', { default: IDS.join(), smoke: 'mendlog' }),
  streams: flag(COUNT, 'streams of three events each', { default: 3000, smoke: 10 }),
};

export default defineSuite(FLAGS, compareStreams);

/** Prints the CPU time of the servers and the client of each system. Throws if a projection is wrong. */
export async function compareStreams(run: Run, { only, streams }: OptionsOf<typeof FLAGS>): Promise<void> {
  requireLinux();
  if (only.some((id) => id.startsWith('nats'))) for (const kit of nats.kits) install(kit);
  const results = new Map<string, Awaited<ReturnType<typeof measure>>>();
  for (const id of only) results.set(id, await measure(run, SYSTEMS[id], streams));
  printTable(
    `CPU seconds for ${streams} streams, ${EVENTS.length * streams} appends and one projection, beside NATS ${nats.version}:`,
    Array.from(results.values(), ({ name, ...seconds }) => {
      const ours = results.get('mendlog')?.total;
      const figures = { ...seconds, 'Mendlog ÷ this': ours && ours / seconds.total };
      return { labels: { system: name }, samples: streams, figures };
    }),
  );
}

async function measure(run: Run, { name, start }: (typeof SYSTEMS)[keyof typeof SYSTEMS], streams: number) {
  run.progress(`${name} ...`);
  await using processes = run.own(new Processes(name, run.stopping));
  await using service = await start({ run, folder: run.folder(), partitions: streams, processes });
  const jobs = Array.from({ length: streams }, (_, job) => job);
  const [serversBefore, clientBefore] = [processes.cpuSeconds(), process.cpuUsage()];
  const used = () => {
    const { user, system } = process.cpuUsage(clientBefore);
    const [servers, client] = [processes.cpuSeconds() - serversBefore, (user + system) / 1e6];
    return { servers, client, total: servers + client };
  };
  await forEachConcurrently(jobs, WRITERS, async (job) => {
    for (const text of EVENTS) await service.report(job, { text }, `${job}.${text}`);
  });
  const appends = used().total;
  await service.project();
  const all = used();
  await forEachConcurrently(jobs, WRITERS, async (job) => {
    const { events, latest } = (await service.progressOf(job)) ?? NO_PROGRESS;
    if (!isDeepStrictEqual([events, latest], [EVENTS.length, EVENTS.at(-1)]))
      throw new Error(`${name} has projected job ${job} as ${events} events, the latest "${latest}"`);
  });
  return { name, appends, projection: all.total - appends, ...all };
}

/** An event can come again. */
function withEvent(before = NO_PROGRESS, id: number, { text }: JobEvent): Progress {
  return id <= before.lastId ? before : { events: before.events + 1, latest: text, lastId: id };
}

async function startMendlog({ run, processes }: Site, suffix: string): Promise<Service> {
  const nodes = await run.startNodes();
  processes.adopt(Object.values(nodes.pids), () => nodes[Symbol.asyncDispose]());
  const client = (await importMendlog()).createClient({ nodes: nodes.urls, timeoutMs: TIMEOUT_MS });
  const progress = client.partition<Progress>('progress@serial');
  const caughtUp = new AbortController();
  return {
    report: (job, event, idempotencyKey) =>
      client.partition(`job.${job}${suffix}`).append(event, { idempotencyKey }),
    project: () =>
      client.consumeEach<JobEvent>(
        'job.*',
        'progress',
        ({ id, value, deleted }, { partition }) =>
          deleted || progress.modify(partition, (before) => withEvent(before, id, value)),
        { signal: caughtUp.signal, onCaughtUp: () => caughtUp.abort() },
      ),
    progressOf: async (job) => (await progress.get(`job.${job}${suffix}`))?.value,
    [Symbol.asyncDispose]: () => client.close(),
  };
}

/**
 * One stream has a subject for each job, and recognizes a repeat by its message ID. A durable consumer updates a key-value
 * bucket by revision. The client connects to the stream's leader.
 */
async function startJetStream(site: Site, settings?: object): Promise<Service> {
  const { processes } = site;
  const { jetstream, jetstreamManager } = fromNpm<NatsModules>('@nats-io/jetstream');
  const addresses = await startNats(site, settings);
  const admin = await processes.until(() => connectTo(roundRobin(addresses, 0)));
  const config = { subjects: ['job.*'], duplicate_window: DAY_NANOSECONDS };
  const leader = await processes.until(() => addStream(admin, 'jobs', config));
  await processes.until(() => addBucket(admin, 'progress'));
  const { consumers } = await jetstreamManager(admin);
  await processes.until(() => consumers.add('jobs', { durable_name: 'progress', ack_policy: 'explicit' }));
  await admin.close();

  const connection = await connectTo(roundRobin(addresses, leader));
  const client = jetstream(connection, { timeout: TIMEOUT_MS });
  // A direct get may be served by a follower that lacks the last update.
  const bucket = await new (fromNpm<NatsModules>('@nats-io/kv').Kvm)(client).open('progress', {
    allow_direct: false,
  });
  const handle = async (message: Message): Promise<void> => {
    const entry = await bucket.get(message.subject);
    const after = withEvent(entry?.json(), message.seq, message.json());
    await bucket.put(message.subject, JSON.stringify(after), { previousSeq: entry?.revision ?? 0 });
    message.ack();
  };
  return {
    report: (job, event, msgID) => client.publish(`job.${job}`, JSON.stringify(event), { msgID }),
    async project() {
      // The events of a job share a lane, which keeps their order.
      const lanes = Array.from({ length: PROJECTORS }, () => Promise.resolve());
      for await (const message of await (await client.consumers.get('jobs', 'progress')).consume()) {
        const lane = Number(message.subject.split('.')[1]) % PROJECTORS;
        lanes[lane] = roundRobin(lanes, lane).then(() => handle(message));
        if (message.info.pending === 0) break;
      }
      await Promise.all(lanes);
    },
    progressOf: async (job) => (await bucket.get(`job.${job}`))?.json(),
    [Symbol.asyncDispose]: () => connection.close(),
  };
}
