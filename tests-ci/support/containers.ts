// Runs the services of ops/compose.yaml without a container engine. Each gets its own network address, PID
// namespace and root directory with its volumes and the program. Needs root, `ip`, `bwrap` and `setpriv`.
import { spawnSync } from 'node:child_process';
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type Command, type Ending, startCommand } from '../../tests/support/command.js';

const ROOT = resolve(import.meta.dirname, '../..');
const OPS = join(ROOT, 'ops');
/** The id of the user `node` in the Node.js images. */
const USER = 1000;
const SUBNET = '10.77.0';

export interface Service {
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Each as `source:target`, or `source:target:ro`. */
  readonly volumes?: readonly string[];
  readonly healthcheck?: { readonly test?: readonly string[] };
}

export function readServices(): Readonly<Record<string, Service>> {
  const toJson = 'import json, sys, yaml; json.dump(yaml.safe_load(sys.stdin), sys.stdout)';
  // Variables have their defaults.
  const text = readFileSync(join(OPS, 'compose.yaml'), 'utf8').replace(/\$\{\w+:-(\w+)\}/g, '$1');
  return JSON.parse(run('python3', ['-c', toJson], text)).services;
}

/** The defaults from ops/Dockerfile, which a service may override. */
function readImage() {
  const text = readFileSync(join(OPS, 'Dockerfile'), 'utf8').replaceAll('\\\n', '');
  const match = (pattern: RegExp): string => {
    const value = pattern.exec(text)?.[1];
    if (value === undefined) throw new Error(`ops/Dockerfile does not match ${pattern}`);
    return value;
  };
  const variables = match(/^ENV (.*)$/m).split(' ');
  return {
    environment: Object.fromEntries(variables.map((variable) => variable.split('=') as [string, string])),
    entrypoint: JSON.parse(match(/^ENTRYPOINT (.*)$/m)) as string[],
    command: JSON.parse(match(/^CMD (.*)$/m)) as string[],
    healthcheck: JSON.parse(match(/^HEALTHCHECK .*?CMD (.*)$/m)) as string[],
  };
}

export class Containers implements Disposable {
  readonly #services: Readonly<Record<string, Service>>;
  readonly #image = readImage();
  readonly #folder: string;
  readonly #networks: string[] = [];

  /** Volumes are stored in the folder. An extra host, `outside`, cannot resolve the service names. */
  constructor(services: Readonly<Record<string, Service>>, folder: string) {
    this.#services = services;
    this.#folder = folder;
    const hub = this.#addNetwork('hub');
    ip('-n', hub, 'link', 'add', 'name', 'hub0', 'type', 'bridge');
    ip('-n', hub, 'link', 'set', 'hub0', 'up');
    for (const name of ['outside', ...Object.keys(services)]) {
      const network = this.#addNetwork(name);
      ip('-n', network, 'link', 'add', 'eth0', 'type', 'veth', 'peer', 'name', name, 'netns', hub);
      ip('-n', hub, 'link', 'set', name, 'master', 'hub0', 'up');
      ip('-n', network, 'address', 'add', `${this.addressOf(name)}/24`, 'dev', 'eth0');
      for (const link of ['lo', 'eth0']) ip('-n', network, 'link', 'set', link, 'up');
    }
    const hosts = Object.keys(services).map((name) => `${this.addressOf(name)} ${name}\n`);
    writeFileSync(join(folder, 'hosts'), hosts.join(''));
  }

  addressOf(name: string): string {
    return `${SUBNET}.${Object.keys(this.#services).indexOf(name) + 2}`;
  }

  /** Starts a service's container as the image and compose file define it, or with another program. */
  start(name: string, program?: readonly string[]): Command {
    const { entrypoint = this.#image.entrypoint, command = this.#image.command } = this.#serviceOf(name);
    return this.#startIn(name, program ?? [...entrypoint, ...command]);
  }

  /** SIGTERM to the first process of a container, as `docker stop` sends it. */
  async stop({ pid, ended }: Command): Promise<Ending> {
    const [child] = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ');
    process.kill(Number(child), 'SIGTERM');
    return await ended;
  }

  /** Exits with 0 if the service is healthy. */
  async checkHealth(name: string): Promise<Ending> {
    const [, ...given] = this.#serviceOf(name).healthcheck?.test ?? ['CMD', ...this.#image.healthcheck];
    await using command = this.#startIn(name, given);
    return await command.ended;
  }

  /** Runs a program in a service's network, or `outside`. Returns its output or rejects with its error. */
  async ask(from: string, ...program: string[]): Promise<string> {
    await using command = this.#startIn(from, program);
    const { status, stdout, stderr } = await command.ended;
    if (status !== 0) throw new Error(`${program.join(' ')}: ${stderr}`);
    return stdout;
  }

  [Symbol.dispose](): void {
    for (const network of this.#networks) ip('netns', 'delete', network);
  }

  #serviceOf(name: string): Service {
    const service = this.#services[name];
    if (service === undefined) throw new Error(`ops/compose.yaml has no service ${name}`);
    return service;
  }

  #addNetwork(name: string): string {
    const network = `mendlog-${process.pid}-${name}`;
    ip('netns', 'add', network);
    this.#networks.push(network);
    return network;
  }

  #startIn(name: string, command: readonly string[]): Command {
    const { environment, volumes = [] } = this.#services[name] ?? {};
    const variables = { ...this.#image.environment, ...environment, PATH: '/image:/usr/bin:/bin' };
    // Parent directories that bwrap creates implicitly are accessible only to root, hence each `--dir`.
    const root = [
      '--perms 1777 --tmpfs /tmp --proc /proc --dev /dev --dir /etc --dir /image --ro-bind /usr /usr',
      '--symlink usr/bin /bin --symlink usr/lib /lib --symlink usr/lib64 /lib64',
      '--symlink /checkout/dist/cli/main.js /image/mendlog',
    ];
    return startCommand('ip', [
      ...['netns', 'exec', `mendlog-${process.pid}-${name}`],
      ...['bwrap', '--unshare-pid', '--as-pid-1', '--clearenv', ...root.join(' ').split(' ')],
      ...['--ro-bind', ROOT, '/checkout', '--ro-bind', process.execPath, '/image/node'],
      ...(name === 'outside' ? [] : ['--ro-bind', join(this.#folder, 'hosts'), '/etc/hosts']),
      ...volumes.flatMap((volume) => this.#mount(volume)),
      ...Object.entries(variables).flatMap(([key, value]) => ['--setenv', key, value]),
      ...['--cap-add', 'CAP_SETUID', '--cap-add', 'CAP_SETGID'],
      ...['setpriv', `--reuid=${USER}`, `--regid=${USER}`, '--clear-groups', ...command],
    ]);
  }

  #mount(volume: string): string[] {
    const [source = '', target = '', mode] = volume.split(':');
    const bind = mode === 'ro' ? '--ro-bind' : '--bind';
    if (source.startsWith('.')) return ['--dir', dirname(target), bind, join(OPS, source), target];
    const folder = join(this.#folder, source);
    mkdirSync(folder, { recursive: true });
    chownSync(folder, USER, USER);
    return [bind, folder, target];
  }
}

function ip(...args: string[]): void {
  run('ip', args);
}

/** Returns the command's output, or throws its error message. */
function run(program: string, args: readonly string[], input = ''): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { input, encoding: 'utf8' });
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr}`);
  return stdout;
}
