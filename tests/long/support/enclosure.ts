// Runs programs in the namespaces of enclosure.sh, with the engines that `scripts/install-tools.sh docker` unpacks.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { type Command, startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';

export const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'mendlog');
export const ENGINES = join(CACHE, 'engines');
export const CURL = 'curl --silent --show-error --fail-with-body --globoff --max-time 10';

const SCRIPT = join(import.meta.dirname, 'enclosure.sh');
const LIBRARIES = `${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`;
const PATH = [
  ...['bin', 'usr/bin', 'usr/sbin'].map((name) => join(ENGINES, name)),
  ...['compose', 'kubernetes', 'conda'].map((name) => join(CACHE, name, 'bin')),
  ...[dirname(process.execPath), '/usr/sbin', '/usr/bin', '/sbin', '/bin'],
].join(':');

export class Enclosure implements AsyncDisposable {
  readonly #folder = temporaryFolder();
  readonly path = this.#folder.path;
  /** Programs get no other variables, so they find no proxy, engine or cluster of the machine. */
  readonly #environment = {
    PATH,
    HOME: this.path,
    LD_LIBRARY_PATH: `${ENGINES}/usr/lib/${LIBRARIES}:${ENGINES}/lib/${LIBRARIES}`,
    XTABLES_LIBDIR: `${ENGINES}/usr/lib/${LIBRARIES}/xtables`,
    DOCKER_HOST: 'unix:///run/engine.sock',
    DOCKER_BUILDKIT: '1',
  };
  /** It ends with its standard input, and so also if the test is killed. */
  readonly #process = spawn('bash', [SCRIPT, 'open', this.path], {
    env: this.#environment,
    stdio: ['pipe', 'pipe', 'inherit'],
    detached: true,
  });
  readonly #ended = once(this.#process, 'exit');
  readonly #servers = new Set<string>();

  static async open(): Promise<Enclosure> {
    const enclosure = new Enclosure();
    const refused = enclosure.#ended.then(() =>
      Promise.reject(new Error('the enclosure could not be opened')),
    );
    await Promise.race([once(enclosure.#process.stdout, 'data'), refused]);
    return enclosure;
  }

  /** Writes a file, as JSON unless it is a text, and returns its path. */
  write(name: string, content: string | object): string {
    const file = join(this.path, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
    return file;
  }

  /** Starts a Bash script in the enclosure's folder. */
  start(script: string): Command {
    const variables = Object.entries(this.#environment).map(([name, value]) => `${name}=${value}`);
    return startCommand('env', ['-i', ...variables, 'bash', ...this.#entering(script)], { cwd: this.path });
  }

  /** Resolves to the output of a script, or rejects with its error. */
  async run(script: string): Promise<string> {
    const { status, stdout, stderr } = await this.start(script).ended;
    if (status !== 0) throw new Error(`${script}: ${stdout.slice(-4000)}${stderr.slice(-4000)}`);
    return stdout.trim();
  }

  /** Repeats a script until it succeeds with output that matches. */
  async until(script: string, pattern = /^/): Promise<string> {
    const attempt = () => this.run(`sleep 0.3; ${script}`);
    return await eventually(`${pattern} from ${script}`, attempt, (output) => pattern.test(output), 90_000);
  }

  /** Starts a program that runs until the enclosure closes, or until `stop`. */
  serve(name: string, ...words: string[]): void {
    this.#servers.add(name);
    const log = openSync(join(this.path, `${name}.log`), 'a');
    const script = `echo $$ >${name}.pid; exec ${name} ${words.join(' ')}`;
    spawn('bash', this.#entering(script), {
      cwd: this.path,
      env: this.#environment,
      stdio: ['ignore', log, log],
    });
  }

  async stop(name: string): Promise<void> {
    await this.run(`kill $(<${name}.pid); tail --pid=$(<${name}.pid) --follow /dev/null`);
  }

  /** The last lines of each server's log. */
  get logs(): string {
    const tail = (name: string) => readFileSync(join(this.path, `${name}.log`), 'utf8').slice(-1500);
    return [...this.#servers].map((name) => `== ${name}\n${tail(name)}`).join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _folder = this.#folder;
    this.#process.stdin.end();
    await this.#ended;
  }

  #entering(script: string): string[] {
    return [SCRIPT, 'enter', this.path, 'bash', '--norc', '-euo', 'pipefail', '-c', script];
  }
}
