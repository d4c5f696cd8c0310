// The manual's advice for esbuild, Next.js and PM2, with its samples.
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { freeBasePort } from '@mendlog/test-support/ports';
import { expect, test } from 'vitest';
import { packedProject } from '../system/support/packed-project.js';
import { ROOT } from '../system/support/project.js';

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

test('PM2: three workers form a cluster and restart, and workers that share a node get an error with the fix', async () => {
  using project = await packedProject('pm2@7.0.4');
  const port = await freeBasePort();
  const pm2 = (args: string) => project.run(`PM2_HOME=$PWD/pm2 PM2_DISCRETE_MODE=true npx pm2 ${args}`);
  project.write(
    'worker.js',
    sample('worker.js').replaceAll(/700(\d)/g, (_, n) => String(port + Number(n))),
  );
  project.write(
    'shared.js',
    `import { createNode } from 'mendlog';
    await createNode({ dataDir: 'shared' }).catch((error) => console.log(error.message));`,
  );
  try {
    await pm2('start worker.js -i 3');
    await using client = createClient({ nodes: [`http://127.0.0.1:${port + 1}`], consistency: 'ALL' });
    const settings = client.partition('settings');
    await expect.poll(() => settings.put('colour', 'green'), PATIENTLY).toMatchObject({ acks: 3 });
    await pm2('restart worker');
    await expect.poll(() => settings.get('colour'), PATIENTLY).toMatchObject({ value: 'green' });

    await pm2('start shared.js -i 2 --merge-logs --output shared.log');
    await expect.poll(() => project.read('shared.log'), PATIENTLY).toContain('PM2 cannot share a node');
  } finally {
    await pm2('kill');
  }
});
