// The manifests of the Helm chart. Needs `helm` and `kubernetes-validate`.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../tests/support/temporary-folder.js';
import { CHART, ofKind, render, renderText, selects, type Values } from './support/chart.js';
import { IMAGE_USER } from './support/namespaces.js';
import { runTool } from './support/tool.js';

const MINIMAL = { image: 'mendlog:test', plaintext: true };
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
  gateway: { enabled: true, serviceType: 'LoadBalancer' },
  serviceMonitor: { enabled: true, tokenSecret: 'scrape', labels: { release: 'prometheus' } },
};

test.each([
  ['minimal', MINIMAL, 5],
  ['full', FULL, 7],
])('helm chart: passes lint and has the types of the Kubernetes API (%s)', async (_name, values, count) => {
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
  [{ replicaCount: 5 }, 'replicaCount'],
])('helm chart: refuses %j', (values, message) => {
  expect(() => renderText({ ...MINIMAL, ...values })).toThrow(message);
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

test('helm chart: settings replace the variables of the chart, and large numbers keep their digits', () => {
  const env = ofKind(render(FULL), 'StatefulSet')[0]?.spec.template.spec.containers[0].env ?? [];
  expect(env.filter(({ name }) => name in FULL.settings)).toEqual([
    { name: 'MENDLOG_HINTS_EXPIRY_MS', value: '86400000' },
    { name: 'MENDLOG_SHUTDOWN_DELAY_MS', value: '0' },
  ]);
  expect(env).toContainEqual({ name: 'MENDLOG_TOKEN_LEASE_MS', value: '10000' });
});
