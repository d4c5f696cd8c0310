// Runs programs in Linux namespaces, without a container engine. A container gets a host of its own on a private
// network, a PID namespace, and a root directory with its mounts and the program. Needs root, `ip`, `bwrap` and `setpriv`.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Command, type Ending, startCommand } from '@mendlog/test-support/command';

const ROOT = resolve(import.meta.dirname, '../../..');
export const OPS = join(ROOT, 'ops');
/** The id of the user `node` in the Node.js images. */
export const IMAGE_USER = 1000;
const SUBNET = '10.77.0';

export interface Host {
  readonly namespace: string;
  readonly address: string;
}

/** The packets from and to a host. The other fields narrow them down. */
export interface Packets {
  readonly of: Host;
  readonly with?: Host;
  /** A TCP port of the first host. */
  readonly port?: number;
  /** A random share of them. */
  readonly percent?: number;
}

interface ContainerOptions {
  /** Arguments for bwrap. */
  readonly mounts: readonly string[];
  readonly user: number;
  readonly group: number;
}

/** Network namespaces on one bridge, with no route to anywhere else. */
export class Network implements Disposable {
  readonly #namespaces = new Set<string>();
  readonly #hub = this.#addNamespace('hub');
  #lastHost = 1;
  #dropped: readonly Packets[] = [];

  constructor() {
    ip('-n', this.#hub, 'link', 'add', 'name', 'hub0', 'type', 'bridge');
    ip('-n', this.#hub, 'link', 'set', 'hub0', 'up');
  }

  /** No address is used twice. With a `pid`, the host is the network namespace of that process. */
  addHost(pid?: number): Host {
    const link = `host${++this.#lastHost}`;
    const namespace = this.#addNamespace(link, pid);
    const address = `${SUBNET}.${this.#lastHost}`;
    ip('-n', namespace, 'link', 'add', 'eth0', 'type', 'veth', 'peer', 'name', link, 'netns', this.#hub);
    ip('-n', this.#hub, 'link', 'set', link, 'master', 'hub0', 'up');
    ip('-n', namespace, 'address', 'add', `${address}/24`, 'dev', 'eth0');
    for (const own of ['lo', 'eth0']) ip('-n', namespace, 'link', 'set', own, 'up');
    return { namespace, address };
  }

  /** The bridge drops them without notice to either end. Needs `nft`. */
  dropPackets(packets: Packets): void {
    this.restore([...this.#dropped, packets]);
  }

  /** Delivers all packets again, except these. */
  restore(except: readonly Packets[] = []): void {
    this.#dropped = except;
    const commands = [
      'add table bridge faults',
      'add chain bridge faults forward { type filter hook forward priority 0; }',
      'flush chain bridge faults forward',
      ...except.flatMap(matchesOf).map((match) => `add rule bridge faults forward ${match} drop`),
    ];
    ip('netns', 'exec', this.#hub, 'nft', commands.join('\n'));
  }

  [Symbol.dispose](): void {
    for (const namespace of this.#namespaces) ip('netns', 'delete', namespace);
  }

  #addNamespace(name: string, pid?: number): string {
    const namespace = `mendlog-${process.pid}-${name}`;
    if (pid === undefined) ip('netns', 'add', namespace);
    else ip('netns', 'attach', namespace, `${pid}`);
    this.#namespaces.add(namespace);
    return namespace;
  }
}

/** An nftables expression for each direction. */
function matchesOf({ of, with: other, port, percent }: Packets): string[] {
  const match = (near: 's' | 'd', far: 's' | 'd'): string =>
    [
      `ip ${near}addr ${of.address}`,
      other === undefined ? '' : `ip ${far}addr ${other.address}`,
      port === undefined ? '' : `tcp ${near}port ${port}`,
      percent === undefined ? '' : `numgen random mod 100 < ${percent}`,
    ].join(' ');
  return [match('s', 'd'), match('d', 's')];
}

export function startContainer(
  host: Host,
  command: readonly string[],
  { mounts, user, group }: ContainerOptions,
): Command {
  // Parent directories that bwrap creates implicitly are accessible only to root, hence each `--dir`.
  const root = [
    '--perms 1777 --tmpfs /tmp --proc /proc --dev /dev --dir /etc --dir /image --ro-bind /usr /usr',
    '--symlink usr/bin /bin --symlink usr/lib /lib --symlink usr/lib64 /lib64',
    '--symlink /checkout/dist/cli/main.js /image/mendlog',
  ];
  return startCommand('ip', [
    ...['netns', 'exec', host.namespace],
    ...['bwrap', '--unshare-pid', '--as-pid-1', '--clearenv', ...root.join(' ').split(' ')],
    ...['--ro-bind', ROOT, '/checkout', '--ro-bind', process.execPath, '/image/node', ...mounts],
    ...['--setenv', 'PATH', '/usr/bin:/bin'],
    ...['--cap-add', 'CAP_SETUID', '--cap-add', 'CAP_SETGID'],
    ...['setpriv', `--reuid=${user}`, `--regid=${group}`, '--clear-groups', ...command],
  ]);
}

/** SIGTERM to the first process of a container, as an engine sends it. */
export async function stopContainer({ pid, ended }: Command): Promise<Ending> {
  const [child] = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ');
  // Signalling process 0 would end the test itself.
  if (child) process.kill(Number(child), 'SIGTERM');
  return await ended;
}

/** Resolves to the output of a command, or rejects with its error. */
export async function outputOf(command: Command, program: readonly string[]): Promise<string> {
  await using running = command;
  const { status, stdout, stderr } = await running.ended;
  if (status !== 0) throw new Error(`${program.join(' ')}: ${stderr}`);
  return stdout;
}

/** Returns the documents of a YAML text. */
export function parseYaml<Document>(text: string): Document[] {
  const toJson =
    'import json, sys, yaml; json.dump(list(filter(None, yaml.safe_load_all(sys.stdin))), sys.stdout)';
  return JSON.parse(run('python3', ['-c', toJson], text));
}

function ip(...args: string[]): void {
  run('ip', args);
}

/** Returns the command's output, or throws its error message. */
export function run(program: string, args: readonly string[], input = ''): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { input, encoding: 'utf8' });
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr}`);
  return stdout;
}
