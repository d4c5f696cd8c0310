/** Apache Kafka: three brokers that are the controllers too, and a topic that flushes every batch. */

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@mendlog/node/free-ports';
import { coalesce } from '../coalesce.ts';
import { fromNpm, inKit, pinned } from '../kits.ts';
import { HOST, type Site, type System } from '../system.ts';

export const TOPIC = 'bench';
const CLUSTER_ID = 'bWVuZGxvZy1iZW5jaC0wMQ';
const JVM = ['-Xms512m', '-Xmx512m', '-XX:+UseG1GC', '-XX:+AlwaysPreTouch', '-XX:+PerfDisableSharedMem'];

interface Metadata {
  readonly topics: ReadonlyMap<string, { partitions: { leader: number; isr: number[] }[] }>;
}

export interface Kafka {
  Admin: new (
    options: object,
  ) => {
    createTopics(options: object): Promise<unknown>;
    metadata(options: object): Promise<Metadata>;
    close(): Promise<void>;
  };
  Producer: new (options: object) => { send(request: { messages: object[] }): Promise<unknown> };
}

/** Writes the configuration file of a broker and formats its storage. Resolves to the Java arguments that start it. */
export async function formattedBroker(
  file: string,
  properties: readonly string[],
  formatArguments: readonly string[] = [],
): Promise<string[]> {
  const java = ['-cp', inKit('kafka', 'jars/*'), '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'];
  const shared = [
    'process.roles=broker,controller',
    'controller.listener.names=CONTROLLER',
    'log.flush.interval.messages=1',
    'auto.create.topics.enable=false',
  ];
  writeFileSync(file, [...shared, ...properties].join('\n'));
  await promisify(execFile)('java', [
    '-XX:TieredStopAtLevel=1',
    ...java,
    'kafka.tools.StorageTool',
    'format',
    '-t',
    CLUSTER_ID,
    '-c',
    file,
    ...formatArguments,
  ]);
  return [...java, 'kafka.Kafka', file];
}

export const kafka: System = {
  id: 'kafka',
  name: 'Kafka',
  version: pinned('kafka/pom.xml', 'kafka_2.13'),
  kits: ['npm', 'go', 'kafka'],
  partitions: 1,
  warmUpSeconds: 40,
  clients: [
    { name: '@platformatic/kafka', language: 'Node.js', accessPath: 'client' },
    { name: 'franz-go', language: 'Go', accessPath: 'client' },
  ],

  start: (site) => startKafka(site, JVM),

  async connect({ addresses, partitions }, nextValue) {
    const { Producer } = fromNpm<Kafka>('@platformatic/kafka');
    const producer = new Producer({ clientId: 'bench', bootstrapBrokers: addresses, acks: -1, retries: 20 });
    let batches = 0;
    return coalesce((length) => {
      const partition = batches++ % partitions;
      return producer.send({
        messages: Array.from({ length }, () => ({ topic: TOPIC, partition, value: nextValue() })),
      });
    });
  },
};

/** Starts three brokers with these JVM options, creates the topic, and resolves to their addresses. */
export async function startKafka(
  { folder, partitions, processes }: Site,
  jvm: readonly string[],
): Promise<string[]> {
  const addresses = (await freePorts(6)).map((port) => `${HOST}:${port}`);
  const [brokers, controllers] = [addresses.slice(0, 3), addresses.slice(3)];
  for (const [i, broker] of brokers.entries()) {
    const javaArguments = await formattedBroker(join(folder, `${i}.properties`), [
      `node.id=${i}`,
      `listeners=PLAINTEXT://${broker},CONTROLLER://${controllers[i]}`,
      `controller.quorum.voters=${controllers.map((address, n) => `${n}@${address}`).join(',')}`,
      `log.dirs=${join(folder, String(i))}`,
      'min.insync.replicas=2',
    ]);
    processes.start('java', [...jvm, ...javaArguments]);
  }
  const { Admin } = fromNpm<Kafka>('@platformatic/kafka');
  await processes.until(() => {
    const admin = new Admin({ clientId: 'bench', bootstrapBrokers: brokers, retries: 0 });
    return admin.createTopics({ topics: [TOPIC], partitions, replicas: 3 }).finally(() => admin.close());
  });
  return brokers;
}
