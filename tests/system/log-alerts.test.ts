// A real Prometheus with the configuration and the rules of docs/details/prometheus.md.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { docBlocks } from '@mendlog/test-support/doc-blocks';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { Prometheus } from './support/prometheus.ts';

test('log alerts: error lines fire an alert, and so does a cluster that cannot answer', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster();
  const api = cluster.client.partition('api');
  const path = '/pay"} 99\nup 0 # \\n {{ $value }} ü\r\t';
  await api.appendAll([{ level: 'info', path }, ...Array(10).fill({ level: 'error', path })]);

  const [config = '', rules = ''] = docBlocks('details/prometheus.md', 'yaml');
  const file = join(folder.path, 'prometheus.yml');
  const intervals = 'global: { scrape_interval: 1s, evaluation_interval: 200ms }\n';
  writeFileSync(file, intervals + config.replace('localhost:8080', new URL(cluster.urls[0] ?? '').host));
  writeFileSync(join(folder.path, 'log-alerts.yml'), rules.replace('for: 1m', 'for: 0s'));
  await using prometheus = await Prometheus.startWith(file, {
    folder: folder.path,
    port: await freeBasePort(),
  });
  const untilOnly = (name: string) =>
    eventually(
      name,
      () => prometheus.alerts(),
      (alerts) => alerts.length === 1 && alerts[0]?.labels.alertname === name,
    );

  await eventually(
    'a scrape',
    () => prometheus.sum('mendlog_query_errors'),
    (sum) => sum === 10,
  );
  await cluster.kill('node3');
  await api.append({ level: 'fatal', path });
  expect(await untilOnly('ApiErrors')).toMatchObject([{ state: 'firing', labels: { path } }]);

  await cluster.kill('node2');
  expect(await untilOnly('ApiErrorsUnknown')).toMatchObject([{ state: 'firing' }]);
  expect(await prometheus.query('mendlog_query_errors')).toEqual([]);
});
