// An installation of the chart, in a namespace of its own.
import { randomUUID } from 'node:crypto';
import { CHART, type Values } from '../../system/support/chart.ts';
import { Application } from './application.ts';
import type { Enclosure } from './enclosure.ts';

/** The chart's own requests would leave no room for a fourth node on two cores. */
const resources = { requests: { cpu: '50m', memory: '128Mi' } };
export const IMAGES = 'docker.io/library/mendlog';
const DEFAULTS = { image: `${IMAGES}:current`, plaintext: true, resources };

export class HelmRelease implements AsyncDisposable {
  readonly namespace = `test-${randomUUID().slice(0, 8)}`;
  readonly #enclosure: Enclosure;
  #values: Values = DEFAULTS;

  private constructor(enclosure: Enclosure) {
    this.#enclosure = enclosure;
  }

  /** Creates the namespace, and makes it the default of `kubectl` and `helm`. */
  static async prepare(enclosure: Enclosure): Promise<HelmRelease> {
    const release = new HelmRelease(enclosure);
    const { namespace } = release;
    await enclosure.run(
      `kubectl create namespace ${namespace}; kubectl config set-context --current --namespace ${namespace}`,
    );
    return release;
  }

  /** Installs or upgrades, with these changes to the earlier values. By default it waits until all pods are ready. */
  async apply(changes: Values, { chart = CHART, waits = true } = {}): Promise<void> {
    this.#values = { ...this.#values, ...changes };
    const file = this.#enclosure.write('values.json', this.#values);
    await this.#enclosure.run(
      `helm upgrade --install mendlog ${chart} --values ${file} ${waits ? '--wait --timeout 180s' : ''}`,
    );
  }

  /** Removes the release and the nodes' volumes. The cluster secret stays. */
  async uninstall(): Promise<void> {
    await this.#enclosure.run(
      'helm uninstall mendlog --wait; kubectl delete pvc --selector app.kubernetes.io/name=mendlog',
    );
  }

  urlOf(service: string): string {
    return `http://${service}.${this.namespace}.svc:8080`;
  }

  /** Runs a command as the manual does, in the first pod. */
  async mendlog(args: string): Promise<string> {
    return await this.#enclosure.run(`kubectl exec mendlog-0 -- mendlog ${args}`);
  }

  async application(): Promise<Application> {
    const token = await this.mendlog(`token create --read '*' --append '*'`);
    return new Application(this.#enclosure, this.urlOf('mendlog'), token);
  }

  /** Starts a Job from a CronJob, and resolves to the outcome and log of its first attempt. */
  async runJob(cronJob: string): Promise<string> {
    const first = `kubectl get pod --selector job-name=once --sort-by .metadata.creationTimestamp --output jsonpath`;
    await this.#enclosure.run(`kubectl create job --from=cronjob/${cronJob} once`);
    const phase = await this.#enclosure.until(`${first}='{.items[0].status.phase}'`, /Succeeded|Failed/);
    const log = await this.#enclosure.run(`kubectl logs $(${first}='{.items[0].metadata.name}')`);
    await this.#enclosure.run('kubectl delete job once --cascade=foreground');
    return `${phase}: ${log}`;
  }

  /** The state and logs of the pods, to explain a failure. */
  async describe(): Promise<string> {
    return await this.#enclosure.run(`
      kubectl get pods --output wide
      kubectl get events --field-selector type=Warning | tail -20
      kubectl logs --selector app.kubernetes.io/name=mendlog --prefix --tail 40 --ignore-errors || true`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#enclosure.run(
      'kubectl delete statefulsets,deployments,cronjobs,jobs --all --cascade=foreground',
    );
  }
}
