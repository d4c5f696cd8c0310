// Builds the bodies of log senders, and reads back what a node has stored.
import { snappyCompress } from 'hysnappy';
import protobuf from 'protobufjs';

export const MIB = 1024 * 1024;
export const JSON_TYPE = { 'content-type': 'application/json' };
export const PROTOBUF_TYPE = { 'content-type': 'application/x-protobuf' };

/** A length-delimited protobuf field. */
export function field(number: number, ...parts: (string | Uint8Array)[]): Buffer {
  const bytes = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.from(
    protobuf.Writer.create()
      .uint32(number * 8 + 2)
      .bytes(bytes)
      .finish(),
  );
}

export const varint = (number: number, digits: string) =>
  protobuf.Writer.create()
    .uint32(number * 8)
    .int64(digits)
    .finish();
export const fixed64 = (number: number, digits: string) =>
  protobuf.Writer.create()
    .uint32(number * 8 + 1)
    .fixed64(digits)
    .finish();
export const snappy = (...parts: Uint8Array[]) => snappyCompress(Buffer.concat(parts));

/** A zstd frame without a declared size. Each block repeats a character, up to 128 Ki times. */
export function zstdOfRuns(
  runs: readonly (readonly [character: string, count: number])[],
  windowLog = 27,
): Buffer {
  const blocks = runs.map(([character, count], i) => {
    const block = Buffer.alloc(4, character);
    block.writeUIntLE(count * 8 + 2 + Number(i === runs.length - 1), 0, 3);
    return block;
  });
  return Buffer.concat([Buffer.from('28b52ffd00', 'hex'), Buffer.of(8 * (windowLog - 10)), ...blocks]);
}

/** An OTLP `ResourceLogs` with one attribute. `records` are encoded fields of its only scope. */
export function resourceLogs([key, value]: readonly [string, string], ...records: Uint8Array[]): Buffer {
  return field(1, field(1, field(1, field(1, key), field(2, field(1, value)))), field(2, ...records));
}

export const logRecord = (body: string | Uint8Array) => field(2, field(5, field(1, body)));

export async function post(url: string, body: string | Uint8Array, headers: Record<string, string> = {}) {
  const response = await fetch(url, {
    method: 'POST',
    headers,
    body: typeof body === 'string' ? body : new Uint8Array(body),
  });
  const bytes = Buffer.from(await response.arrayBuffer());
  const isJson = response.headers.get('content-type')?.includes('json');
  return {
    status: response.status,
    headers: response.headers,
    answer: isJson ? JSON.parse(String(bytes)) : bytes,
  };
}

/** The first page of a partition: text, or the bytes of a value that is not UTF-8. */
export async function storedIn(url: string, partition: string, headers = {}): Promise<(string | Buffer)[]> {
  const { records = [] } = await (await fetch(`${url}/api/scan/${partition}?limit=1000`, { headers })).json();
  return records.map(
    (record: Record<string, string>) => record.message ?? Buffer.from(record.messageBase64 ?? '', 'base64'),
  );
}

export async function countIn(url: string, partition: string): Promise<number> {
  return (await (await fetch(`${url}/api/partitions/${partition}`)).json()).records ?? 0;
}
