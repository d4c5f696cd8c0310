// A client CA that is an intermediate, with certificates from OpenSSL.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { mendlog } from '@mendlog/test-support/command';
import { certificateFile, portOf, stopCleanly, storedLines, TLS_FLAGS } from '@mendlog/test-support/shipper';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const ISSUERS = { root: undefined, ours: 'root', theirs: 'root', web1: 'ours', stranger: 'theirs' };
const CHAINS = [
  'web1',
  'web1 ours',
  'web1 ours root',
  'stranger theirs root',
  'stranger ours',
  'theirs root',
];

test('client CA: an intermediate admits its own clients, and no others of its root', async () => {
  using folder = temporaryFolder();
  const at = (name: string) => join(folder.path, name);
  for (const [name, issuer] of Object.entries(ISSUERS)) {
    const signed = issuer === undefined ? '' : ` -CA ${issuer}.pem -CAkey ${issuer}.key`;
    const args = `req -x509 -newkey ed25519 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem${signed}`;
    execFileSync('openssl', args.split(' '), { cwd: folder.path, stdio: 'pipe' });
  }
  const secret = 'a secret for the test of issuers';
  const tls = {
    certFile: certificateFile('first.pem'),
    keyFile: certificateFile('first.key'),
    clientCaFile: at('ours.pem'),
  };
  await using node = await createNode({ id: 'n1', dataDir: at('data'), listen: '127.0.0.1:0', secret, tls });
  await using shipper = mendlog(
    ['ship', 'app', '--syslog', 'tls://:0', ...TLS_FLAGS, '--tls-client-ca', at('ours.pem')],
    {
      env: { MENDLOG_CLUSTER: node.url, MENDLOG_CLUSTER_SECRET: secret },
    },
  );
  const connectAs = (chain: string, port: number) => {
    const names = chain.split(' ');
    const cert = names.map((name) => readFileSync(at(`${name}.pem`))).join('');
    return connect({
      host: '127.0.0.1',
      port,
      ca: readFileSync(tls.certFile),
      cert,
      key: readFileSync(at(`${names[0]}.key`)),
    });
  };
  const served: string[] = [];
  for (const chain of CHAINS) {
    const request = connectAs(chain, Number(new URL(node.url).port));
    request.write('GET /livez HTTP/1.0\r\nHost: localhost\r\n\r\n');
    if ((await request.toArray().catch(() => [])).length > 0) served.push(chain);
    await Promise.allSettled([
      connectAs(chain, await portOf(shipper, 'tls'))
        .end(`${chain}\n`)
        .toArray(),
    ]);
  }
  await stopCleanly(shipper);
  await using client = createClient({ nodes: [node.url], secret });
  expect([served, await storedLines(client, 'app')]).toEqual([CHAINS.slice(0, 3), CHAINS.slice(0, 3)]);
});
