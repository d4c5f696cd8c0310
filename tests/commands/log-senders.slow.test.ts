// Real log senders on their defaults, while the coordinator of their partition is killed.
import { once } from 'node:events';
import { createClient, textCodec } from '@mendlog/client';
import { eventually } from '@mendlog/test-support/eventually';
import { startGateway } from '@mendlog/test-support/gateway';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { OTLPLogExporter as JsonExporter } from '@opentelemetry/exporter-logs-otlp-http';
import { OTLPLogExporter as ProtobufExporter } from '@opentelemetry/exporter-logs-otlp-proto';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { BatchLogRecordProcessor, LoggerProvider } from '@opentelemetry/sdk-logs';
import { pino } from 'pino';
import pinoLoki from 'pino-loki';
import { expect, test } from 'vitest';
import winston from 'winston';

/** Where pino-loki's entries go, because it sets no label that names a service. */
const PARTITION = 'logs';
const EVENTS = 50;
const failures: unknown[] = [];

/** Sends the messages, and resolves when the sender has had its responses. */
type Sender = (url: string, messages: string[]) => Promise<unknown>;

const openTelemetry =
  (Exporter: typeof JsonExporter | typeof ProtobufExporter): Sender =>
  (url, messages) => {
    const provider = new LoggerProvider({
      resource: resourceFromAttributes({ 'service.name': PARTITION }),
      processors: [new BatchLogRecordProcessor({ exporter: new Exporter({ url: `${url}/v1/logs` }) })],
    });
    for (const body of messages)
      provider.getLogger('shop').emit({ body, severityNumber: 17, attributes: { order: 7 } });
    return provider.shutdown();
  };

const winstonHttp =
  (options: { batch?: true }): Sender =>
  async (url, messages) => {
    const { hostname: host, port } = new URL(url);
    const transport = new winston.transports.Http({
      host,
      port: Number(port),
      path: `/api/ingest/${PARTITION}`,
      ...options,
    });
    const logger = winston.createLogger({ transports: [transport] });
    let requests = messages.length / (options.batch ? 10 : 1);
    await new Promise<void>((resolve, reject) => {
      transport.on('warn', reject).on('logged', () => --requests === 0 && resolve());
      for (const message of messages) logger.info(message);
    });
  };

async function postAll(url: string, bodies: string[]): Promise<void> {
  for (const response of await Promise.all(bodies.map((body) => fetch(url, { method: 'POST', body })))) {
    const text = await response.text();
    if (!response.ok) failures.push(text);
  }
}

const SENDERS: Readonly<Record<string, Sender>> = {
  otlpJson: openTelemetry(JsonExporter),
  otlpProtobuf: openTelemetry(ProtobufExporter),
  winston: winstonHttp({}),
  winstonBatch: winstonHttp({ batch: true }),
  async pinoLoki(host, messages) {
    const stream = pinoLoki({ host });
    const logger = pino(stream);
    for (const message of messages) logger.warn(message);
    await once(stream.end(), 'close');
  },
  lines: (url, messages) => postAll(`${url}/api/write/${PARTITION}`, [messages.join('\n')]),
  single: (url, messages) =>
    postAll(
      `${url}/api/write`,
      messages.map((message) => JSON.stringify({ partitionId: PARTITION, message })),
    ),
};

test('log senders: every event is stored once, through a node and a gateway, when the coordinator is killed', async () => {
  using folder = temporaryFolder();
  const basePort = await freeBasePort();
  await using nodes = new Nodes(folder.path, basePort);
  await nodes.start();
  await using _gateway = await startGateway(nodes, basePort);
  await nodes.post('node1', '/api/partitions', { partitionId: PARTITION });
  const { primaries } = await nodes.get<{ primaries: string[] }>('node1', `/api/partitions/${PARTITION}`);
  const [coordinator = 'node1', survivor = 'node2'] = primaries.map((id) =>
    NODE_IDS.find((one) => one === id),
  );
  const sent: string[] = [];
  const round = (name: string) =>
    Promise.all(
      [nodes.urls[survivor], `http://127.0.0.1:${basePort}`].flatMap((url, door) =>
        Object.entries(SENDERS).map(([sender, send]) => {
          const messages = Array.from({ length: EVENTS }, (_, i) => `<${sender} ${name} ${door} ${i}>`);
          sent.push(...messages);
          return send(url, messages);
        }),
      ),
    );

  await round('before');
  // The stopped coordinator holds the forwarded writes, so that the kill leaves their outcome unknown.
  nodes.signal(coordinator, 'SIGSTOP');
  const during = round('during');
  await nodes.get(survivor, '/api/hints/stats');
  await nodes.kill([coordinator]);
  await during;
  await round('after');
  await nodes.start([coordinator]);

  await using client = createClient({ nodes: Object.values(nodes.urls) });
  const records: string[] = [];
  await eventually(
    'a scan of all replicas',
    async () => {
      records.length = 0;
      for await (const { value } of client
        .partition(PARTITION, { codec: textCodec })
        .scan({ consistency: 'ALL' }))
        records.push(value ?? '');
    },
    () => true,
  );
  expect(failures).toEqual([]);
  expect(records.map((record) => /<.*>/.exec(record)?.[0]).sort()).toEqual(sent.sort());

  const firstOf = (sender: string) =>
    JSON.parse(records.find((record) => record.includes(`<${sender} `)) ?? '');
  for (const sender of ['otlpJson', 'otlpProtobuf'])
    expect(firstOf(sender)).toMatchObject({
      time: expect.stringMatching(/^20.*Z$/),
      severity: 'ERROR',
      attributes: { order: 7 },
      scope: { name: 'shop' },
      resource: { 'service.name': PARTITION },
    });
  expect(firstOf('pinoLoki')).toMatchObject({
    level: 40,
    time: expect.any(Number),
    labels: { level: 'warning' },
  });
  expect(firstOf('winstonBatch')).toMatchObject({ level: 'info' });
}, 90_000);
