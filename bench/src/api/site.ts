/** Three nodes, a gateway and a client of one built checkout, with records to read. */

import type { Client } from '@mendlog/client';
import { importMendlog } from '../cluster/checkout.ts';
import type { Run } from '../harness/run.ts';
import { writeInBatches } from '../load/bulk-writes.ts';
import { requestEvent } from '../load/events.ts';

export const VALUE = 'v'.repeat(256);
/** The number of small partitions, named `tenant-1` and so on, and the records in each. */
export const TENANTS = 100;
export const TENANT_RECORDS = 100;
/** The events in the large log, which make it more than twice the size of a node's block cache. */
const LARGE_LOG_RECORDS = 400_000;
/** How long nodes compress and run their first queries after a bulk load, which takes both of two cores. */
const SETTLE_MS = 8000;

export interface Site extends AsyncDisposable {
  readonly client: Client;
  readonly gatewayUrl: string;
  /** The number of records in `log`, with IDs from 1, and in `keys`, with the same numbers as keys. */
  readonly records: number;
  /** Fills the partition `events` with JSON events, once. Resolves to their number. */
  fillLargeLog(): Promise<number>;
  /** The URL of the partition's coordinator. */
  nodeUrl(partition: string): string;
}

export async function startSite(run: Run, checkout: string, profiles?: string): Promise<Site> {
  const { createClient } = await importMendlog(checkout);
  const nodes = await run.startNodes({ checkout, profiles });
  const gatewayUrl = await nodes.startGateway();
  const client = createClient({ nodes: nodes.urls });
  const records = run.isSmoke ? 1000 : 100_000;
  await writeInBatches(records, (numbers) => client.partition('log').appendAll(numbers.map(() => VALUE)));
  await writeInBatches(records, (numbers) =>
    client.partition('keys').putMany(numbers.map((n) => [String(n + 1), VALUE])),
  );
  for (let tenant = 1; tenant <= TENANTS; tenant++)
    await client.partition(`tenant-${tenant}`).appendAll(Array.from({ length: TENANT_RECORDS }, () => VALUE));
  const events = run.isSmoke ? records : LARGE_LOG_RECORDS;
  const fill = async (): Promise<number> => {
    await writeInBatches(events, (numbers) =>
      client.partition('events').appendAll(numbers.map(requestEvent)),
    );
    await run.pause(SETTLE_MS);
    return events;
  };
  let filling: Promise<number> | undefined;
  return {
    fillLargeLog() {
      filling ??= fill();
      return filling;
    },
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
