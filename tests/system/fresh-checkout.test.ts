// A new user's first commands, in a checkout that has nothing installed. Needs zsh and NODE_VERSIONS.

import { docBlocks } from '@mendlog/test-support/doc-blocks';
import { freeBasePort } from '@mendlog/test-support/ports';
import { expect, test } from 'vitest';
import { PNPM, Project } from './support/project.ts';

const INSTALLS = 'Installing the dependencies';
const BUILDS = 'Building the package';
const onNode = (version: string): string => `PATH="$NODE_VERSIONS/${version}/bin:$PATH"`;

test("fresh checkout: the README's first block, pasted into zsh, heals and passes the quick tests (node=26)", async () => {
  using checkout = new Project('26');
  await checkout.copySources();
  expect(await checkout.run('node --version')).toMatch(/^v26\./);
  const [block] = docBlocks('../README.md', 'sh');
  const printed = await checkout.run(
    `env -u TMPDIR -u NODE_ENV zsh --no-rcs --interactive --err-exit <<'END'\n{\n${block}}\nEND`,
  );
  expect(printed).toContain(': 0 missing, 0 altered');
  expect(printed).toMatch(/^\d{4,} passed, 0 failed$/m);
}, 1_200_000);

/** The requests of the quick start, as the port, the path, the JSON body of a POST, and a part of the response. */
const REQUESTS: readonly (readonly [number, string, object | undefined, string])[] = [
  [8080, '/api/write', { partitionId: 'partition-1', message: 'second', consistency: 'QUORUM' }, '"id":2'],
  [8080, '/api/read/partition-1/2?consistency=QUORUM', undefined, '"message":"second"'],
  [8084, '/api/merkle/build', { partitionId: 'partition-1', nodeUrl: 'http://node1:8081' }, '"rootHash"'],
  [
    8084,
    '/api/merkle/compare',
    { partitionId: 'partition-1', node1Url: 'http://node1:8081', node2Url: 'http://node2:8082' },
    '"consistent"',
  ],
  [8084, '/api/merkle/health', undefined, '"status"'],
  [8085, '/api/coordinator/trigger', {}, '"jobIds"'],
  [8085, '/api/coordinator/jobs', undefined, '"partitionId":"partition-1"'],
  [8086, '/actuator/prometheus', undefined, 'merkle_tree_comparisons_total'],
  [8087, '/api/hints/pending', undefined, '"hints"'],
  [8087, '/api/hints/stats', undefined, '"pending"'],
];

test('fresh checkout: after setup.sh, requests need no token until --tokens, and load-test.sh works either way', async () => {
  using checkout = new Project();
  await checkout.copySources();
  const basePort = await freeBasePort();
  const run = (script: string) =>
    checkout.run(script.replace(/(?<=localhost:)808\d/g, (port) => `${Number(port) - 8080 + basePort}`));
  const [sample = ''] = docBlocks('../README.md', 'sh setup');
  const [responses = ''] = docBlocks('../README.md', 'text responses');

  for (const flags of ['', '--tokens']) {
    await using setup = checkout.start(`exec ./setup.sh --base-port ${basePort} ${flags}`);
    await expect.poll(() => setup.stdout + setup.stderr, { timeout: 300_000 }).toContain('Press Ctrl-C');
    if (flags === '') {
      expect(setup.stdout).toContain('No token is needed');
      const pattern = RegExp.escape(responses).replaceAll('…', '.*').replaceAll('\\n', '\\s*');
      expect(await run(sample)).toMatch(new RegExp(`^${pattern}$`));
      for (const [port, path, body, expected] of REQUESTS) {
        const post = body === undefined ? '' : `-X POST -d '${JSON.stringify(body)}'`;
        expect(await run(`curl --fail-with-body 'localhost:${port}${path}' ${post}`)).toContain(expected);
      }
    } else {
      expect((await run(sample)).match(/"status":401/g)).toHaveLength(3);
    }
    expect(await run(`./load-test.sh --base-port ${basePort} --seconds 0.2`)).toContain('errors: none');
    setup.killGroup('SIGINT');
    expect(await setup.ended).toMatchObject({ status: 130 });
  }
}, 600_000);

test('fresh checkout: pnpm installs and builds once, and only another Node.js installs again', async () => {
  using checkout = new Project('26');
  await checkout.copySources();
  expect(await checkout.run(`! ${onNode('24')} ${PNPM} install 2>&1`)).toContain('and this is 24.');

  const first = await checkout.run(
    `exec 2>&1; ${PNPM} install && ${PNPM} test tests/tiers.test.ts && npm run build`,
  );
  expect(first).not.toContain(INSTALLS);
  expect(first.split(BUILDS)).toHaveLength(2);

  // As if another Node.js had installed the dependencies.
  await checkout.run(`sed -i 's/ v26[.0-9]*$/ v27.0.0/' node_modules/.mendlog-install`);

  // An application can link the built checkout on any Node.js that runs it, and leaves it as it is.
  using app = new Project('26');
  const printed = await app.run(`
    npm install --foreground-scripts '${checkout.path}' 2>&1
    node --eval "import('mendlog').then((m) => m.createNode({ dataDir: 'data' })).then((node) => node.close())"`);
  expect(printed).not.toContain(INSTALLS);

  const upgraded = await checkout.run('npm run build 2>&1');
  expect(upgraded).toContain(INSTALLS);
  expect(upgraded).not.toContain(BUILDS);
}, 600_000);
