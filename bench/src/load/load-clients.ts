/** The clients of one process, with the partitions and the value that a mode uses. */
import { randomBytes } from 'node:crypto';
import type { Client, Partition } from '@mendlog/client';
import type { Mendlog } from '../cluster/checkout.ts';

export const VALUE_BYTES = 256;

export class LoadClients implements AsyncDisposable {
  readonly partitions: readonly Partition<Uint8Array>[];
  readonly value: Uint8Array = randomBytes(VALUE_BYTES);
  readonly #clients: readonly Client[];

  constructor(
    { bytesCodec, createClient }: Mendlog,
    nodes: readonly string[],
    counts: { readonly clients: number; readonly partitions: number },
  ) {
    this.#clients = Array.from({ length: counts.clients }, () =>
      createClient({ nodes, consistency: 'QUORUM' }),
    );
    this.partitions = this.#clients.flatMap((client) =>
      Array.from({ length: counts.partitions }, (_, i) =>
        client.partition(`bench-${i}`, { codec: bytesCodec }),
      ),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients) await client.close();
  }
}
