// One pod, run from its template as a kubelet would: command, variables, user, volumes and probes.
import { chmodSync, chownSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Command, type Ending, startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import type { Container, Labels, PodTemplate, ProbeName } from './chart.js';
import {
  type ContainerOptions,
  type Host,
  outputOf,
  readImage,
  startContainer,
  stopContainer,
} from './namespaces.js';

type Secrets = ReadonlyMap<string, Readonly<Record<string, string>>>;

export interface PodOptions {
  readonly name: string;
  readonly template: PodTemplate;
  /** The labels of the template, and those that Kubernetes adds. */
  readonly labels: Labels;
  readonly host: Host;
  /** Where the probes come from. */
  readonly kubelet: Host;
  readonly secrets: Secrets;
  /** The directory of each persistent volume, by name. */
  readonly claims: ReadonlyMap<string, string>;
  /** A new directory for the other volumes. */
  readonly folder: string;
  /** Stands in for DNS. */
  readonly hostsFile: string;
}

export class Pod implements AsyncDisposable {
  readonly options: PodOptions;
  readonly #container: Container;
  readonly #containerOptions: ContainerOptions;
  readonly #process: Command;
  #hasEnded = false;

  constructor(options: PodOptions) {
    const { containers, securityContext } = options.template.spec;
    this.options = options;
    this.#container = containers[0];
    this.#containerOptions = {
      environment: this.#environment(),
      mounts: [
        ...['--ro-bind', options.hostsFile, '/etc/hosts', '--unshare-uts', '--hostname', options.name],
        ...this.#container.volumeMounts.flatMap(({ name, mountPath, readOnly }) => [
          readOnly ? '--ro-bind' : '--bind',
          this.#volume(name),
          mountPath,
        ]),
        ...['--remount-ro', '/'],
      ],
      user: securityContext.runAsUser,
      group: securityContext.runAsGroup,
    };
    const image = readImage();
    const { command, args = command === undefined ? image.command : [] } = this.#container;
    const program = [...(command ?? image.entrypoint), ...args];
    this.#process = startContainer(options.host, program, this.#containerOptions);
    void this.#process.ended.then(() => {
      this.#hasEnded = true;
    });
  }

  get log(): string {
    return this.#process.stderr;
  }

  /** The address and number of a named port. */
  endpoint(port: string): string {
    const number = this.#container.ports.find(({ name }) => name === port)?.containerPort;
    if (number === undefined) throw new Error(`${this.options.name} has no port ${port}`);
    return `${this.options.host.address}:${number}`;
  }

  /** Resolves to the status and body, such as "200 ok". */
  async probe(name: ProbeName): Promise<string> {
    const { path, port } = this.#container[name].httpGet;
    const curl = ['curl', '--silent', '--noproxy', '*', '--max-time', '5', '--write-out', '%{http_code}'];
    const args = ['netns', 'exec', this.options.kubelet.namespace, ...curl, this.endpoint(port) + path];
    await using command = startCommand('ip', args);
    const { stdout } = await command.ended;
    return `${stdout.slice(-3)} ${stdout.slice(0, -3).trim()}`;
  }

  /** Waits for the first output, since probing a process that is still loading only slows it down. */
  async untilStarted(): Promise<void> {
    await eventually(
      `${this.options.name} to listen`,
      () => this.#process.stdout !== '' || this.#hasEnded,
      Boolean,
    );
    await this.until('startupProbe');
  }

  /** Rejects at once if the process ends, where a kubelet would restart it. */
  async until(name: ProbeName, expected = '200 ok'): Promise<void> {
    await eventually(
      `${name} of ${this.options.name} to return ${expected}`,
      () => this.probe(name),
      (seen) => seen === expected || this.#hasEnded,
    );
    if (this.#hasEnded) throw new Error(`${this.options.name} has ended: ${this.log}`);
  }

  /** Like `kubectl exec`. Resolves to the output, or rejects with the error. */
  async exec(...program: string[]): Promise<string> {
    return await outputOf(startContainer(this.options.host, program, this.#containerOptions), program);
  }

  /** For the pod of a Job. Resolves to the output, or rejects with the error. */
  async untilCompleted(): Promise<string> {
    return await outputOf(this.#process, [this.options.name]);
  }

  pause(): void {
    this.#process.killGroup('SIGSTOP');
  }

  resume(): void {
    this.#process.killGroup('SIGCONT');
  }

  async terminate(): Promise<Ending> {
    return this.#hasEnded ? await this.#process.ended : await stopContainer(this.#process);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process[Symbol.asyncDispose]();
  }

  /** A value can refer to an earlier variable as $(NAME). A missing label is empty. */
  #environment(): Record<string, string> {
    const environment: Record<string, string> = {};
    const field = (path: string): string => {
      if (path === 'metadata.name') return this.options.name;
      const label = /^metadata\.labels\['(.+)'\]$/.exec(path)?.[1];
      if (label === undefined) throw new Error(`the field ${path} is not supported`);
      return this.options.labels[label] ?? '';
    };
    for (const { secretRef } of this.#container.envFrom ?? [])
      Object.assign(environment, this.#secret(secretRef.name));
    for (const { name, value = '', valueFrom } of this.#container.env)
      environment[name] = valueFrom
        ? field(valueFrom.fieldRef.fieldPath)
        : value.replace(/\$\((\w+)\)/g, (reference, other) => environment[other] ?? reference);
    return environment;
  }

  #secret(name: string): Readonly<Record<string, string>> {
    const entries = this.options.secrets.get(name);
    if (entries === undefined) throw new Error(`there is no Secret ${name}`);
    return entries;
  }

  /** Returns a volume's directory. It belongs to root, and the pod has access only through fsGroup. */
  #volume(name: string): string {
    const { template, claims, folder } = this.options;
    const { fsGroup } = template.spec.securityContext;
    const volume = template.spec.volumes.find((one) => one.name === name);
    const directory = claims.get(name) ?? (volume && join(folder, name));
    if (directory === undefined) throw new Error(`there is no volume ${name}`);
    mkdirSync(directory, { recursive: true });
    chownSync(directory, 0, fsGroup);
    chmodSync(directory, 0o2775);
    if (volume?.secret === undefined) return directory;
    const { secretName, defaultMode } = volume.secret;
    for (const [key, content] of Object.entries(this.#secret(secretName)))
      writeFileSync(join(directory, key), content, { mode: defaultMode });
    return directory;
  }
}
