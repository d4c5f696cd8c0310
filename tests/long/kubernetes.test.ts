// The Helm chart in a real Kubernetes cluster of one machine, through the procedures in ops/README.md. Needs root.
import { join } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { buildImages, PREVIOUS_RELEASE, startDocker } from './support/docker.ts';
import { CURL, ENGINES, Enclosure } from './support/enclosure.ts';
import { HelmRelease, IMAGES } from './support/helm-release.ts';
import { type Family, type Kubernetes, startKubernetes } from './support/kubernetes.ts';

const GATEWAY = { enabled: true, replicas: 1 };
const SINGLE = { replicas: 1, founders: 1, shutdownDelayMs: 0 };
const BACKUP = { enabled: true, existingClaim: 'backups', schedule: '0 0 29 2 *' };

const folder = temporaryFolder();
const archive = join(folder.path, 'images.tar');
let machine: Enclosure;
let cluster: Kubernetes;
let release: HelmRelease;

beforeAll(async () => {
  await using builder = await Enclosure.open();
  await startDocker(builder);
  await buildImages(builder);
  await builder.run(`
    tar --create --directory ${ENGINES}/bin busybox | docker import --change 'CMD ["/busybox", "sleep", "1d"]' - sandbox:1
    docker save --output ${archive} sandbox:1 mendlog:previous mendlog:current`);
}, 600_000);

afterAll(() => folder[Symbol.dispose]());

/** Gives the tests of a group one cluster, and each of them a namespace. */
function useCluster(family: Family): void {
  beforeAll(async () => {
    machine = await Enclosure.open();
    cluster = await startKubernetes(machine, family, archive).catch((cause: unknown) => {
      throw new Error(machine.logs, { cause });
    });
  }, 300_000);
  beforeEach(async () => {
    cluster.dns.lagMs = 0;
    release = await HelmRelease.prepare(machine);
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(machine.logs, await release.describe());
    await release[Symbol.asyncDispose]();
  });
  afterAll(async () => {
    await using _machine = machine;
    await using _cluster = cluster;
  });
}

async function create(kind: string, name: string, spec: object, apiVersion = 'v1'): Promise<void> {
  await machine.run(
    `kubectl create --filename ${machine.write('new.json', { apiVersion, kind, metadata: { name }, spec })}`,
  );
}

const createBackupClaim = () =>
  create('PersistentVolumeClaim', 'backups', {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '1Gi' } },
  });

const podField = (pod: string, path: string) => `kubectl get pod ${pod} --output jsonpath='{${path}}'`;

/** Waits until a pod's probe gives a response, whatever its status. */
async function untilProbed(pod: string, path: string, response: RegExp): Promise<void> {
  await machine.until(`${CURL} "http://$(${podField(pod, '.status.podIP')}):8080${path}" || true`, response);
}

/** Resolves to whether the disruption budget would let the pod be evicted. */
async function canEvict(pod: string): Promise<boolean> {
  const file = machine.write('eviction.json', {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name: pod },
  });
  const path = `/api/v1/namespaces/${release.namespace}/pods/${pod}/eviction?dryRun=All`;
  const output = await machine.run(`kubectl create --raw '${path}' --filename ${file} 2>&1 || true`);
  expect(output).toMatch(/Success|disruption budget/);
  return output.includes('Success');
}

