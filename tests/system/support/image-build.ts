// Follows ops/Dockerfile without a container engine. Each stage is a root directory, in which this machine's system
// directories and Node.js stand in for the base image. Needs root, `bwrap` and `rsync`.
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { type Command, startCommand } from '../../support/command.js';
import { IMAGE_USER, OPS, outputOf, readImage, run } from './namespaces.js';
import { ROOT } from './project.js';

const PATH = '/node/bin:/usr/bin:/bin';
const BASE = [
  ...['/usr', '/bin', '/lib', '/lib64', '/etc'].flatMap((path) => ['--ro-bind-try', path, path]),
  ...['--ro-bind', resolve(process.execPath, '../..'), '/node'],
  ...'--perms 1777 --tmpfs /tmp --proc /proc --dev /dev'.split(' '),
];

/** Returns the root directory of the last stage. A step that has the sources gets no network, since it is rarely cached. */
export async function buildImage(folder: string): Promise<string> {
  const context = copyContext(join(folder, 'context'));
  let [root, workdir, hasSources] = ['', '/', false];
  for (const line of readFileSync(join(OPS, 'Dockerfile'), 'utf8').replaceAll('\\\n', '').split('\n')) {
    const [instruction, ...words] = line.split(' ');
    if (instruction === 'FROM') [root, workdir, hasSources] = [join(folder, words[2] ?? 'image'), '/', false];
    if (instruction === 'WORKDIR') workdir = resolve(workdir, ...words);
    if (instruction === 'COPY') {
      const stage = /--from=(\w+)/.exec(line)?.[1];
      const target = join(root, resolve(workdir, ...words.slice(-1)));
      mkdirSync(target, { recursive: true });
      for (const name of words.slice(stage ? 1 : 0, -1)) {
        const source = join(stage ? join(folder, stage) : context, name);
        const isDirectory = statSync(source).isDirectory();
        hasSources ||= isDirectory;
        run('cp', ['--archive', isDirectory ? `${source}/.` : source, target]);
      }
    }
    if (instruction === 'RUN') {
      // The home directory has npm's settings and cache.
      const network = hasSources ? ['--unshare-net'] : ['--bind', homedir(), homedir()];
      const args = [
        '--bind',
        root,
        '/',
        ...BASE,
        ...network,
        '--chdir',
        workdir,
        'sh',
        '-c',
        words.join(' '),
      ];
      await outputOf(startCommand('bwrap', args, { env: { PATH, NODE_PATH: '' } }), words);
    }
  }
  return root;
}

/** Like `docker run --read-only --network host`. */
export function runImage(
  root: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>>,
): Command {
  const image = readImage();
  const variables = Object.entries({ ...image.environment, ...environment });
  return startCommand('bwrap', [
    ...[
      '--ro-bind',
      root,
      '/',
      ...BASE,
      '--bind',
      join(root, 'data'),
      '/data',
      '--chdir',
      '/data',
      '--clearenv',
    ],
    ...variables.flatMap(([name, value]) => ['--setenv', name, value.replace('$PATH', PATH)]),
    ...['setpriv', `--reuid=${IMAGE_USER}`, `--regid=${IMAGE_USER}`, '--clear-groups'],
    ...[...image.entrypoint, ...args],
  ]);
}

/** Docker matches a pattern from the top of the context, and rsync only if it begins with a slash. */
function copyContext(target: string): string {
  const patterns = readFileSync(join(OPS, 'Dockerfile.dockerignore'), 'utf8').match(/^[^#\n].*/gm) ?? [];
  const excludes = patterns.map((pattern) => `--exclude=/${pattern}`.replace('/**/', ''));
  run('rsync', ['--archive', ...excludes, `${ROOT}/`, target]);
  return target;
}
