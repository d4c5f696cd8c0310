/** Kafka with a producer for each broker, which it asks for the leader, so that two never wait for the failed one. */
import { fromNpm } from '../../comparison/kits.ts';
import { roundRobin } from '../../comparison/system.ts';
import { type Kafka, startKafka, kafka as system, TOPIC } from '../../comparison/systems/kafka.ts';
import { type Contender, WRITE_TIMEOUT_MS } from '../contender.ts';

/** The optimizing compiler would take the cores for the whole life of these brokers. */
const JVM = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:+PerfDisableSharedMem'];
const PRODUCER = {
  acks: -1,
  retries: 0,
  metadataMaxAge: 100,
  connectTimeout: WRITE_TIMEOUT_MS,
  requestTimeout: WRITE_TIMEOUT_MS,
};

export const kafka: Contender = {
  system: { ...system, kits: ['npm', 'kafka'] },
  client: `@platformatic/kafka, a producer for each broker in turn, ${JSON.stringify(PRODUCER)}`,
  start: (site) => startKafka(site, JVM),

  async leader(brokers) {
    const { Admin } = fromNpm<Kafka>('@platformatic/kafka');
    const admin = new Admin({ clientId: 'bench', bootstrapBrokers: brokers, retries: 0 });
    const { topics } = await admin.metadata({ topics: [TOPIC] }).finally(() => admin.close());
    const partition = topics.get(TOPIC)?.partitions[0];
    if (partition?.isr.length !== brokers.length) throw new Error(`${TOPIC} lacks replicas`);
    return partition.leader;
  },

  async connect(brokers, nextValue) {
    const { Producer } = fromNpm<Kafka>('@platformatic/kafka');
    const producers = brokers.map(
      (broker) => new Producer({ clientId: 'bench', bootstrapBrokers: [broker], ...PRODUCER }),
    );
    return (n) =>
      roundRobin(producers, n).send({ messages: [{ topic: TOPIC, partition: 0, value: nextValue() }] });
  },
};
