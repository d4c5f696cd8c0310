// The pods of the Helm chart as processes, through the procedures in ops/README.md. Needs root and `helm`.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, onTestFailed, test } from 'vitest';
import { NAMESPACE, ofKind, render, selects } from './support/chart.js';
import { Kubernetes } from './support/kubernetes.js';
import { run } from './support/namespaces.js';

const CURL = ['curl', '--silent', '--show-error', '--fail-with-body', '--max-time', '10'];
/** Enough that a fourth node receives some. */
const PARTITIONS = ['a', 'b', 'c', 'd', 'e', 'f'];
const BACKUP = { enabled: true, existingClaim: 'backups' };

/** Runs a command as the manual does, in the first pod. */
async function mendlog(cluster: Kubernetes, ...args: string[]): Promise<string> {
  return await cluster.pod('mendlog-0').exec('mendlog', ...args);
}

async function createToken(cluster: Kubernetes, ...permissions: string[]): Promise<string> {
  return (await mendlog(cluster, 'token', 'create', ...permissions)).trim();
}

/** An application that has only a token, and calls the Services by name. */
class Application {
  readonly #cluster: Kubernetes;
  readonly #token: string;
  /** The acknowledged messages. Each is written to every partition. */
  readonly #written: string[] = [];

  constructor(cluster: Kubernetes, token: string) {
    this.#cluster = cluster;
    this.#token = token;
  }

  /** Writes through the ready nodes, and retries as an application would. */
  async write(): Promise<void> {
    const message = `message-${this.#written.length}.`;
    const write = (origin: string, partitionId: string) => [
      `${origin}/api/write`,
      '--data',
      JSON.stringify({ partitionId, message }),
    ];
    await eventually(`${message} to be written`, () => this.#callEachPartition('mendlog', write), Boolean);
    this.#written.push(message);
  }

  /** Reads at ALL, so that every current replica must respond at its current address. */
  async expectRecords(service: string): Promise<void> {
    const scan = (origin: string, partitionId: string) => [
      `${origin}/api/scan/${partitionId}?consistency=ALL`,
    ];
    const responses = await eventually(
      `all replicas to respond to ${service}`,
      () => this.#callEachPartition(service, scan),
      Boolean,
    );
    expect(responses.map((records) => [...new Set(records.match(/message-\d+\./g))])).toEqual(
      PARTITIONS.map(() => this.#written),
    );
  }

  async #callEachPartition(
    service: string,
    request: (origin: string, partitionId: string) => string[],
  ): Promise<string[]> {
    const endpoints = await this.#cluster.endpointsOf(service);
    if (endpoints.length === 0) throw new Error(`${service} has no ready pod`);
    const responses: string[] = [];
    for (const [index, partitionId] of PARTITIONS.entries())
      responses.push(
        await this.#cluster.runClient([
          ...[
            ...CURL,
            '--oauth2-bearer',
            this.#token,
            '--connect-to',
            `::${endpoints[index % endpoints.length]}`,
          ],
          ...request(`http://${service}.${NAMESPACE}.svc:8080`, partitionId),
        ]),
      );
    return responses;
  }
}

