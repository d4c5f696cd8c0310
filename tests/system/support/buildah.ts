// Builds and runs ops/Dockerfile with Buildah, which needs no daemon. Needs root, and `scripts/install-tools.sh buildah`.
import { mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { type Command, startCommand } from '@mendlog/test-support/command';
import { OPS, outputOf, run } from './namespaces.ts';
import { ROOT } from './project.ts';

type Environment = Readonly<Record<string, string>>;

const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'mendlog');
const NAME = 'mendlog';
/** Buildah's default limits may be above those that this process is allowed. */
const ISOLATION = ['--isolation=chroot', '--ulimit=nofile=4096:4096', '--ulimit=nproc=4096:4096'];
/** Options of `unshare`, with which no process or mount outlives a command. */
const CONTAINED = ['--pid', '--kill-child', '--mount-proc'];

export class Image {
  /** The arguments of `unshare` that run Buildah on a store of its own. */
  readonly #buildah: readonly string[];

  private constructor(folder: string) {
    this.#buildah = [...CONTAINED, 'buildah', `--root=${folder}/images`, `--runroot=${folder}/run`];
  }

  /** Only the stages that install npm packages get a network, since the others are rarely cached. */
  static async build(folder: string): Promise<Image> {
    const image = new Image(folder);
    image.#importBase('node:26-bookworm-slim', 'base-image');
    image.#importBase('rust:1.100-slim-bookworm', 'rust-image');
    const build = [
      ...[...image.#buildah, 'build', ...ISOLATION, '--layers', '--pull-never', '--format=docker'],
      ...[`--file=${OPS}/Dockerfile`, `--ignorefile=${OPS}/Dockerfile.dockerignore`],
    ];
    const online = [...build, ...npmVolumes(folder)];
    for (const args of [
      [...online, '--target=dependencies', ROOT],
      [...online, '--target=tools', ROOT],
      ['--net', ...build, `--tag=${NAME}`, ROOT],
    ])
      await outputOf(startCommand('unshare', args), args);
    return image;
  }

  /** Like `docker run --network host`. */
  run(args: readonly string[], environment: Environment): Command {
    const { Docker } = JSON.parse(this.#call('inspect', '--type=image', NAME));
    return this.exec([...Docker.config.Entrypoint, ...args], environment);
  }

  /** Runs a program instead of the entry point, in a new container. */
  exec(command: readonly string[], environment: Environment = {}): Command {
    const container = this.#call('from', ...ISOLATION, '--pull-never', NAME);
    const variables = Object.entries(environment).map(([name, value]) => `--env=${name}=${value}`);
    const args = ['run', '--isolation=chroot', ...variables, container, '--', ...command];
    return startCommand('unshare', [...this.#buildah, ...args]);
  }

  #importBase(name: string, folder: string): void {
    const container = this.#call('from', 'scratch');
    this.#call('add', container, join(CACHE, folder, 'root.tar'), '/');
    this.#call('config', '--env=PATH=/usr/local/bin:/usr/sbin:/usr/bin', container);
    // conda-forge's OpenSSL would look in the directory where it was installed.
    this.#call('config', '--env=OPENSSL_CONF=/dev/null', container);
    this.#call('commit', '--rm', '--format=docker', container, name);
  }

  #call(...args: string[]): string {
    return run('unshare', [...this.#buildah, ...args]).trim();
  }
}

/** Gives npm in the image the registry, certificates and cache that it has on this machine. */
function npmVolumes(folder: string): string[] {
  const setting = (name: string) => run('npm', ['config', 'get', name]).trim();
  const cache = setting('cache');
  mkdirSync(cache, { recursive: true });
  const settings = [
    `registry=${setting('registry')}`,
    'cache=/npm/cache',
    'prefer-offline=true',
    'audit=false',
    'update-notifier=false',
  ];
  const volumes = [`${folder}/npmrc:/usr/local/etc/npmrc:ro`, `${cache}:/npm/cache`];
  const certificates = [setting('cafile'), process.env.NODE_EXTRA_CA_CERTS].find(
    (file) => file && file !== 'null',
  );
  if (certificates !== undefined) {
    settings.push('cafile=/npm/ca.pem');
    volumes.push(`${certificates}:/npm/ca.pem:ro`);
  }
  writeFileSync(join(folder, 'npmrc'), settings.join('\n'));
  return volumes.map((volume) => `--volume=${volume}`);
}
