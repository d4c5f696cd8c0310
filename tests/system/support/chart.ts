// Renders the Helm chart. The types cover the fields that the tests read.
import { join } from 'node:path';
import { OPS, parseYaml, run } from './namespaces.ts';

export const CHART = join(OPS, 'helm/mendlog');
const NAMESPACE = 'logs';

type Labels = Readonly<Record<string, string>>;
export type Values = Readonly<Record<string, unknown>>;
type ProbeName = 'startupProbe' | 'livenessProbe' | 'readinessProbe';

interface Container extends Record<ProbeName, { httpGet: { path: string; port: string } }> {
  command?: string[];
  args?: string[];
  env: { name: string; value?: string; valueFrom?: { fieldRef: { fieldPath: string } } }[];
  envFrom?: { secretRef: { name: string } }[];
  ports: { name: string; containerPort: number }[];
  volumeMounts: { name: string; mountPath: string; readOnly?: boolean }[];
}

interface PodTemplate {
  metadata: { labels: Labels };
  spec: {
    securityContext: { runAsNonRoot: boolean; runAsUser: number; runAsGroup: number; fsGroup: number };
    topologySpreadConstraints: { topologyKey: string; labelSelector: { matchLabels: Labels } }[];
    containers: [Container];
    volumes: {
      name: string;
      secret?: { secretName: string; defaultMode: number };
      persistentVolumeClaim?: { claimName: string };
    }[];
  };
}

interface Workload {
  replicas: number;
  selector: { matchLabels: Labels };
  template: PodTemplate;
}

interface Kinds {
  StatefulSet: {
    spec: Workload & {
      serviceName: string;
      podManagementPolicy?: string;
      volumeClaimTemplates: { metadata: { name: string } }[];
    };
  };
  Deployment: { spec: Workload };
  CronJob: { spec: { suspend?: boolean; jobTemplate: { spec: { template: PodTemplate } } } };
  Service: {
    spec: {
      clusterIP?: string;
      publishNotReadyAddresses?: boolean;
      selector: Labels;
      ports: [{ name: string; port: number; targetPort: string }];
    };
  };
  PodDisruptionBudget: { spec: { selector: { matchLabels: Labels } } };
}

export interface Manifest {
  kind: string;
  metadata: { name: string; labels: Labels };
}

/** Throws Helm's error if it refuses the values. */
export function renderText(values: Values, release = 'mendlog'): string {
  const args = ['template', release, CHART, '--namespace', NAMESPACE, '--values', '-'];
  return run('helm', args, JSON.stringify({ image: 'mendlog:test', ...values }));
}

export function render(values: Values): Manifest[] {
  return parseYaml(renderText(values));
}

export function ofKind<Kind extends keyof Kinds>(
  manifests: readonly Manifest[],
  kind: Kind,
): (Manifest & Kinds[Kind])[] {
  return manifests.filter((manifest): manifest is Manifest & Kinds[Kind] => manifest.kind === kind);
}

export function selects(selector: Labels, labels: Labels): boolean {
  return Object.entries(selector).every(([key, value]) => labels[key] === value);
}