test('helm pods: first start, scale out, rolling updates that rotate the secret, scale in', async () => {
  using folder = temporaryFolder();
  await using cluster = new Kubernetes(folder.path);
  onTestFailed(() => {
    for (const { options, log } of cluster.pods)
      process.stderr.write(`${options.name}:\n${log.slice(-3000)}\n`);
  });
  let values = { plaintext: true, shutdownDelayMs: 0, gateway: { enabled: true, replicas: 1 } };
  const upgrade = async (changes: object, whileDown?: () => Promise<void>) => {
    values = { ...values, ...changes };
    return await cluster.apply(render(values), whileDown);
  };
  const members = async (): Promise<{ id: string; zone: string }[]> =>
    JSON.parse(await mendlog(cluster, 'cluster', 'status', '--json')).nodes;
  // A change is refused while a node is still recovering or reconnecting.
  const change = async (...args: string[]) => {
    await eventually(
      `${args} to be possible`,
      () => mendlog(cluster, 'cluster', ...args, '--dry-run'),
      Boolean,
    );
    await mendlog(cluster, 'cluster', ...args, '--yes');
  };
  for (const [ordinal, zone] of ['a', 'b', 'c', 'a'].entries()) cluster.zones.set(`mendlog-${ordinal}`, zone);

  await upgrade({});
  await cluster.untilReady();
  const application = new Application(cluster, await createToken(cluster, '--read', '*', '--append', '*'));
  await application.write();
  const [gateway] = await cluster.endpointsOf('mendlog-gateway');
  await expect(cluster.runClient([...CURL, `${gateway}/api/scan/a`])).rejects.toThrow('error: 401');

  // Scaling out restarts nothing. The new pod is alive, but gets no clients until it is added.
  expect(await upgrade({ replicas: 4 })).toEqual([]);
  const joiner = cluster.pod('mendlog-3');
  await joiner.until('readinessProbe', '503 waiting to be added');
  expect(await joiner.probe('livenessProbe')).toBe('200 ok');
  expect(await cluster.endpointsOf('mendlog')).not.toContain(joiner.endpoint('http'));
  await change('add', 'mendlog-3');
  await cluster.untilReady();
  expect(Object.fromEntries((await members()).map(({ id, zone }) => [id, zone]))).toEqual(
    Object.fromEntries(cluster.zones),
  );
  await application.write();
  await application.expectRecords('mendlog-gateway');

  // Every pod returns at a new address, and the cluster accepts writes while each is down.
  cluster.secrets.set('next', { secret: 'the next secret of this cluster' });
  for (const pass of [{ previousSecret: 'next' }, { existingSecret: 'next', previousSecret: 'mendlog' }]) {
    expect(await upgrade(pass, () => application.write())).toHaveLength(5);
    await application.expectRecords('mendlog');
  }

  // A removed pod stays alive, so it is not restarted in a loop until the StatefulSet shrinks.
  await change('remove', 'mendlog-3');
  await cluster.pod('mendlog-3').until('readinessProbe', '503 removed from the cluster');
  expect(await cluster.pod('mendlog-3').probe('livenessProbe')).toBe('200 ok');
  expect(await upgrade({ replicas: 3 })).toEqual([]);
  cluster.deleteClaim('data-mendlog-3');
  expect((await members()).map(({ id }) => id)).toEqual(['mendlog-0', 'mendlog-1', 'mendlog-2']);

  cluster.secrets.delete('mendlog');
  expect(await upgrade({ previousSecret: '' }, () => application.write())).toHaveLength(4);
  await application.expectRecords('mendlog-gateway');

  // With a new volume, the name can be used again.
  await upgrade({ replicas: 4 });
  await change('add', 'mendlog-3');
  await cluster.untilReady();
  await application.expectRecords('mendlog');
}, 600_000);

test('helm pods: a rolling update waits for a pod that has lost its volume', async () => {
  using folder = temporaryFolder();
  await using cluster = new Kubernetes(folder.path);
  // Of five, one can be paused. That holds up a recovery, but leaves the majority that a plain /readyz asks for.
  const values = { plaintext: true, shutdownDelayMs: 0, replicas: 5, founders: 5 };
  await cluster.apply(render(values));
  await cluster.untilReady();
  const application = new Application(cluster, await createToken(cluster, '--read', '*', '--append', '*'));
  await application.write();

  let stopped = 0;
  const update = cluster.apply(render({ ...values, podLabels: { revision: '2' } }), async () => {
    if (++stopped > 1) return await application.write();
    cluster.deleteClaim('data-mendlog-4');
    cluster.pod('mendlog-0').pause();
  });
  await eventually(
    'mendlog-4 to report its recovery',
    () => cluster.pod('mendlog-4').probe('readinessProbe'),
    (seen) => seen === '503 recovering' || stopped > 1,
  );
  expect(await cluster.runClient([...CURL, `${cluster.pod('mendlog-4').endpoint('http')}/readyz`])).toBe(
    'ok\n',
  );
  expect(await cluster.pod('mendlog-4').probe('livenessProbe')).toBe('200 ok');
  expect(stopped).toBe(1);
  cluster.pod('mendlog-0').resume();
  expect(await update).toHaveLength(5);
  await application.expectRecords('mendlog');
});

