// The commands of docs/production.md, with the units in ops/systemd. Needs root and `promtool`.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { untilPrinted } from '@mendlog/test-support/command';
import { docBlocks } from '@mendlog/test-support/doc-blocks';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { Network } from './support/namespaces.ts';
import { Machine } from './support/systemd-machine.ts';

const WEBHOOK = `node -e "http.createServer((request, response) =>
  request.on('end', () => response.end()).pipe(process.stdout)).listen(9000, '127.0.0.1')"`;
const ALL_UP = /(node\d\tUP\t.*\t\twasm\n){3}/;

test('production guide: its commands work on three machines, and on one', async () => {
  using folder = temporaryFolder();
  using network = new Network();
  await using first = new Machine(network.addHost(), folder.path);
  await using second = new Machine(network.addHost(), folder.path);
  await using third = new Machine(network.addHost(), folder.path);
  const machines = [first, second, third];
  const blocksOf = (info: string) =>
    docBlocks('production.md', info).map((text) =>
      text.replace(/10\.0\.0\.(\d)/g, (_, number) => machines[number - 1]?.host.address ?? ''),
    );
  const blocks = blocksOf('sh');
  /** The page's next block, which must contain this text. */
  const next = (text: string): string => {
    const block = blocks.shift() ?? '';
    expect(block).toContain(text);
    return block;
  };

  await first.run(`cd /checkout\n${next('npm run pack')}${next('openssl req')}`);
  const install = next('id=node1');
  for (const [index, machine] of machines.entries())
    await machine.run(install.replace(/.*/, `id=node${index + 1} address=${machine.host.address}`));
  for (const { host } of machines)
    await first.run(`until curl -sf ${host.address}:8081/readyz?synced=true; do sleep 0.2; done`);
  const status = next('mendlog status');
  await eventually(
    'all nodes to be up',
    () => first.run(status),
    (output) => ALL_UP.test(output),
  );
  const administer = (script: string) => first.run(status.replace('mendlog status', '') + script);

  const tokensAndRetention = next('token create') + next('mendlog ship') + next('retention set');
  // The last two blocks are the trial on one machine. It has its own ports, so it runs meanwhile.
  const trial = second
    .run(blocks.splice(-2).join('mendlog append app tea\n'))
    .catch((error: unknown) => error);
  expect(await administer(tokensAndRetention)).toContain('first line');
  expect(await administer(next('mendlog-backup'))).toMatch(/^000001-\S+\tcomplete/);
  expect(await administer('mendlog repair app 2>&1')).not.toContain('cannot be reached');

  await using webhook = first.start(WEBHOOK);
  await first.run(`printf 'level=error msg=%s\\n' {1..11} | curl -sSf --cacert /etc/mendlog/cert.pem \
    --oauth2-bearer $(cat sender.token) -H Content-Type:text/plain --data-binary @- \
    https://${second.host.address}:8081/api/write/app`);
  await administer(next('mendlog-alert').replace(/https:[^']+/, 'http://127.0.0.1:9000'));
  // victorialogs.test.ts runs this unit.
  await administer(
    `touch rules.yml\n${next('--name vmalert')}${next('vmalert.env').replace(/systemctl.*/, '')}`,
  );
  writeFileSync(join(folder.path, 'root/prometheus.yml'), blocksOf('yaml').join(''));
  await administer(`${next('prometheus')}
    cp /etc/mendlog/cert.pem /checkout/ops/prometheus/alerts.yml .
    promtool check config prometheus.yml`);
  await untilPrinted(webhook, 'Firing', 'stdout');

  const get = (path: string, options = '') =>
    first.run(`curl -sSf --cacert cert.pem https://${third.host.address}:8081${path} ${options}`);
  expect(await get('/', '--compressed -H Accept:text/html')).toContain('<title>Mendlog');
  await expect(get('/api/scan/app')).rejects.toThrow('error: 401');

  expect(await get('/api/scan/app?consistency=ALL', '--oauth2-bearer $(cat reader.token)')).toContain(
    'first line',
  );
  expect(await get('/metrics', '--oauth2-bearer $(cat prometheus.token)')).toMatch(
    /^mendlog_store_votes\S* 1$/m,
  );

  expect(await trial).toEqual(expect.stringMatching(/backup 000001.*ok: /s));
  expect(blocks).toEqual([]);
});
