// Runs the services of ops/compose.yaml without a container engine, each on its own host. Needs root.
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Command, Ending } from '@mendlog/test-support/command';
import {
  type Host,
  IMAGE_USER,
  Network,
  OPS,
  outputOf,
  parseYaml,
  readImage,
  startContainer,
  stopContainer,
} from './namespaces.js';

export interface Service {
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Each as `source:target`, or `source:target:ro`. */
  readonly volumes?: readonly string[];
  /** Each as `address:host port:container port`. */
  readonly ports?: readonly string[];
  readonly restart?: string;
  readonly network_mode?: string;
  readonly healthcheck?: { readonly test?: readonly string[] };
}

export function readServices(): Readonly<Record<string, Service>> {
  // Variables have their defaults.
  const text = readFileSync(join(OPS, 'compose.yaml'), 'utf8').replace(/\$\{\w+:-(\w+)\}/g, '$1');
  return parseYaml<{ services: Record<string, Service> }>(text)[0]?.services ?? {};
}

export class Containers implements Disposable {
  readonly #services: Readonly<Record<string, Service>>;
  readonly #image = readImage();
  readonly #folder: string;
  readonly #network = new Network();
  readonly #hosts = new Map<string, Host>();

  /** Volumes are stored in the folder. An extra host, `outside`, cannot resolve the service names. */
  constructor(services: Readonly<Record<string, Service>>, folder: string) {
    this.#services = services;
    this.#folder = folder;
    for (const name of ['outside', ...Object.keys(services)]) this.#hosts.set(name, this.#network.addHost());
    const hosts = Object.keys(services).map((name) => `${this.addressOf(name)} ${name}\n`);
    writeFileSync(join(folder, 'hosts'), hosts.join(''));
  }

  addressOf(name: string): string {
    return this.#hostOf(name).address;
  }

  /** Starts a service's container as the image and compose file define it, or with another program. */
  start(name: string, program?: readonly string[]): Command {
    const { entrypoint = this.#image.entrypoint, command = this.#image.command } = this.#serviceOf(name);
    return this.#startIn(name, program ?? [...entrypoint, ...command]);
  }

  /** SIGTERM to the first process of a container, as `docker stop` sends it. */
  async stop(command: Command): Promise<Ending> {
    return await stopContainer(command);
  }

  /** Exits with 0 if the service is healthy. */
  async checkHealth(name: string): Promise<Ending> {
    const [, ...given] = this.#serviceOf(name).healthcheck?.test ?? ['CMD', ...this.#image.healthcheck];
    await using command = this.#startIn(name, given);
    return await command.ended;
  }

  /** Runs a program in a service's network, or `outside`. Returns its output or rejects with its error. */
  async ask(from: string, ...program: string[]): Promise<string> {
    return await outputOf(this.#startIn(from, program), program);
  }

  [Symbol.dispose](): void {
    this.#network[Symbol.dispose]();
  }

  #serviceOf(name: string): Service {
    const service = this.#services[name];
    if (service === undefined) throw new Error(`ops/compose.yaml has no service ${name}`);
    return service;
  }

  #hostOf(name: string): Host {
    const host = this.#hosts.get(name);
    if (host === undefined) throw new Error(`ops/compose.yaml has no service ${name}`);
    return host;
  }

  #startIn(name: string, command: readonly string[]): Command {
    const { environment, volumes = [] } = this.#services[name] ?? {};
    const mounts = [
      ...(name === 'outside' ? [] : ['--ro-bind', join(this.#folder, 'hosts'), '/etc/hosts']),
      ...volumes.flatMap((volume) => this.#mount(volume)),
    ];
    return startContainer(this.#hostOf(name), command, { environment, mounts });
  }

  #mount(volume: string): string[] {
    const [source = '', target = '', mode] = volume.split(':');
    const bind = mode === 'ro' ? '--ro-bind' : '--bind';
    if (source.startsWith('.')) return ['--dir', dirname(target), bind, join(OPS, source), target];
    const folder = join(this.#folder, source);
    mkdirSync(folder, { recursive: true });
    chownSync(folder, IMAGE_USER, IMAGE_USER);
    return [bind, folder, target];
  }
}
