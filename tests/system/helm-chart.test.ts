// The manifests of the Helm chart. Needs `helm` and `kubernetes-validate`.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { CHART, ofKind, render, renderText, selects, type Values } from './support/chart.ts';
import { IMAGE_USER, run } from './support/namespaces.ts';
import { runTool } from './support/tool.ts';

const MINIMAL = { image: 'mendlog:test', plaintext: true };
const BACKUP = { enabled: true, to: 's3://logs/backups' };
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';
const AVOID_KAFKA = {
  weight: 10,
  podAffinityTerm: { topologyKey: 'rack', labelSelector: { matchLabels: { app: 'kafka' } } },
};
const FULL = {
  image: 'mendlog:test',
  imagePullSecrets: [{ name: 'registry' }],
  replicas: 5,
  tlsSecret: 'certificate',
  existingSecret: 'new',
  previousSecret: 'old',
  allowedHosts: ['logs.example.com'],
  settings: { MENDLOG_HINTS_EXPIRY_MS: 86_400_000, MENDLOG_SHUTDOWN_DELAY_MS: 0 },
  storage: { className: 'fast' },
  nodeSelector: { disk: 'ssd' },
  tolerations: [{ key: 'storage', operator: 'Exists' }],
  podAnnotations: { team: 'logs' },
  podLabels: { tier: '1' },
  priorityClassName: 'storage',
  affinity: { podAntiAffinity: { [PREFERRED]: [AVOID_KAFKA] } },
  serviceAccount: { create: true, annotations: { role: 'logs' } },
  probes: { startup: { failureThreshold: 900 }, readiness: { initialDelaySeconds: 3 } },
  env: [{ name: 'MENDLOG_HTTP_ALLOWED_HOSTS', valueFrom: { secretKeyRef: { name: 'site', key: 'hosts' } } }],
  envFrom: [{ secretRef: { name: 'extra' } }],
  backup: {
    ...BACKUP,
    keep: 7,
    restoreArgs: ['--backup=12'],
    env: [{ name: 'AWS_REGION', value: 'eu-west-1' }],
    envFrom: [{ secretRef: { name: 'bucket' } }],
    serviceAccountName: 'backups',
    podAnnotations: { sidecar: 'false' },
    affinity: { podAntiAffinity: { [PREFERRED]: [AVOID_KAFKA] } },
  },
  gateway: { enabled: true, serviceType: 'LoadBalancer' },
  serviceMonitor: { enabled: true, tokenSecret: 'scrape', labels: { release: 'prometheus' } },
};

test.each([
  ['minimal', MINIMAL, 5],
  ['backups to a volume', { ...MINIMAL, backup: { enabled: true, existingClaim: 'backups' } }, 7],
  ['full', FULL, 10],
])('helm chart: passes lint and conforms to the Kubernetes API types (%s)', async (_name, values, count) => {
  using folder = temporaryFolder();
  const options = { cwd: folder.path };
  writeFileSync(join(folder.path, 'values.json'), JSON.stringify(values));
  const lint = await runTool('helm', ['lint', '--strict', CHART, '--values', 'values.json'], options);
  expect(lint.status, lint.output).toBe(0);

  writeFileSync(join(folder.path, 'manifests.yaml'), renderText(values));
  const oldest = /kubeVersion: ">=(\d+\.\d+)/.exec(readFileSync(join(CHART, 'Chart.yaml'), 'utf8'))?.[1];
  for (const version of [[`--kubernetes-version=${oldest}`], []]) {
    const { status, output } = await runTool(
      'kubernetes-validate',
      ['--strict', ...version, 'manifests.yaml'],
      options,
    );
    expect(status, output).toBe(0);
    // A kind without a schema gets only a warning, as the ServiceMonitor does.
    expect(output.match(/ passed for /g), output).toHaveLength(count);
  }
});

test.each<[Values, string]>([
  [{ image: '' }, 'image is not set'],
  [{ plaintext: false }, 'tokens need HTTPS'],
  [{ replicas: 2 }, 'replicas is 2, but must be at least founders (3)'],
  [{ shutdownDelayMs: 30_000 }, 'terminationGracePeriodSeconds must exceed shutdownDelayMs'],
  [{ serviceMonitor: { enabled: true } }, 'serviceMonitor.tokenSecret is not set'],
  [{ tokenLeaseMs: 0 }, 'tokenLeaseMs'],
  [{ podLabels: { 'app.kubernetes.io/name': 'other' } }, 'podLabels must not set app.kubernetes.io/name'],
  [{ probes: { readiness: { period: 1 } } }, 'period'],
  [{ serviceAccount: { annotations: { role: 'logs' } } }, 'needs serviceAccount.create'],
  [{ backup: { enabled: true } }, 'backups need one location'],
  [{ backup: { ...BACKUP, existingClaim: 'backups' } }, 'backups need one location'],
  [{ backup: { ...BACKUP, to: '/tmp/backups' } }, 'must be s3://bucket/prefix'],
  [{ backup: { ...BACKUP, keep: -1 } }, 'keep'],
  [{ settings: { MENDLOG_LISTEN: '127.0.0.1:8080' } }, 'pods must listen on all addresses'],
  [{ replicaCount: 5 }, 'replicaCount'],
])('helm chart: refuses %j', (values, message) => {
  expect(() => renderText({ ...MINIMAL, ...values })).toThrow(message);
});

