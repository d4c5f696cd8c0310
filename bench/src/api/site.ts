/** Three nodes, a gateway and a client of one built checkout, with records to read. */

import type { Client } from '@mendlog/client';
import { importClient } from '../cluster/checkout.js';
import type { Run } from '../harness/run.js';
import { writeInBatches } from '../load/bulk-writes.js';

export const VALUE = 'v'.repeat(256);

export interface Site extends AsyncDisposable {
  readonly client: Client;
  readonly gatewayUrl: string;
  /** The number of records in `log`, with IDs from 1, and in `keys`, with the same numbers as keys. */
  readonly records: number;
  /** The URL of the partition's coordinator. */
  nodeUrl(partition: string): string;
}

export async function startSite(run: Run, checkout: string, profiles?: string): Promise<Site> {
  const { createClient } = await importClient(checkout);
  const nodes = await run.startNodes({ checkout, profiles });
  const gatewayUrl = await nodes.startGateway();
  const client = createClient({ nodes: nodes.urls });
  const records = run.isSmoke ? 1000 : 100_000;
  await writeInBatches(records, (numbers) => client.partition('log').appendMany(numbers.map(() => VALUE)));
  await writeInBatches(records, (numbers) =>
    client.partition('keys').putMany(numbers.map((n) => [String(n + 1), VALUE])),
  );
  return {
    client,
    gatewayUrl,
    records,
    nodeUrl: (partition) => nodes.coordinatorUrl(partition),
    async [Symbol.asyncDispose]() {
      await client.close();
      await nodes[Symbol.asyncDispose]();
    },
  };
}
