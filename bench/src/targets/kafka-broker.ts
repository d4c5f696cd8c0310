/** One Kafka broker on loopback. Its second listener needs TLS and SASL. It needs Java, Maven and OpenSSL. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '@mendlog/node/free-ports';
import { Admin } from '@platformatic/kafka';
import { install } from '../comparison/kits.ts';
import { formattedBroker } from '../comparison/systems/kafka.ts';
import { ServerProcess } from './server-process.ts';

export const KAFKA_LOGIN = { mechanism: 'PLAIN', username: 'tester', password: 'test-password' } as const;

export const SCRAM_MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

export interface KafkaBroker extends AsyncDisposable {
  /** Includes Kafka's Java clients. */
  readonly classPath: string;
  readonly server: ServerProcess;
  readonly address: string;
  readonly secureAddress: string;
  readonly certificateFile: string;
  createTopic(topic: string, configs?: Readonly<Record<string, string>>): Promise<void>;
}

export async function startKafka(folder: string): Promise<KafkaBroker> {
  install('kafka');
  const [port, securePort, controllerPort] = await freePorts(3);
  const [address, secureAddress, controller] = [
    `127.0.0.1:${port}`,
    `localhost:${securePort}`,
    `127.0.0.1:${controllerPort}`,
  ];
  const [certificateFile, keyFile] = [join(folder, 'kafka-cert.pem'), join(folder, 'kafka-key.pem')];
  const request =
    'req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=DNS:localhost';
  execFileSync('openssl', [...request.split(' '), '-keyout', keyFile, '-out', certificateFile], {
    stdio: 'pipe',
  });
  writeFileSync(keyFile, readFileSync(certificateFile), { flag: 'a' });
  const { username, password } = KAFKA_LOGIN;
  const properties = [
    'node.id=0',
    `listeners=PLAINTEXT://${address},SASL_SSL://${secureAddress},CONTROLLER://${controller}`,
    `controller.quorum.voters=0@${controller}`,
    `log.dirs=${join(folder, 'kafka')}`,
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT',
    'offsets.topic.replication.factor=1',
    'group.initial.rebalance.delay.ms=0',
    // After a kill, it has to wait until its previous registration has expired.
    'broker.session.timeout.ms=3000',
    'broker.heartbeat.interval.ms=500',
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${keyFile}`,
    `sasl.enabled.mechanisms=PLAIN,${SCRAM_MECHANISMS.join()}`,
    `listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_${username}="${password}";`,
    ...SCRAM_MECHANISMS.map(
      (name) =>
        `listener.name.sasl_ssl.${name.toLowerCase()}.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;`,
    ),
  ];
  const users = SCRAM_MECHANISMS.flatMap((name) => [
    '--add-scram',
    `${name}=[name=${username},password=${password}]`,
  ]);
  const javaArguments = await formattedBroker(join(folder, 'kafka.properties'), properties, users);
  const asAdmin = async (call: (admin: Admin) => Promise<unknown>): Promise<void> => {
    const admin = new Admin({ clientId: 'admin', bootstrapBrokers: [address], retries: 0 });
    await call(admin).finally(() => admin.close());
  };
  const server = new ServerProcess(['java', '-Xmx512m', '-XX:TieredStopAtLevel=1', ...javaArguments], () =>
    asAdmin((admin) => admin.listTopics()),
  );
  await server.start();
  return {
    server,
    address,
    secureAddress,
    certificateFile,
    classPath: javaArguments[javaArguments.indexOf('-cp') + 1] ?? '',
    createTopic(topic, given = {}) {
      const configs = Object.entries(given).map(([name, value]) => ({ name, value }));
      return asAdmin((admin) => admin.createTopics({ topics: [topic], partitions: 3, replicas: 1, configs }));
    },
    [Symbol.asyncDispose]: () => server.kill(),
  };
}
