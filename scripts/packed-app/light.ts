// A client-only service. It must not load server code such as the storage engine.
import { strict as assert } from 'node:assert';
import { createClient } from 'mendlog/client';

await using client = createClient({ nodes: ['http://127.0.0.1:1'] });
client.partition('greetings');
const report = process.report.getReport() as unknown as { sharedObjects: string[] };
const addons = report.sharedObjects.filter((file) => file.endsWith('.node'));
assert.deepEqual(
  addons.filter((file) => !file.includes('msgpackr')),
  [],
);
