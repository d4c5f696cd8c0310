// The image and ops/compose.yaml under a real Docker engine, through the procedures in ops/README.md. Needs root.
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { OPS } from '../system/support/namespaces.ts';
import { Application } from './support/application.ts';
import { BASE_IMAGE, buildImages, PREVIOUS_RELEASE, startDocker } from './support/docker.ts';
import { CURL, Enclosure } from './support/enclosure.ts';
import { LaggingDns } from './support/lagging-dns.ts';

const NODES = ['node1', 'node2', 'node3'];
const COMPOSE = `docker compose --file ${OPS}/compose.yaml --file test.json`;
/** Debian has no Grafana. A service with a profile is not started. */
const LEFT_OUT = { profiles: ['unused'] };
const GATEWAY = 'http://localhost:8080';

const DNS_ADDRESS = '10.77.0.1';
/** The addresses of the nodes under the names `ID.test`. */
const addresses = new Map(NODES.map((id, i) => [id, `10.78.0.${101 + i}`]));

let machine: Enclosure;
let dns: LaggingDns;

beforeAll(async () => {
  machine = await Enclosure.open();
  await machine.run('mkdir -p .docker/cli-plugins; ln -s $(which docker-compose) .docker/cli-plugins');
  await machine.run(`ip address add ${DNS_ADDRESS} dev lo`);
  dns = new LaggingDns(machine, DNS_ADDRESS, async () =>
    [...addresses].map(([id, ip]) => `${ip} ${id}.test`),
  );
  await startDocker(machine);
  await buildImages(machine);
}, 600_000);

afterEach(async ({ task }) => {
  const each = (command: string) => `docker ps --all --quiet | xargs -r -n 1 docker ${command} 2>&1`;
  if (task.result?.state === 'fail')
    console.error(await machine.run(`docker ps --all; ${each('logs --tail 40')}`));
  await machine.run(`${each('rm --force')}; docker volume prune --force; docker network prune --force`);
});

afterAll(async () => {
  await using _machine = machine;
  await using _dns = dns;
});

/** Gives Debian's Prometheus the name and the command of the official image. */
async function buildPrometheus(): Promise<void> {
  machine.write(
    'prometheus/Dockerfile',
    `FROM ${BASE_IMAGE}
    COPY prometheus /usr/bin
    USER nobody
    CMD ["prometheus", "--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/tmp/prometheus"]`,
  );
  await machine.run(
    `cp $(which prometheus) prometheus; docker build --tag $(${COMPOSE} config --images | grep prom/) prometheus`,
  );
}

test('compose: only servers restart on their own, and only this machine reaches their ports', async () => {
  const { services } = JSON.parse(
    await machine.run(`docker compose --file ${OPS}/compose.yaml config --format json`),
  );
  for (const [name, { restart = 'no', ports = [] }] of Object.entries<{ restart?: string; ports?: object[] }>(
    services,
  )) {
    expect(restart, name).toBe(['secret', 'tokens'].includes(name) ? 'no' : 'unless-stopped');
    for (const port of ports) expect(port, name).toHaveProperty('host_ip', '127.0.0.1');
  }
});

test('compose: builds, serves with tokens, and survives a killed node and a restart of the engine', async () => {
  machine.write('test.json', { services: { grafana: LEFT_OUT } });
  await buildPrometheus();
  await machine.run(`${COMPOSE} up --build --wait`);
  const inGateway = (command: string) => machine.run(`${COMPOSE} exec -T gateway ${command}`);
  const secrets = await inGateway('cat /secret/cluster /secret/token');
  expect(await inGateway('stat --format %a /secret/cluster /secret/token')).toBe('600\n600');
  expect(await machine.run(`${COMPOSE} logs tokens`)).not.toContain('mendlog_');
  expect(await inGateway('mendlog status')).toMatch(/node1.*node2.*node3/s);
  await machine.until(`${COMPOSE} exec -T gateway mendlog status`, /(node\d\t.*\tnative\n?){3}/);
  for (const command of ['hints', 'jobs', 'load-test --seconds 0.1']) await inGateway(`mendlog ${command}`);

  const application = new Application(machine, GATEWAY, await inGateway('cat /secret/token'));
  await application.writeDuring(() => machine.run(`${COMPOSE} kill node3; ${COMPOSE} up --wait`));
  for (const port of [8084, 8085, 8086, 8087]) await application.expectRecords(`http://localhost:${port}`);
  expect(await inGateway('cat /secret/cluster /secret/token')).toBe(secrets);
  const scan = `${CURL} ${GATEWAY}/api/scan/a`;
  await expect(machine.run(scan)).rejects.toThrow('error: 401');
  const scrapeToken = await machine.run(`${COMPOSE} exec -T prometheus cat /scrape/token`);
  await expect(machine.run(`${scan} --oauth2-bearer ${scrapeToken}`)).rejects.toThrow('error: 403');
  await machine.until(`${CURL} 'http://localhost:9090/api/v1/query?query=sum(up)'`, /"3"/);
  const dataSource = await machine.run(`sed -n 's/.*url: //p' ${OPS}/prometheus/datasource.containers.yml`);
  expect(await inGateway(`node -e 'fetch("${dataSource}/-/ready").then(({ ok }) => console.log(ok))'`)).toBe(
    'true',
  );

  await machine.stop('dockerd');
  await startDocker(machine);
  await application.expectRecords();

  // A node stays healthy without its peers, but the gateway does not.
  await machine.run(`${COMPOSE} stop node2 node3`);
  await machine.until(
    `${COMPOSE} ps --format '{{.Service}} {{.Health}}'`,
    /gateway unhealthy\nnode1 healthy/,
  );
  await machine.run(`${COMPOSE} stop`);
  expect(await machine.run(`${COMPOSE} ps --all --format '{{.ExitCode}}' | sort --unique`)).toBe('0');
  await machine.run(`${COMPOSE} down --volumes`);
  expect(await machine.run('docker volume ls --quiet --filter name=mendlog')).toBe('');
});

