// `mendlog ship` as a process, and what it has stored.
import { resolve } from 'node:path';
import { bytesCodec, type Client } from '@mendlog/client';
import { expect } from 'vitest';
import type { Command } from './command.ts';
import { eventually } from './eventually.ts';

export function certificateFile(name: string): string {
  return resolve(import.meta.dirname, '../../packages/node/test/fixtures/certificates', name);
}

export const TLS_FLAGS = [
  '--tls-cert',
  certificateFile('first.pem'),
  '--tls-key',
  certificateFile('first.key'),
  '--tls-client-ca',
  certificateFile('issuer.pem'),
];

export function numbered(name: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${name} ${i}`);
}

export function untilReported(shipper: Command, pattern: RegExp): Promise<string> {
  return eventually(
    `${pattern}`,
    () => shipper.stderr,
    (text) => pattern.test(text),
  );
}

export async function portOf(shipper: Command, protocol: string): Promise<number> {
  const pattern = new RegExp(`listening on ${protocol}://127.0.0.1:(\\d+)\n`);
  return Number(pattern.exec(await untilReported(shipper, pattern))?.[1]);
}

export async function stopCleanly(shipper: Command): Promise<void> {
  shipper.kill('SIGTERM');
  const { status, stderr } = await shipper.ended;
  expect(status, stderr).toBe(0);
}

export async function untilStored(client: Client, partition: string, count: number): Promise<void> {
  await eventually(
    `${count} records`,
    async () => (await client.partition(partition).details())?.records ?? 0,
    (records) => records >= count,
  );
}

export async function storedLines(client: Client, partition: string): Promise<string[]> {
  const lines: string[] = [];
  for await (const { value } of client.partition(partition, { codec: bytesCodec }).scan())
    lines.push(Buffer.from(value ?? []).toString());
  return lines;
}
