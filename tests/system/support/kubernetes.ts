// A stand-in for Kubernetes that runs rendered manifests as processes: the workload controllers, DNS for headless
// Services, and routing for the others. Every pod gets a new address. Needs root.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { type Manifest, NAMESPACE, ofKind, type PodTemplate, selects } from './chart.js';
import { type Host, Network, outputOf, startContainer } from './namespaces.js';
import { Pod } from './pod.js';

interface WantedPod {
  readonly name: string;
  readonly template: PodTemplate;
  readonly claims: readonly string[];
  /** Whether the next pod is created only once this one is ready. */
  readonly isOrdered: boolean;
}

export class Kubernetes implements AsyncDisposable {
  readonly secrets = new Map<string, Readonly<Record<string, string>>>();
  /** The zone of the machine that runs a pod, if it has one. */
  readonly zones = new Map<string, string>();
  readonly #network = new Network();
  readonly #client = this.#network.addHost();
  readonly #pods = new Map<string, Pod>();
  /** The address of each name. It stays stale until the next pod of that name has started, as in a DNS cache. */
  readonly #records = new Map<string, string>();
  readonly #folder: string;
  #manifests: readonly Manifest[] = [];

  constructor(folder: string) {
    this.#folder = folder;
    this.#writeHosts();
  }