test('compose: a rolling upgrade from the previous release refuses no write (new addresses, DNS 15 s behind)', async () => {
  // Docker's own DNS is never outdated, so the nodes call one another by names that it does not know.
  const named = {
    dns: [DNS_ADDRESS],
    environment: { MENDLOG_PEERS: NODES.map((id) => `${id}=http://${id}.test:8080`).join() },
  };
  const configure = (image: string) =>
    machine.write('test.json', {
      networks: { default: { ipam: { config: [{ subnet: '10.78.0.0/24' }] } } },
      services: {
        ...Object.fromEntries(
          NODES.map((id) => [
            id,
            { ...named, image, networks: { default: { ipv4_address: addresses.get(id) } } },
          ]),
        ),
        gateway: { ...named, image },
        secret: { image },
        tokens: { image },
        prometheus: LEFT_OUT,
        grafana: LEFT_OUT,
      },
    });
  configure('mendlog:previous');
  const previous = COMPOSE.replace(OPS, `${PREVIOUS_RELEASE}/ops`);
  await machine.run(`${previous} up --wait gateway ${NODES.join(' ')}; ${previous} run --rm -T tokens`);
  const token = await machine.run(`${COMPOSE} exec -T gateway cat /secret/token`);
  const application = new Application(machine, GATEWAY, token);

  await application.writeDuring(async () => {
    for (const [i, id] of NODES.entries()) {
      // A container may take longer to start than the lag, so the old answer stays until the node is seen to wait.
      dns.lagMs = Infinity;
      addresses.set(id, `10.78.0.${111 + i}`);
      configure('mendlog:current');
      await machine.run(`${COMPOSE} up --detach --no-deps ${id}`);
      const probe = `${COMPOSE} exec -T ${id} mendlog probe --synced`;
      await machine.until(`${probe} 2>&1 || true`, /waiting for connections with/);
      dns.lagMs = 15_000;
      await machine.until(probe);
    }
  });
  await machine.run(`${COMPOSE} up --wait --no-deps gateway`);
  expect(await machine.run(`${COMPOSE} ps --format '{{.Image}}' | sort --unique`)).toBe('mendlog:current');
  await application.expectRecords();
});

/** Makes a container's kernel answer as one without IPv6 does: socket(AF_INET6) fails with EAFNOSUPPORT. */
const WITHOUT_IPV6 = {
  defaultAction: 'SCMP_ACT_ALLOW',
  syscalls: [
    {
      names: ['socket'],
      action: 'SCMP_ACT_ERRNO',
      errnoRet: 97,
      args: [{ index: 0, value: 10, op: 'SCMP_CMP_EQ' }],
    },
  ],
};
const WITH_FILE = '--env MENDLOG_LISTEN --volume $PWD/settings:/settings:ro';

test.each([
  ['defaults', '', '', 'http://[::]:8080', ['10.79.0.2', '[fd79::2]']],
  ['IPv6 switched off', '--network bridge --publish 8080:8080', '', 'http://[::]:8080', ['127.0.0.1']],
  ['a kernel without IPv6', '--security-opt seccomp=no-ipv6.json', '', 'http://0.0.0.0:8080', ['10.79.0.2']],
  ['a variable', '--env MENDLOG_LISTEN=[fd79::2]:9000', '', 'http://[fd79::2]:9000', ['[fd79::2]']],
  [
    'a flag, under an init',
    '--init',
    'serve --listen 10.79.0.2:6000',
    'http://10.79.0.2:6000',
    ['10.79.0.2'],
  ],
  ['a file, with TLS', WITH_FILE, 'serve --config /settings/node.json', 'https://[::]:8443', ['[fd79::2]']],
])('image: listens and is healthy (%s)', async (_name, options, command, url, hosts) => {
  machine.write('no-ipv6.json', WITHOUT_IPV6);
  machine.write('settings/node.json', { listen: '[::]:8443', tls: { certFile: 'crt', keyFile: 'key' } });
  const network = options.includes('--network') ? '' : '--network dual --ip 10.79.0.2 --ip6 fd79::2';
  await machine.run(`
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node1 -addext subjectAltName=IP:fd79::2 -keyout settings/key -out settings/crt
    chmod 644 settings/key
    docker network create --ipv6 --subnet fd79::/64 --subnet 10.79.0.0/24 dual
    docker run --detach --name node1 --env MENDLOG_ID=node1 --env MENDLOG_CLUSTER_SECRET=$(openssl rand -hex 32) \\
      --health-interval 1s ${network} ${options} mendlog:current ${command}`);
  await machine.until(`docker inspect --format '{{.State.Health.Status}}' node1`, /^healthy/);
  expect(await machine.until('docker logs node1', /listens on/)).toBe(`node1 listens on ${url}`);
  const { protocol, port } = new URL(url);
  for (const host of hosts)
    await machine.until(`${CURL} --cacert settings/crt ${protocol}//${host}:${port}/readyz`);
});