test('helm chart: a sole founder that has founded its cluster joins it from then on', () => {
  const single = { ...MINIMAL, founders: 1, replicas: 1 };
  expect(renderText(single)).toContain('MENDLOG_PEERS');
  const founded = renderText({ ...single, founded: true });
  expect(founded).not.toContain('MENDLOG_PEERS');
  expect(founded).toMatch(/MENDLOG_JOIN\s+value: \S+-0\.\S+,\S+-1\./);
});

test.each(['a'.repeat(45), 'logs.eu', '1st'])('helm chart: refuses the release name %s', (release) => {
  expect(() => renderText(MINIMAL, release)).toThrow('choose another release name');
});

test('helm chart: each selector matches its own pods, and not those of another component or release', () => {
  const manifests = render(FULL);
  const workloads = [...ofKind(manifests, 'StatefulSet'), ...ofKind(manifests, 'Deployment')];
  expect(workloads.map(({ metadata }) => metadata.name)).toEqual(['mendlog', 'mendlog-gateway']);
  for (const { metadata, spec } of workloads) {
    const budget = ofKind(manifests, 'PodDisruptionBudget').find(
      (one) => one.metadata.name === metadata.name,
    );
    const spread = spec.template.spec.topologySpreadConstraints;
    expect(spread.map(({ topologyKey }) => topologyKey)).toContain('topology.kubernetes.io/zone');
    for (const selector of [
      spec.selector,
      budget?.spec.selector,
      ...spread.map((one) => one.labelSelector),
    ]) {
      const { matchLabels = {} } = selector ?? {};
      const matched = workloads.filter((one) => selects(matchLabels, one.spec.template.metadata.labels));
      expect(matched.map((one) => one.metadata.name)).toEqual([metadata.name]);
      expect(matchLabels).toHaveProperty(['app.kubernetes.io/instance'], 'mendlog');
    }
  }
});

test('helm chart: pods start together and can find each other before they are ready', () => {
  const manifests = render(MINIMAL);
  const [nodes] = ofKind(manifests, 'StatefulSet');
  expect(nodes?.spec.podManagementPolicy).toBe('Parallel');
  const service = ofKind(manifests, 'Service').find((one) => one.metadata.name === nodes?.spec.serviceName);
  expect(service?.spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
});

test.each(['StatefulSet', 'Deployment'] as const)('helm chart: the %s runs without privileges', (kind) => {
  const pod = ofKind(render(FULL), kind)[0]?.spec.template.spec;
  expect(pod?.securityContext).toMatchObject({ runAsNonRoot: true, runAsUser: IMAGE_USER });
  expect(pod?.containers[0]).toHaveProperty('securityContext', {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ['ALL'] },
  });
});

test('helm chart: settings override the default environment variables, and large numbers keep their digits', () => {
  const env = ofKind(render(FULL), 'StatefulSet')[0]?.spec.template.spec.containers[0].env ?? [];
  expect(env.filter(({ name }) => name in FULL.settings)).toEqual([
    { name: 'MENDLOG_HINTS_EXPIRY_MS', value: '86400000' },
    { name: 'MENDLOG_SHUTDOWN_DELAY_MS', value: '0' },
  ]);
  expect(env).toContainEqual({ name: 'MENDLOG_TOKEN_LEASE_MS', value: '10000' });
});

test.each([
  { settings: { MENDLOG_LISTEN: '0.0.0.0:9000' } },
  { env: [{ name: 'MENDLOG_LISTEN', value: '[::]:9000' }] },
])('helm chart: only the Services for clients keep port 8080 (%j)', (values) => {
  const manifests = render({ ...MINIMAL, gateway: { enabled: true }, backup: BACKUP, ...values });
  const names = manifests.flatMap((one) =>
    /\b8080\b/.test(JSON.stringify(one)) ? `${one.kind} ${one.metadata.name}` : [],
  );
  expect(names.sort()).toEqual(['Service mendlog', 'Service mendlog-gateway']);
});