  get pods(): Pod[] {
    return [...this.#pods.values()];
  }

  pod(name: string): Pod {
    const pod = this.#pods.get(name);
    if (pod === undefined) throw new Error(`there is no pod ${name}`);
    return pod;
  }

  /**
   * Scales, then replaces outdated pods one at a time from the highest ordinal down, and calls `whileDown` for each.
   * Waits until new pods have started, and until replaced ones are ready. Resolves to the names of those replaced.
   */
  async apply(manifests: readonly Manifest[], whileDown = async () => {}): Promise<string[]> {
    this.#manifests = manifests;
    // Helm's lookup keeps a Secret that exists.
    for (const { metadata, data } of ofKind(manifests, 'Secret')) {
      const files = Object.entries(data).map(([key, value]) => [key, atob(value)]);
      if (!this.secrets.has(metadata.name)) this.secrets.set(metadata.name, Object.fromEntries(files));
    }
    const wanted = wantedPods(manifests);
    for (const name of this.#pods.keys())
      if (!wanted.some((one) => one.name === name)) await this.#delete(name);
    const created: Pod[] = [];
    for (const one of wanted.filter(({ name }) => !this.#pods.has(name))) {
      const pod = this.#create(one);
      created.push(pod);
      if (one.isOrdered) await this.#publish(pod).then(() => pod.until('readinessProbe'));
    }
    await Promise.all(created.map((pod) => this.#publish(pod)));
    const outdated = wanted
      .filter(({ name, template }) => !isDeepStrictEqual(template, this.pod(name).options.template))
      .reverse();
    for (const one of outdated) {
      await this.#delete(one.name);
      await whileDown();
      const pod = this.#create(one);
      await this.#publish(pod);
      await pod.until('readinessProbe');
    }
    return outdated.map(({ name }) => name);
  }

  async untilReady(): Promise<void> {
    for (const pod of this.pods) await pod.until('readinessProbe');
  }

  /** Like `kubectl create job --from`, with one attempt. Resolves to the output, or rejects with the error. */
  async runJob(name: string): Promise<string> {
    const cronJob = ofKind(this.#manifests, 'CronJob').find(({ metadata }) => metadata.name === name);
    if (cronJob === undefined) throw new Error(`there is no CronJob ${name}`);
    const { template } = cronJob.spec.jobTemplate.spec;
    const pod = this.#create({ name, template, claims: [], isOrdered: false });
    return await pod.untilCompleted().finally(() => this.#pods.delete(name));
  }

  /** A host on the pods' network, for a server that the chart does not run. */
  addHost(): Host {
    return this.#network.addHost();
  }

  deleteClaim(name: string): void {
    rmSync(join(this.#folder, name), { recursive: true });
  }

  /** The `address:port` of each pod that a Service routes to. */
  async endpointsOf(service: string): Promise<string[]> {
    const spec = ofKind(this.#manifests, 'Service').find(({ metadata }) => metadata.name === service)?.spec;
    if (spec === undefined) throw new Error(`there is no Service ${service}`);
    const endpoints: string[] = [];
    for (const pod of this.pods.filter(({ options }) => selects(spec.selector, options.labels)))
      if (spec.publishNotReadyAddresses || (await pod.probe('readinessProbe')) === '200 ok')
        endpoints.push(pod.endpoint(spec.ports[0].targetPort));
    return endpoints;
  }

  /** Runs a program in an application's pod, which has no secret. Resolves to the output, or rejects with the error. */
  async runClient(program: readonly string[], environment: Record<string, string> = {}): Promise<string> {
    const mounts = ['--ro-bind', this.#hostsFile, '/etc/hosts'];
    return await outputOf(startContainer(this.#client, program, { environment, mounts }), program);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _network = this.#network;
    for (const pod of this.pods) await pod[Symbol.asyncDispose]();
  }

  get #hostsFile(): string {
    return join(this.#folder, 'hosts');
  }

  #create({ name, template, claims }: WantedPod): Pod {
    const host = this.#network.addHost();
    const zone = this.zones.get(name);
    const directories = new Map(claims.map((claim) => [claim, join(this.#folder, `${claim}-${name}`)]));
    for (const { name: volume, persistentVolumeClaim: claim } of template.spec.volumes)
      if (claim) directories.set(volume, join(this.#folder, claim.claimName));
    const pod = new Pod({
      name,
      template,
      labels: { ...template.metadata.labels, ...(zone && { 'topology.kubernetes.io/zone': zone }) },
      host,
      kubelet: this.#client,
      secrets: this.secrets,
      claims: directories,
      folder: join(this.#folder, host.address),
      hostsFile: this.#hostsFile,
    });
    this.#pods.set(name, pod);
    return pod;
  }

  /** Waits until a pod has started, and gives it a name under the StatefulSet's Service. */
  async #publish(pod: Pod): Promise<void> {
    await pod.untilStarted();
    const { name, labels, host } = pod.options;
    for (const { metadata, spec } of ofKind(this.#manifests, 'Service')) {
      const isGoverning = ofKind(this.#manifests, 'StatefulSet').some(
        (set) => set.spec.serviceName === metadata.name,
      );
      if (!isGoverning || spec.clusterIP !== 'None' || !selects(spec.selector, labels)) continue;
      if (!spec.publishNotReadyAddresses) await pod.until('readinessProbe');
      this.#records.set(`${name}.${metadata.name}.${NAMESPACE}.svc.cluster.local`, host.address);
      this.#writeHosts();
    }
  }

  #writeHosts(): void {
    const lines = [...this.#records].map(([name, address]) => `${address.padEnd(15)} ${name}\n`);
    // Overwrites without truncating, so that a pod never reads an empty file. The text never gets shorter.
    writeFileSync(this.#hostsFile, lines.join(''), { flag: lines.length === 0 ? 'w' : 'r+' });
  }

  async #delete(name: string): Promise<void> {
    const pod = this.pod(name);
    expect(await pod.terminate(), `${name} after SIGTERM`).toMatchObject({ status: 0 });
    this.#pods.delete(name);
    this.#network.removeHost(pod.options.host);
  }
}

function wantedPods(manifests: readonly Manifest[]): WantedPod[] {
  const sets = ofKind(manifests, 'StatefulSet').map(({ metadata, spec }) => ({
    metadata,
    spec,
    claims: spec.volumeClaimTemplates.map((claim) => claim.metadata.name),
    isOrdered: spec.podManagementPolicy !== 'Parallel',
  }));
  const deployments = ofKind(manifests, 'Deployment').map((one) => ({
    ...one,
    claims: [],
    isOrdered: false,
  }));
  return [...sets, ...deployments].flatMap(({ metadata, spec: { replicas, template }, claims, isOrdered }) =>
    Array.from({ length: replicas }, (_, i) => ({
      name: `${metadata.name}-${i}`,
      template,
      claims,
      isOrdered,
    })),
  );
}