describe('helm (IPv4)', () => {
  useCluster('IPv4');

  test('a rolling upgrade from the previous release refuses no write (DNS 15 s behind)', async () => {
    const chart = join(PREVIOUS_RELEASE, 'ops/helm/mendlog');
    await release.apply({ image: `${IMAGES}:previous`, gateway: GATEWAY }, { chart });
    const application = await release.application();
    await application.write();
    // A pod may take longer to start than the lag, so the old answer stays until the first one is seen to wait.
    cluster.dns.lagMs = Infinity;
    const seeWaiting = async () => {
      await untilProbed(
        'mendlog-2',
        '/readyz?synced=true',
        /^waiting for connections with mendlog-0, mendlog-1/,
      );
      cluster.dns.lagMs = 15_000;
    };
    await application.writeDuring(() =>
      Promise.all([release.apply({ image: `${IMAGES}:current` }), seeWaiting()]),
    );
    expect(await machine.run(podField('mendlog-0', '.spec.containers[0].image'))).toBe(`${IMAGES}:current`);
    await application.expectRecords(release.urlOf('mendlog-gateway'));
    await expect(machine.run(`${CURL} ${release.urlOf('mendlog-gateway')}/api/scan/a`)).rejects.toThrow(
      'error: 401',
    );
  });

  test('scales out and in, and rotates the secret', async () => {
    const members = async (): Promise<object[]> =>
      JSON.parse(await release.mendlog('cluster status --json')).nodes;
    const change = async (args: string) => {
      // A change is refused while a node is still recovering or reconnecting.
      await machine.until(`kubectl exec mendlog-0 -- mendlog cluster ${args} --dry-run`);
      await release.mendlog(`cluster ${args} --yes`);
    };
    const scaleOut = async () => {
      await release.apply({ replicas: 4 }, { waits: false });
      await untilProbed('mendlog-3', '/readyz', /^waiting to be added/);
      await untilProbed('mendlog-3', '/livez', /^ok/);
      await change('add mendlog-3');
      await machine.run('kubectl wait pod/mendlog-3 --for=condition=Ready');
    };
    // Kubernetes copies this label from the machine only from 1.35 on.
    await release.apply({ shutdownDelayMs: 2000, podLabels: { 'topology.kubernetes.io/zone': 'a' } });
    const application = await release.application();
    const founder = await machine.run(podField('mendlog-2', '.metadata.uid'));
    await application.writeDuring(scaleOut);
    expect(await members()).toMatchObject([0, 1, 2, 3].map((i) => ({ id: `mendlog-${i}`, zone: 'a' })));
    expect(await machine.run(podField('mendlog-2', '.metadata.uid'))).toBe(founder);

    await machine.run('kubectl create secret generic next --from-literal=secret="$(openssl rand -hex 32)"');
    await application.writeDuring(async () => {
      await release.apply({ previousSecret: 'next' });
      await release.apply({ existingSecret: 'next', previousSecret: 'mendlog' });
    });

    // A removed pod stays alive, so it is not restarted in a loop until the StatefulSet shrinks.
    await change('remove mendlog-3');
    await untilProbed('mendlog-3', '/readyz', /^removed from the cluster/);
    await untilProbed('mendlog-3', '/livez', /^ok/);
    await release.apply({ replicas: 3 });
    await machine.run('kubectl delete pvc/data-mendlog-3 secret/mendlog');
    expect(await members()).toHaveLength(3);
    await application.writeDuring(() => release.apply({ previousSecret: '' }));

    // With a new volume, the name can be used again.
    await scaleOut();
    await application.expectRecords();
  });

  test('a rolling update and evictions wait for a pod that has lost its volume', async () => {
    // Of five, one can be paused. That holds up a recovery, but leaves the majority that a plain /readyz asks for.
    const patient = { failureThreshold: 1000 };
    await release.apply({
      replicas: 5,
      founders: 5,
      shutdownDelayMs: 2000,
      probes: { liveness: patient, readiness: patient },
    });
    const application = await release.application();
    await application.write();
    await expect.poll(() => canEvict('mendlog-3'), { timeout: 30_000 }).toBe(true);
    const next = await machine.run(podField('mendlog-3', '.metadata.uid'));
    const container = await machine.run(podField('mendlog-0', '.status.containerStatuses[0].containerID'));
    const signal = (name: string) =>
      machine.run(
        `ctr --namespace k8s.io tasks kill --signal ${name} ${container.replace('containerd://', '')}`,
      );

    await signal('SIGSTOP');
    await machine.run('kubectl delete pvc data-mendlog-4 --wait=false');
    await release.apply({ podLabels: { revision: '2' } }, { waits: false });
    await untilProbed('mendlog-4', '/readyz?synced=true', /^recovering/);
    await untilProbed('mendlog-4', '/readyz', /^ok/);
    await machine.until(
      'kubectl get events --field-selector involvedObject.name=mendlog-4',
      /Readiness probe failed.*503/,
    );
    expect(await canEvict('mendlog-3')).toBe(false);
    expect(await machine.run(podField('mendlog-3', '.metadata.uid'))).toBe(next);
    await signal('SIGCONT');
    await machine.run('kubectl wait pod/mendlog-4 --for=condition=Ready');
    await application.writeDuring(() =>
      machine.run('kubectl rollout status statefulset/mendlog --timeout 180s'),
    );
    await application.expectRecords();
  });

  test('backups to a volume restore a cluster that has lost all its own', async () => {
    await createBackupClaim();
    await release.apply({ shutdownDelayMs: 0, backup: BACKUP });
    const application = await release.application();
    await application.write();
    expect(await release.runJob('mendlog-backup')).toMatch(/^Succeeded.*backup 000001/s);
    expect(await release.runJob('mendlog-restore')).toMatch(/^Failed.*empty/s);

    await release.uninstall();
    await release.apply({ backup: { ...BACKUP, restoreArgs: ['--tokens'] } });
    // A backup that is due before the restore must not replace the last good one.
    expect(await release.runJob('mendlog-backup')).toMatch(/^Failed.*another cluster/s);
    expect(await release.runJob('mendlog-restore')).toMatch(/^Succeeded.*restored the backup 000001/s);
    await application.expectRecords();
    expect(await release.runJob('mendlog-backup')).toMatch(/^Succeeded.*backup 000002/s);
  });

  test('backups to S3 take credentials from a Secret, are pruned, and restore a chosen one', async () => {
    await machine.run('mkdir -p s3/logs');
    machine.serve('rclone', `serve s3 s3 --config= --addr=${cluster.address}:9000 --auth-key=key,secret`);
    const variables = [
      'AWS_ACCESS_KEY_ID=key',
      'AWS_SECRET_ACCESS_KEY=secret',
      'AWS_EC2_METADATA_DISABLED=true',
    ];
    machine.write('aws.env', [...variables, `AWS_ENDPOINT_URL=http://${cluster.address}:9000`].join('\n'));
    await machine.run('kubectl create secret generic bucket --from-env-file=aws.env');
    const env = [{ name: 'AWS_REGION', value: 'us-east-1' }];
    const backup = {
      ...BACKUP,
      existingClaim: '',
      to: 's3://logs/nightly',
      keep: 2,
      env,
      envFrom: [{ secretRef: { name: 'bucket' } }],
    };
    await release.apply({ ...SINGLE, backup });
    for (const colour of ['red', 'green', 'blue']) {
      await release.mendlog(`append colours ${colour}`);
      expect(await release.runJob('mendlog-backup')).toMatch(/^Succeeded/);
    }

    await release.uninstall();
    await release.apply({ backup: { ...backup, restoreArgs: ['--backup=1'] } });
    expect(await release.runJob('mendlog-restore')).toMatch(/^Failed.*no backup/s);
    await release.apply({ backup: { ...backup, restoreArgs: ['--backup=2'] } });
    expect(await release.runJob('mendlog-restore')).toMatch(/^Succeeded/);
    expect(await release.mendlog('scan colours --raw')).toBe('red\ngreen');
  });

  test('a single node serves HTTPS only, also to the ServiceMonitor', async () => {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const definition = {
      group: 'monitoring.coreos.com',
      scope: 'Namespaced',
      names: { kind: 'ServiceMonitor', plural: 'servicemonitors' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    };
    await create(
      'CustomResourceDefinition',
      'servicemonitors.monitoring.coreos.com',
      definition,
      'apiextensions.k8s.io/v1',
    );
    await createBackupClaim();
    await machine.run(`
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mendlog -keyout tls.key -out tls.crt \\
        -addext subjectAltName=DNS:mendlog.${release.namespace}.svc
      kubectl create secret tls certificate --key tls.key --cert tls.crt`);
    const serviceMonitor = { enabled: true, tokenSecret: 'scrape' };
    await release.apply({
      ...SINGLE,
      plaintext: false,
      tlsSecret: 'certificate',
      serviceMonitor,
      backup: BACKUP,
    });
    const curl = `${CURL} --oauth2-bearer ${await release.mendlog('token create --observe')}`;
    expect(await release.runJob('mendlog-backup')).toMatch(/^Succeeded/);

    const { spec } = JSON.parse(await machine.run('kubectl get servicemonitor mendlog --output json'));
    const [{ scheme, tlsConfig, path, port }] = spec.endpoints;
    const selector = Object.entries(spec.selector.matchLabels).map((label) => label.join('='));
    const { items } = JSON.parse(
      await machine.run(`kubectl get services --selector ${selector} --output json`),
    );
    expect(items).toMatchObject([
      { metadata: { labels: { [spec.jobLabel]: 'mendlog' } }, spec: { ports: [{ name: port }] } },
    ]);
    const target = `${await machine.run(podField('mendlog-0', '.status.podIP'))}:8080`;
    const scrape = `${curl} --cacert tls.crt --connect-to ::${target} ${scheme}://${tlsConfig.serverName}${path}`;
    expect(await machine.run(scrape)).toContain('node="mendlog-0"');
    await expect(machine.run(`${curl} http://${target}${path}`)).rejects.toThrow('error: 403');
  });
});

describe('helm (IPv6 only)', () => {
  useCluster('IPv6');

  test.each([
    ['default', {}],
    ['another', { MENDLOG_LISTEN: '[::]:9000' }],
  ])('nodes and a gateway serve, and a pod returns at a new address (%s port)', async (_name, settings) => {
    await release.apply({ gateway: GATEWAY, shutdownDelayMs: 2000, settings });
    expect(await machine.run(podField('mendlog-0', '.status.podIPs[*].ip'))).toMatch(/^fd77::\w+$/);
    const application = await release.application();
    await application.writeDuring(async () => {
      await machine.run('kubectl delete pod mendlog-1');
      await machine.until('kubectl wait pod/mendlog-1 --for=condition=Ready');
    });
    await application.expectRecords(release.urlOf('mendlog-gateway'));
  });
});
