// The manual's advice for esbuild and Next.js, with its samples.
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { freeBasePort } from '@mendlog/test-support/ports';
import { expect, test } from 'vitest';
import { packedProject } from '../system/support/packed-project.ts';
import { ROOT } from '../system/support/project.ts';

const PATIENTLY = { timeout: 120_000, interval: 250 };

function sample(file: string): string {
  const page = readFileSync(join(ROOT, 'docs/details/embedding.md'), 'utf8');
  const code = page.split(`\`\`\`js ${file}\n`)[1]?.split('```')[0];
  if (code === undefined) throw new Error(`the embedding reference has no sample ${file}`);
  return code;
}

test('esbuild: a node runs if it is external, and the client also if it is bundled', async () => {
  using project = await packedProject('esbuild@0.28.2');
  project.write(
    'node.js',
    `import { createNode } from 'mendlog';
    createNode({ dataDir: 'data' }).then((node) => node.close()).then(() => console.log('closed'));`,
  );
  project.write(
    'client.js',
    `import { createClient } from 'mendlog';
    createClient({ nodes: ['http://127.0.0.1:1'] }).close().then(() => console.log('closed'));`,
  );
  const bundled = (flags: string, output: string) =>
    project.run(
      `npx esbuild ${flags} --bundle --platform=node --outfile=${output}; node ${output} 2>&1 || true`,
    );
  for (const [format, output] of Object.entries({ esm: 'out/app.mjs', cjs: 'out/app.cjs' })) {
    expect(await bundled(`node.js --format=${format} --external:mendlog`, output)).toBe('closed');
    expect(await bundled(`node.js --format=${format}`, output)).toContain('cannot run from a bundle; leave');
  }
  expect(await bundled('client.js --format=cjs', 'out/app.cjs')).toBe('closed');
});

test('Next.js: one node survives hot reloads, and serves a standalone build', async () => {
  using project = await packedProject('next@16.5.3 react@19 react-dom@19');
  const port = await freeBasePort();
  const next = 'NEXT_TELEMETRY_DISABLED=1 exec node_modules/.bin/next';
  const visit = async () => (await fetch(`http://127.0.0.1:${port}/visits`, { method: 'POST' })).text();
  const edit = (label: string) => {
    project.write('mendlog.js', `${sample('mendlog.js')}export const label = '${label}';`);
  };
  mkdirSync(join(project.path, 'app/visits'), { recursive: true });
  project.write('next.config.js', sample('next.config.js'));
  project.write(
    'app/visits/route.js',
    `import { getClient, label } from '../../mendlog.js';
    export async function POST() {
      const { id } = await (await getClient()).partition('visits').append(label);
      return new Response(label + ' ' + id);
    }`,
  );
  edit('first');
  {
    await using _dev = project.start(`${next} dev --hostname 127.0.0.1 --port ${port}`);
    await expect.poll(visit, PATIENTLY).toBe('first 1');
    edit('second');
    await expect.poll(visit, PATIENTLY).toMatch(/^second \d+$/);
  }
  await project.run(`${next} build`);
  // The standalone build must not depend on the project's packages.
  await project.run('rm -r node_modules');
  await using _server = project.start(`HOSTNAME=127.0.0.1 PORT=${port} exec node .next/standalone/server.js`);
  await expect.poll(visit, PATIENTLY).toBe('second 1');
});
