// HTTPS from certificate files, beside TLS with the cluster secret on the same port.
import { cpSync, readFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { createGateway, createNode } from '@mendlog/node';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { pskClientOptions, pskOf } from '@mendlog/transport/psk';
import { expect, test } from 'vitest';

const secret = 'a secret for tests of TLS';

/** Reads a test certificate, which is valid for a hundred years. The issuer has signed the client's. */
const certificateOf = (name: 'first' | 'second' | 'issuer' | 'client') => {
  const file = fileURLToPath(new URL(`../../fixtures/certificates/${name}`, import.meta.url));
  return { certFile: `${file}.pem`, keyFile: `${file}.key` };
};

interface Shown {
  readonly cert?: Buffer;
  readonly key?: Buffer;
}

/** Resolves to the name in the server's certificate and the status of its answer, or to why there is none. */
async function ask(url: string, shown: Shown = {}): Promise<string> {
  return await new Promise((resolve) => {
    const asked = request(`${url.replace('http:', 'https:')}/api/health`, {
      rejectUnauthorized: false,
      agent: false,
      ...shown,
    });
    asked.on('response', (response) => {
      const { socket } = response as unknown as { socket: import('node:tls').TLSSocket };
      resolve(`${String(socket.getPeerCertificate().subject.CN)} ${response.statusCode}`);
      response.resume();
    });
    asked.on('error', (error) => resolve('code' in error ? String(error.code) : error.message));
    asked.end();
  });
}

test('certificates: one port serves HTTPS and TLS-PSK, and a new certificate is loaded without a restart', async () => {
  using folder = temporaryFolder();
  const [first, next] = [certificateOf('first'), certificateOf('second')];
  const files = { certFile: join(folder.path, 'cert.pem'), keyFile: join(folder.path, 'key.pem') };
  cpSync(first.certFile, files.certFile);
  cpSync(first.keyFile, files.keyFile);
  const log: string[] = [];
  await using node = await createNode({
    dataDir: join(folder.path, 'data'),
    secret,
    access: 'open',
    tls: files,
    log: { debug() {}, info: (message) => log.push(message), warn: (message) => log.push(message) },
  });
  expect(await ask(node.url)).toBe('first 200');
  const socket = connect({
    port: Number(new URL(node.url).port),
    host: '127.0.0.1',
    ...pskClientOptions(pskOf(Buffer.from(secret))),
  });
  await new Promise((resolve) => socket.once('secureConnect', resolve));
  expect(socket.getCipher().name).toBe('ECDHE-PSK-CHACHA20-POLY1305');
  socket.destroy();
  // A mismatched pair is invalid, so the current certificate stays in use.
  cpSync(next.certFile, files.certFile);
  await eventually(
    'the file to be looked at',
    () => log.join(),
    (said) => said.includes('is invalid'),
    20_000,
  );
  expect(await ask(node.url)).toBe('first 200');
  cpSync(next.keyFile, files.keyFile);
  await eventually(
    'the new certificate',
    () => ask(node.url),
    (outcome) => outcome === 'second 200',
    20_000,
  );
});

test('certificates: health and metrics report the expiry of the one in use, until it is renewed', async () => {
  using folder = temporaryFolder();
  const first = certificateOf('first');
  const tls = { certFile: join(folder.path, 'cert.pem'), keyFile: first.keyFile };
  // It has the key of `first`.
  cpSync(new URL('../../fixtures/certificates/expired.pem', import.meta.url), tls.certFile);
  const options = { secret, access: 'open', tls } as const;
  await using node = await createNode({ id: 'n1', dataDir: join(folder.path, 'data'), ...options });
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: { n1: node.url }, ...options });
  const reported = async () => ({
    at: (await node.health()).nodes[0]?.certificateExpiresAt,
    series: (await (await fetch(`${gateway.urls[0]}/metrics`)).text()).match(/^mendlog_certificate.*/gm),
  });
  const seriesOf = (value: number) => [
    `mendlog_certificate_expiring{node="n1"} ${value}`,
    `mendlog_certificate_expiring ${value}`,
  ];
  expect(await reported()).toEqual({ at: '2021-01-01T00:00:00.000Z', series: seriesOf(1) });
  cpSync(first.certFile, tls.certFile);
  await expect.poll(reported, { timeout: 20_000 }).toEqual({ at: undefined, series: seriesOf(0) });
});

test('certificates: when client certificates are required, clients without a valid one are rejected', async () => {
  using folder = temporaryFolder();
  const [server, client] = [certificateOf('first'), certificateOf('client')];
  const shown = ({ certFile, keyFile }: typeof client) => ({
    cert: readFileSync(certFile),
    key: readFileSync(keyFile),
  });
  await using node = await createNode({
    dataDir: join(folder.path, 'data'),
    secret,
    access: 'open',
    tls: { ...server, clientCaFile: certificateOf('issuer').certFile },
  });
  expect(await ask(node.url, shown(client))).toBe('first 200');
  expect(await ask(node.url)).not.toContain('200');
  expect(await ask(node.url, shown(server))).not.toContain('200');
});

test.each([
  { what: 'a missing file', files: { certFile: 'nowhere.pem', keyFile: 'nowhere.key' } },
  { what: 'an invalid certificate file', files: { certFile: 'package.json', keyFile: 'package.json' } },
])('certificates: $what is refused before the node starts', async ({ files }) => {
  using folder = temporaryFolder();
  const started = createNode({ dataDir: join(folder.path, 'data'), secret, tls: files });
  await expect(started).rejects.toMatchObject({
    code: 'BAD_CONFIG',
    message: expect.stringContaining(files.certFile),
  });
});
