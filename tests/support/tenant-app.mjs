// One instance of a service: an embedded node, and a consumer with the default concurrency for all tenants.
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { createNode } from '@mendlog/embedded';

const { deliveries, errors, ...options } = JSON.parse(process.argv[2]);
const node = await createNode(options);
await node.ready();
const stop = new AbortController();
once(process, 'disconnect').then(() => stop.abort());
const onError = ({ message }, partition) =>
  appendFileSync(errors, `${options.id} ${partition}: ${message}\n`);
process.send('ready');
await node.client().consume(
  'events.*',
  'deliver',
  async (records, { markHandled }) => {
    await delay(5);
    appendFileSync(
      deliveries,
      records.map(({ value, version }) => `${options.id} ${value} ${version}\n`).join(''),
    );
    // Without marks, a batch that is in progress at a stop is delivered again.
    markHandled(records);
  },
  // An instance that other tests starve for the default three seconds would count as crashed, and be replaced.
  { signal: stop.signal, leaseMs: 10_000, onError, onGap() {} },
);
await node.close();
