// The check that the commands in the docs can be pasted into bash and zsh.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const FIRST_ELEMENT = `echo "\${nodes[0]}"`;

/** Commands that go wrong, each with a part of its message. */
const BROKEN = Object.entries({
  'npm start # starts three nodes': 'comments',
  '# Restart the node.': 'comments',
  'for n in 1 2; do # twice\necho; done': 'comments',
  'curl localhost/api?limit=1': 'pattern',
  'echo "$(curl localhost/api?limit=1)"': 'pattern',
  'curl http://[::1]:8080': 'pattern',
  'mendlog query app* error': 'pattern',
  'node check.mjs [PAGE ...]': 'pattern',
  'curl localhost -d a=1&b=2': 'unquoted &',
  'mendlog query app "level:!error"': 'history',
  'echo "done!"': 'history',
  'mendlog serve $flags': 'splits',
  'mendlog migrate --to <dir> --json': 'placeholder',
  'mendlog query app count(': 'syntax error',
  'kill $(jobs -p)': 'builtin',
  'echo hello >/dev/tcp/127.0.0.1/514': '/dev/tcp',
  "echo 'a\\nb'": 'printf',
  'mendlog query app =error': 'begins with =',
  'mendlog status 2>&1 >/dev/null | head': 'pipe',
  'scp secret "$host:tmp"': 'modifier',
  [FIRST_ELEMENT]: 'expansion',
  'status=1': 'special',
  'for path in a b; do ls; done': 'special',
  'set -eu': 'close',
  '$ npm test': 'prompt',
  'npm\ttest': 'tab',
});

const WORKING = `curl 'localhost/api?q=*&a[0]=!b # c' "localhost:$port/#search?q"
cp ops/systemd/* ~/setup
mendlog serve "\${flags[@]}" --data data$n &>log &
gzip <app.log >app.log.gz 2>/dev/null
[ -f log ] && kill $!; wait
cat >values.yaml <<END
keep: 14 # days
END`;

const fenced = (commands: string): string => `\`\`\`sh\n${commands}\n\`\`\`\n`;

/** Checks pages with these texts, which are named 0.md, 1.md and so on. */
function check(texts: readonly string[]): { status: number | null; stderr: string } {
  using folder = temporaryFolder();
  const pages = texts.map((text, index) => {
    const page = join(folder.path, `${index}.md`);
    writeFileSync(page, text);
    return page;
  });
  const script = resolve(import.meta.dirname, '../../scripts/check-commands.mjs');
  return spawnSync(process.execPath, [script, ...pages], { encoding: 'utf8' });
}

test('pasted commands: each kind of problem is reported with its page and line', () => {
  const { status, stderr } = check(BROKEN.map(([command]) => fenced(`ls\n${command}`)));
  expect(status).toBe(1);
  for (const [index, [command, message]] of BROKEN.entries())
    expect.soft(stderr, command).toMatch(new RegExp(`\\b${index}\\.md:3: .*${message}`));
});

test('pasted commands: those in lists, in sentences and in blocks without a language are checked', () => {
  const { stderr } = check([
    '1. Run:\n   ```sh run\n   ls # files\n   ```\n',
    `${fenced('ls')}Run \`mendlog query\n* error\`.`,
    '```\nnpm test # quick\n```\n',
  ]);
  expect(stderr.match(/\d\.md:\d/g)).toEqual(['0.md:3', '1.md:4', '2.md:2']);
});

test('pasted commands: quoted characters, file patterns and here-documents are accepted', () => {
  expect(check([fenced(WORKING)])).toMatchObject({ status: 0, stderr: '' });
});
