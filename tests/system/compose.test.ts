// The containers of ops/compose.yaml, without an engine. Needs root.
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { Containers, readServices } from './support/containers.js';

const OPS = resolve(import.meta.dirname, '../../ops');
const NODES = ['node1', 'node2', 'node3'] as const;
const CURL = ['curl', '--silent', '--show-error', '--fail'];
/** The command that the image runs. */
const PROMETHEUS = [
  'prometheus',
  '--config.file=/etc/prometheus/prometheus.yml',
  '--storage.tsdb.path=/tmp/prometheus',
];

test('compose: docker-compose accepts the file', () => {
  // Debian's docker-compose predates the project `name` key.
  const input = readFileSync(join(OPS, 'compose.yaml'), 'utf8').replace(/^name: .*$/m, '');
  const args = ['--file', '-', '--project-directory', OPS, 'config', '--quiet'];
  const { status, stderr, error } = spawnSync('docker-compose', args, { input, encoding: 'utf8' });
  expect({ status, error }, stderr).toEqual({ status: 0, error: undefined });
});

test('compose: servers restart on their own, and setup steps do not', () => {
  for (const [name, { restart = 'no', network_mode = '' }] of Object.entries(readServices())) {
    expect(restart, name).toBe(['secret', 'tokens'].includes(name) ? 'no' : 'unless-stopped');
    // A container that shares the network of another loses it when that one restarts.
    expect(network_mode, name).not.toMatch(/^service:/);
  }
});

test('compose: the services connect, serve requests, pass their health checks and shut down gracefully', async () => {
  using folder = temporaryFolder();
  using containers = new Containers(readServices(), folder.path);
  const secretFile = join(folder.path, 'secret/cluster');
  for (const _start of ['first', 'second']) {
    const before = statSync(secretFile, { throwIfNoEntry: false })?.ino;
    await using secret = containers.start('secret');
    expect(await secret.ended).toMatchObject({ status: 0, stderr: '' });
    const { ino, mode } = statSync(secretFile);
    expect({ ino, mode: mode & 0o777 }).toEqual({ ino: before ?? ino, mode: 0o600 });
  }

  expect(await containers.checkHealth('gateway')).toMatchObject({ status: 1 });
  await using node1 = containers.start('node1');
  await using node2 = containers.start('node2');
  await using node3 = containers.start('node3');
  await using gateway = containers.start('gateway');
  const running = { node1, node2, node3, gateway };
  for (const name of [...NODES, 'gateway'])
    await eventually(
      `${name} to be healthy`,
      () => containers.checkHealth(name),
      ({ status }) => status === 0,
    );

  const makeTokens = async () => {
    await using tokens = containers.start('tokens');
    expect(await tokens.ended).toMatchObject({
      status: 0,
      stdout: expect.not.stringContaining('mendlog_'),
      stderr: '',
    });
    return (await containers.ask('gateway', 'cat', '/secret/token')).trim();
  };
  const token = await makeTokens();
  await using _prometheus = containers.start('prometheus', PROMETHEUS);
  expect(await makeTokens()).toBe(token);
  expect(statSync(join(folder.path, 'secret/token')).mode & 0o777).toBe(0o600);
  const scrapeToken = (await containers.ask('prometheus', 'cat', '/scrape/token')).trim();
  const bearer = (shown: string) => ['--header', `Authorization: Bearer ${shown}`];
  expect(await containers.ask('gateway', 'mendlog', 'status')).toMatch(/node1.*node2.*node3/s);
  for (const command of [['hints'], ['jobs'], ['load-test', '--seconds', '0.1']])
    await containers.ask('gateway', 'mendlog', ...command);

  // From the host, which has the token and not the secret.
  const gatewayHost = `${containers.addressOf('gateway')}:8080`;
  const body = JSON.stringify({ partitionId: 'orders', message: 'tea' });
  const asLocalhost = ['--connect-to', `localhost:8080:${gatewayHost}`, 'http://localhost:8080/api/write'];
  await containers.ask('outside', ...CURL, ...bearer(token), '--data', body, ...asLocalhost);
  await containers.ask(
    'outside',
    'env',
    `MENDLOG_TOKEN=${token}`,
    'mendlog',
    'append',
    '--cluster',
    gatewayHost,
    'orders',
    '"milk"',
  );
  const published = readServices().gateway?.ports ?? [];
  expect(published).toEqual([8080, 8084, 8085, 8086, 8087].map((port) => `127.0.0.1:${port}:${port}`));
  for (const port of published.map((mapping) => mapping.split(':')[2])) {
    const forwarded = ['--connect-to', `localhost:${port}:${containers.addressOf('gateway')}:${port}`];
    const url = `http://localhost:${port}/api/scan/orders`;
    expect(await containers.ask('outside', ...CURL, ...bearer(token), ...forwarded, url)).toContain('tea');
  }
  // From another container.
  for (const name of ['gateway', ...NODES]) {
    const scan = (...options: string[]) =>
      containers.ask('prometheus', ...CURL, ...options, `http://${name}:8080/api/scan/orders`);
    expect(await scan(...bearer(token))).toMatch(/tea.*milk/s);
    await expect(scan()).rejects.toThrow('error: 401');
    await expect(scan(...bearer(scrapeToken))).rejects.toThrow('error: 403');
  }
  const dataSource = await containers.ask(
    'grafana',
    'cat',
    '/etc/grafana/provisioning/datasources/prometheus.yml',
  );
  const prometheusUrl = /url: (.*)/.exec(dataSource)?.[1];
  await eventually(
    'Prometheus to see the nodes',
    () => containers.ask('grafana', ...CURL, `${prometheusUrl}/api/v1/query?query=sum(up)`),
    (answer) => JSON.parse(answer).data.result[0]?.value[1] === '3',
  );

  for (const [name, command] of Object.entries(running).reverse()) {
    expect(await containers.stop(command), name).toMatchObject({ status: 0 });
    expect(await containers.checkHealth(name), name).toMatchObject({ status: 1 });
  }
});