test('helm pods: backups are pruned, and restore a cluster that has lost all volumes', async () => {
  using folder = temporaryFolder();
  await using cluster = new Kubernetes(folder.path);
  const manifests = render({ plaintext: true, shutdownDelayMs: 0, backup: { ...BACKUP, keep: 1 } });
  const backups = () => readdirSync(join(folder.path, 'backups/mendlog/backups'));
  await cluster.apply(manifests);
  await cluster.untilReady();
  const application = new Application(cluster, await createToken(cluster, '--read', '*', '--append', '*'));
  for (const number of ['000001', '000002']) {
    await application.write();
    await cluster.runJob('mendlog-backup');
    expect(backups()).toEqual([expect.stringContaining(number)]);
  }
  await expect(cluster.runJob('mendlog-restore')).rejects.toThrow('empty');

  await cluster.apply([]);
  for (const ordinal of [0, 1, 2]) cluster.deleteClaim(`data-mendlog-${ordinal}`);
  await cluster.apply(manifests);
  await cluster.untilReady();
  // A backup that is due before the restore must not replace the last good one.
  await expect(cluster.runJob('mendlog-backup')).rejects.toThrow('another cluster');
  expect(await cluster.runJob('mendlog-restore')).toContain('restored the backup 000002');
  await cluster.untilReady();
  await application.expectRecords('mendlog');
  expect(await cluster.runJob('mendlog-backup')).toContain('backup 000003');
});

test('helm pods: a single node without a zone serves HTTPS only, to the ServiceMonitor too', async () => {
  using folder = temporaryFolder();
  await using cluster = new Kubernetes(folder.path);
  const [key, certificate] = [join(folder.path, 'key'), join(folder.path, 'certificate')];
  run('openssl', [
    ...'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mendlog'.split(' '),
    ...['-addext', `subjectAltName=DNS:mendlog.${NAMESPACE}.svc`, '-keyout', key, '-out', certificate],
  ]);
  const files = { 'tls.key': readFileSync(key, 'utf8'), 'tls.crt': readFileSync(certificate, 'utf8') };
  cluster.secrets.set('certificate', files);
  const serviceMonitor = { enabled: true, tokenSecret: 'scrape' };
  const manifests = render({
    replicas: 1,
    founders: 1,
    tlsSecret: 'certificate',
    serviceMonitor,
    backup: BACKUP,
  });
  await cluster.apply(manifests);
  await cluster.untilReady();
  const bearer = ['--oauth2-bearer', await createToken(cluster, '--observe')];
  expect(await cluster.runJob('mendlog-backup')).toContain('backup 000001');

  const [monitor] = ofKind(manifests, 'ServiceMonitor');
  if (monitor === undefined) throw new Error('the chart has no ServiceMonitor');
  const { selector, jobLabel, endpoints } = monitor.spec;
  const services = ofKind(manifests, 'Service').filter((one) =>
    selects(selector.matchLabels, one.metadata.labels),
  );
  expect(services.map(({ metadata, spec }) => [metadata.labels[jobLabel], spec.ports[0].name])).toEqual([
    ['mendlog', endpoints[0].port],
  ]);
  const [target] = await cluster.endpointsOf(services[0]?.metadata.name ?? '');
  const { scheme, tlsConfig, path } = endpoints[0];
  const trusting = ['sh', '-c', 'echo "$CA" >/tmp/ca && exec "$@" --cacert /tmp/ca', 'sh'];
  const scrape = [
    ...CURL,
    ...bearer,
    '--connect-to',
    `::${target}`,
    `${scheme}://${tlsConfig?.serverName}${path}`,
  ];
  expect(await cluster.runClient([...trusting, ...scrape], { CA: files['tls.crt'] })).toContain(
    'node="mendlog-0"',
  );
  await expect(cluster.runClient([...CURL, ...bearer, `http://${target}${path}`])).rejects.toThrow(
    'error: 403',
  );
});