test('helm chart: each topology key adds a pod anti-affinity term to the configured affinity', () => {
  const manifests = render(FULL);
  for (const [kind, given] of [
    ['StatefulSet', [AVOID_KAFKA]],
    ['Deployment', []],
  ] as const) {
    const spec = ofKind(manifests, kind)[0]?.spec;
    const terms = ['kubernetes.io/hostname', 'topology.kubernetes.io/zone'].map((topologyKey) => ({
      weight: 50,
      podAffinityTerm: { topologyKey, labelSelector: spec?.selector },
    }));
    expect(spec?.template.spec).toHaveProperty('affinity', {
      podAntiAffinity: { [PREFERRED]: [...given, ...terms] },
    });
  }
  expect(renderText({ ...MINIMAL, spread: null })).not.toContain('topologyKey');
});

test.each([
  ['StatefulSet', '/readyz?synced=true'],
  ['Deployment', '/readyz'],
] as const)('helm chart: the pod settings reach the %s', (kind, path) => {
  const template = ofKind(render(FULL), kind)[0]?.spec.template;
  expect(template?.metadata.labels).toMatchObject(FULL.podLabels);
  expect(template?.spec).toMatchObject({ serviceAccountName: 'mendlog', priorityClassName: 'storage' });
  const container = template?.spec.containers[0];
  expect(container).toMatchObject({
    envFrom: FULL.envFrom,
    startupProbe: { periodSeconds: 2, failureThreshold: 900 },
    readinessProbe: { httpGet: { path }, initialDelaySeconds: 3 },
  });
  expect(container?.env.filter(({ name }) => name === 'MENDLOG_HTTP_ALLOWED_HOSTS')).toEqual(FULL.env);
});

test('helm chart: an existing service account is used, and not created', () => {
  const text = renderText({ ...MINIMAL, serviceAccount: { name: 'own' } });
  expect(text).toContain('serviceAccountName: "own"');
  expect(text).not.toContain('kind: ServiceAccount');
});

test('helm chart: values may lack the optional sections, as with --reuse-values from an earlier chart', () => {
  const values = { ...MINIMAL, existingSecret: 'own' };
  const sections = ['backup', 'probes', 'serviceAccount', 'affinity', 'podLabels', 'env', 'envFrom'];
  expect(render({ ...values, ...Object.fromEntries(sections.map((key) => [key, null])) })).toEqual(
    render(values),
  );
});

test('helm chart: a parent chart switches it on and off with `enabled`', () => {
  using folder = temporaryFolder();
  cpSync(CHART, join(folder.path, 'charts/mendlog'), { recursive: true });
  const dependencies = [{ name: 'mendlog', version: '*', condition: 'mendlog.enabled' }];
  const parent = { apiVersion: 'v2', name: 'shop', version: '1.0.0', dependencies };
  writeFileSync(join(folder.path, 'Chart.yaml'), JSON.stringify(parent));
  for (const enabled of [true, false]) {
    const values = JSON.stringify({ mendlog: { ...MINIMAL, enabled } });
    expect(
      run('helm', ['template', 'shop', folder.path, '--values', '-'], values).includes('kind: StatefulSet'),
    ).toBe(enabled);
  }
});

test('helm chart: backup pods have their own credentials, no TLS key and no clients', () => {
  const manifests = render(FULL);
  const cronJobs = ofKind(manifests, 'CronJob');
  expect(cronJobs.map(({ metadata, spec }) => [metadata.name, spec.suspend])).toEqual([
    ['mendlog-backup', undefined],
    ['mendlog-restore', true],
  ]);
  for (const cronJob of cronJobs) {
    const { metadata, spec } = cronJob.spec.jobTemplate.spec.template;
    expect(metadata).toMatchObject({
      labels: FULL.podLabels,
      annotations: { team: 'logs', sidecar: 'false' },
    });
    expect(spec).toMatchObject({
      serviceAccountName: 'backups',
      affinity: FULL.backup.affinity,
      securityContext: { runAsNonRoot: true },
      containers: [{ envFrom: FULL.backup.envFrom, securityContext: { readOnlyRootFilesystem: true } }],
    });
    expect(spec.volumes.flatMap(({ secret }) => secret?.secretName ?? [])).toEqual(['new']);
    expect(ofKind(manifests, 'Service').filter((one) => selects(one.spec.selector, metadata.labels))).toEqual(
      [],
    );
  }
});

test('helm chart: backups are pruned only with `keep`', () => {
  expect(renderText({ ...MINIMAL, backup: BACKUP })).not.toContain('prune');
  expect(renderText(FULL)).toContain('--keep 7');
});

test('helm chart: refuses a release name that is too long for its CronJobs', () => {
  const values = { ...MINIMAL, backup: BACKUP };
  expect(renderText(values, 'a'.repeat(36))).toContain('CronJob');
  expect(() => renderText(values, 'a'.repeat(37))).toThrow('choose another release name');
});
