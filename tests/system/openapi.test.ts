// The OpenAPI document is valid, and real processes conform to it when fuzzed by schemathesis.

import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Health } from '@mendlog/node';
import { ownerProof } from '@mendlog/node/config';
import type { Command } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { startGateway } from '@mendlog/test-support/gateway';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { SEED } from '@mendlog/test-support/seed';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runTool } from './support/tool.ts';

const CONFIG = resolve(import.meta.dirname, 'schemathesis.toml');
const FORMATS = resolve(import.meta.dirname, 'schemathesis_formats.py');

/** Schemathesis generates about 3,600 requests, and has a timeout of its own for each. */
const FUZZ_TIMEOUT_MS = 600_000;
const SECRET = 'a secret for the tests of the document';
const OWNER = ownerProof(Buffer.from(SECRET));
const replay = `MENDLOG_TEST_SEED=${SEED} node_modules/.bin/vitest run openapi`;

describe('openapi', () => {
  const folder = temporaryFolder();
  let nodes: Nodes;
  let gateway: Command;
  let urls: Readonly<Record<'node' | 'gateway', string>>;

  beforeAll(async () => {
    const basePort = await freeBasePort();
    // The gateway requires a token; the nodes do not.
    const env = { MENDLOG_CLUSTER_SECRET: SECRET };
    nodes = new Nodes(folder.path, basePort, () => ({ ...env, MENDLOG_ACCESS: 'open' }));
    await nodes.start();
    urls = { node: nodes.urls.node1, gateway: `http://127.0.0.1:${basePort}` };
    gateway = await startGateway(nodes, basePort, env);
    await eventually(
      'the gateway to see all nodes',
      async (): Promise<Health> => JSON.parse(await (await fetch(`${urls.gateway}/api/health`)).text()),
      ({ status }) => status === 'UP',
    );
    // Create what the document's examples refer to, so that they do not all return 404.
    const body = JSON.stringify({ partitionId: 'partition-1', message: 'an example' });
    const written = await fetch(`${urls.node}/api/write`, { method: 'POST', body });
    expect(await written.json()).toMatchObject({ id: 1 });
  });

  afterAll(async () => {
    await gateway[Symbol.asyncDispose]();
    await nodes[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  });

  test('openapi: the document is valid and the same on a node and on a gateway', async () => {
    const documents = await Promise.all(
      Object.values(urls).map(async (url) => await (await fetch(`${url}/openapi.json`)).json()),
    );
    expect(documents[0]).toEqual(documents[1]);
    expect(documents[0]).toMatchObject({ openapi: '3.1.0' });
    const file = join(folder.path, 'openapi.json');
    writeFileSync(file, JSON.stringify(documents[0]));
    const { status, output } = await runTool('openapi-spec-validator', [file], { cwd: folder.path });
    expect({ status, output }).toEqual({ status: 0, output: expect.stringContaining('OK') });
  });

  test.each(['node', 'gateway'] as const)(
    `openapi: every response conforms to the document (%s, seed=${SEED})`,
    async (kind) => {
      const headers = kind === 'gateway' ? ['--header', `Authorization: Bearer ${OWNER}`] : [];
      const args = ['--config-file', CONFIG, 'run', `${urls[kind]}/openapi.json`, '--no-color', ...headers];
      const { status, output } = await runTool('schemathesis', [...args, '--seed', String(SEED)], {
        cwd: folder.path,
        env: { ...process.env, SCHEMATHESIS_HOOKS: FORMATS, PYTHONDONTWRITEBYTECODE: '1' },
      });
      const counted = /^ +[0-9]+ generated, .*$/m.exec(output)?.[0].trim();
      console.log(status === 0 ? `${kind}: ${counted}, seed ${SEED}` : `${output}\nReplay with: ${replay}`);
      expect(status).toBe(0);
      expect(counted).toMatch(/^[0-9]{3,} generated, [0-9]{3,} passed/);
      for (const id of NODE_IDS)
        expect(await nodes.get<Health>(id, '/api/health')).toMatchObject({ status: 'UP' });
    },
    FUZZ_TIMEOUT_MS,
  );
});
