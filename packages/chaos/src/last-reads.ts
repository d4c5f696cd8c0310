/** Adds the final state to the history: a get of every key and all appended records, read at ALL. */
import { type Client, textCodec } from '@mendlog/client';
import type { FinalRecord, Operation } from '@mendlog/sim';
import { KEYS, PARTITIONS, versionOf } from './chaos-client.ts';
import type { Recorder } from './recorder.ts';

const ALL = { consistency: 'ALL' } as const;

/**
 * Reads the final state into the history. `number` is the client's number there, and `kept` lists the append-only
 * partitions of the partition workloads. Rejects if a call fails.
 */
export async function readEverything(
  client: Client,
  { number, kept, recorder }: { number: number; kept: readonly string[]; recorder: Recorder },
): Promise<void> {
  for (const name of PARTITIONS) {
    const partition = client.partition(name, { codec: textCodec });
    for (const key of KEYS) {
      const start = recorder.now();
      const record = await partition.get(key, ALL);
      const read: Operation = {
        client: number,
        op: 'get',
        partition: name,
        key,
        value: record?.value ?? null,
        version: record === undefined ? null : versionOf(record.version),
        start,
        end: recorder.now(),
        outcome: 'ok',
      };
      await recorder.add(read);
    }
  }
  for (const name of [...PARTITIONS, ...kept]) {
    const records: FinalRecord[] = [];
    for await (const { version, key, value } of client.partition(name, { codec: textCodec }).scan(ALL))
      if (key === undefined) records.push({ version: versionOf(version), value });
    await recorder.add({ op: 'final', partition: name, records });
  }
}
