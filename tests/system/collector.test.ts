// The manual's settings for the OpenTelemetry Collector, through an outage of Mendlog and a restart of the Collector.
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { startCommand } from '@mendlog/test-support/command';
import { docBlocks } from '@mendlog/test-support/doc-blocks';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { numbered, stopCleanly } from '@mendlog/test-support/shipper';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const secret = 'a secret for the test of the collector';
const LINES = 200;

test('the Collector loses no line, and each keeps its own time and level', async () => {
  using folder = temporaryFolder();
  const at = (name: string) => join(folder.path, name);
  const port = await freeBasePort();
  const listen = `127.0.0.1:${port}`;
  const startNode = () => createNode({ dataDir: at('data'), listen, secret, access: 'tokens' });
  await using node = await startNode();
  await using client = createClient({ nodes: [node.url], secret });
  const { token } = await client.createToken('collector', { append: ['logs'] });
  const documented =
    docBlocks('details/ingest.md', 'yaml').find((block) => block.includes('file_storage')) ?? '';
  writeFileSync(
    at('documented.yaml'),
    documented
      .replace('localhost:8080', listen)
      .replace('TOKEN', token)
      .replace('/var/lib/otelcol', folder.path),
  );
  writeFileSync(
    at('receivers.yaml'),
    JSON.stringify({
      receivers: {
        otlp: { protocols: { http: { endpoint: `127.0.0.1:${port + 1}` } } },
        file_log: { include: [at('shop.log')], start_at: 'beginning', storage: 'file_storage' },
      },
      service: {
        telemetry: { metrics: { level: 'none' } },
        pipelines: { logs: { receivers: ['otlp', 'file_log'] } },
      },
    }),
  );
  const startCollector = () =>
    startCommand('otelcol', ['--config', at('documented.yaml'), '--config', at('receivers.yaml')]);
  const log = async (phase: string) => {
    const lines = (route: string) => numbered(`2020-03-04 10:15:00 FATAL ${phase} ${route}`, LINES);
    appendFileSync(at('shop.log'), `${lines('file').join('\n')}\n`);
    const logRecords = lines('otlp').map((stringValue) => ({ body: { stringValue } }));
    const request = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords }] }] }),
    };
    await eventually(
      'the receiver',
      () => fetch(`http://127.0.0.1:${port + 1}/v1/logs`, request),
      ({ ok }) => ok,
    );
  };
  const untilStored = (hour: string, count: number) =>
    eventually(
      'all lines',
      () => client.query('logs', `_level:fatal _time:2020-03-04T${hour} | stats count_uniq(_message) n`),
      ({ rows }) => rows[0]?.n === count,
    );

  await using collector = startCollector();
  await log('up');
  await untilStored('10', 2 * LINES);
  await client.partition('logs').update({ timeZone: 'Europe/Berlin' });
  await node.close();
  await log('down');
  await stopCleanly(collector);
  await using _restartedCollector = startCollector();
  await log('still down');
  await using _restartedNode = await startNode();
  expect((await untilStored('09', 6 * LINES)).warnings ?? []).toEqual([]);
});
