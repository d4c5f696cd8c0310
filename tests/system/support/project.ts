// An empty project outside the workspace, in which commands run as a user types them.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Command, startCommand } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect } from 'vitest';

export const ROOT = resolve(import.meta.dirname, '../../..');
export const PNPM = `npx --yes ${JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).packageManager}`;

export class Project implements Disposable {
  readonly #folder = temporaryFolder();
  readonly path = this.#folder.path;
  readonly #env: NodeJS.ProcessEnv;

  /** `node` is a directory in NODE_VERSIONS, installed by scripts/install-tools.sh. Defaults to the current Node.js. */
  constructor(node?: string) {
    const { NODE_VERSIONS, PATH } = process.env;
    this.#env = {
      PATH: node === undefined ? PATH : `${NODE_VERSIONS}/${node}/bin:${PATH}`,
      // The test runner's value would let `require` find the workspace packages.
      NODE_PATH: '',
      TMPDIR: this.path,
      npm_config_audit: 'false',
      npm_config_fund: 'false',
    };
    this.write('package.json', '{ "type": "module" }');
  }

  start(script: string): Command {
    return startCommand('bash', ['-euo', 'pipefail', '-c', script], { cwd: this.path, env: this.#env });
  }

  /** Returns the script's output. The script must succeed. */
  async run(script: string): Promise<string> {
    await using command = this.start(script);
    const { status, stdout, stderr } = await command.ended;
    expect(status, `${script}\n${stdout}${stderr}`).toBe(0);
    return stdout.trim();
  }

  /** Makes the project a fresh checkout of the working tree. */
  async copySources(): Promise<void> {
    await this.run(`git -C '${ROOT}' ls-files | tar -C '${ROOT}' -cT - | tar -x`);
  }

  read(file: string): string {
    return readFileSync(resolve(this.path, file), 'utf8');
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.path, file), text);
  }

  [Symbol.dispose](): void {
    this.#folder[Symbol.dispose]();
  }
}
