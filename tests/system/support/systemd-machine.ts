// A machine for the guides' commands: a host on a private network with its own /etc and /var. In place of systemd, it
// runs the ExecStart lines of the installed units, with their user and environment files.
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from '@mendlog/test-support/command';
import { type Host, outputOf, startContainer, stopContainer } from './namespaces.ts';

const SERVICE_USER = 900;
/** The package and its user are already there, and all machines share /root. */
const STUBS = 'npm() { :; }; useradd() { :; }; scp() { :; }';

export class Machine implements AsyncDisposable {
  readonly host: Host;
  /** Holds the machine's etc/ and var/. */
  readonly path: string;
  readonly #home: string;
  readonly #services = new Map<string, Command>();

  constructor(host: Host, folder: string) {
    this.host = host;
    this.path = join(folder, host.address);
    this.#home = join(folder, 'root');
    for (const path of [this.#home, `${this.path}/etc/systemd/system`, `${this.path}/var/lib`])
      mkdirSync(path, { recursive: true });
    writeFileSync(`${this.path}/etc/group`, `root:x:0:\nmendlog:x:${SERVICE_USER}:\n`);
    writeFileSync(
      `${this.path}/etc/passwd`,
      `root:x:0:0::/root:\nmendlog:x:${SERVICE_USER}:${SERVICE_USER}::/:\n`,
    );
  }

  /** Runs a script as root, and returns its output. A new shell begins after each systemctl line. */
  async run(script: string): Promise<string> {
    let output = '';
    for (const part of script.split(/^ *(systemctl .*)$/m)) {
      if (part.startsWith('systemctl ')) await this.#systemctl(part);
      else if (part.trim() !== '') output += await outputOf(this.start(`${STUBS}; cd\n${part}`), [part]);
    }
    return output;
  }

  start(script: string, user = 0): Command {
    const mounts = [
      ...['--bind', `${this.path}/etc`, '/etc', '--bind', `${this.path}/var`, '/var'],
      ...['--bind', this.#home, '/root', '--ro-bind', '/etc/ssl', '/etc/ssl'],
      ...['--tmpfs', '/usr/local/bin', '--symlink', '/image/mendlog', '/usr/local/bin/mendlog'],
    ];
    const shell = 'env -i HOME=/root PATH=/image:/usr/bin bash --norc -eo pipefail -c'.split(' ');
    return startContainer(this.host, [...shell, script], { mounts, user, group: user });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const service of this.#services.values()) await service[Symbol.asyncDispose]();
  }

  async #systemctl(line: string): Promise<void> {
    if (line === 'systemctl daemon-reload') return;
    const [, verb, name] = /^systemctl (enable --now|start|stop) (\S+)$/.exec(line) ?? [];
    if (name === undefined) throw new Error(`unsupported command: ${line}`);
    const unit = readFileSync(join(this.path, 'etc/systemd/system', name), 'utf8');
    if (verb === 'stop') {
      const service = this.#services.get(name);
      if (service === undefined) throw new Error(`${name} is not running`);
      await stopContainer(service);
      this.#services.delete(name);
    } else if (name.endsWith('.service')) await this.#startService(name, unit);
  }

  async #startService(name: string, unit: string): Promise<void> {
    const values = (key: string): string[] => unit.match(new RegExp(`(?<=^${key}=).*`, 'gm')) ?? [];
    const user = values('User').includes('mendlog') ? SERVICE_USER : 0;
    for (const directory of values('StateDirectory')) {
      const path = join(this.path, 'var/lib', directory);
      mkdirSync(path, { recursive: true });
      chownSync(path, user, user);
    }
    const variables = values('EnvironmentFile').map((file) => readFileSync(join(this.path, file), 'utf8'));
    for (const line of values('ExecStart')) {
      const command = this.start(['set -a', ...variables, `exec ${line}`].join('\n'), user);
      if (values('Type').includes('oneshot')) await outputOf(command, [line]);
      else this.#services.set(name, command);
    }
  }
}
