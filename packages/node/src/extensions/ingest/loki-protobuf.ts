/** Decodes a Loki push request in protobuf, compressed with the block format of Snappy. */
import { MendlogError, messageOf } from '@mendlog/core';
import { snappyUncompress, snappyUncompressor } from 'hysnappy';
import protobuf from 'protobufjs';
import type { BodyAccount } from '../../api/overload/body-budget.ts';
import { decodeOne, type EventSource, type Events, type LogEvent, malformedBody } from './events.ts';
import { fieldOf, losslessText, stringOf } from './json-text.ts';
import { INGEST_LIMITS } from './limits.ts';
import { lokiEvent, type Stream, streamOf } from './loki-record.ts';
import { decoderOf, fieldsOf, lastFieldOf } from './protobuf.ts';

/** Field numbers. */
const [STREAMS, LABELS, ENTRIES] = [1, 1, 2] as const;
const parseEntry = decoderOf('Entry');
/**
 * The largest total of compressed and uncompressed bytes for the shared Snappy decoder. WebAssembly memory never
 * shrinks, so a larger body gets a decoder instance of its own.
 */
const SHARED_BYTES_MAX = 4 * 1024 * 1024;
const uncompressSmall = snappyUncompressor();

/** Decompresses a Snappy body, and charges the result to the account. Throws BAD_REQUEST, TOO_LARGE and OVERLOADED. */
export async function uncompress(body: Buffer, account: BodyAccount): Promise<Buffer> {
  const length = asSnappy(() => protobuf.Reader.create(body).uint32());
  const { bodyBytesMax } = INGEST_LIMITS;
  if (length > bodyBytesMax)
    throw new MendlogError(
      'TOO_LARGE',
      `the body exceeds the limit of ${bodyBytesMax} bytes after decompression; send smaller batches`,
    );
  await account.take(length);
  const run = body.length + length > SHARED_BYTES_MAX ? snappyUncompress : uncompressSmall;
  return Buffer.from(asSnappy(() => run(body, length)).buffer);
}

function asSnappy<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (thrown) {
    throw malformedBody(
      `invalid Snappy (${messageOf(thrown)}); to send JSON, set the content type application/json`,
    );
  }
}

export function lokiProtobufEvents(body: Buffer, partition: string | undefined): EventSource {
  function* events(): Events {
    for (const one of fieldsOf(body, STREAMS)) {
      yield;
      if (one === undefined) continue;
      const stream = decodeOne(yield* lastFieldOf(one, LABELS), (bytes) =>
        streamOf(labelsOf(losslessText(bytes)), partition),
      );
      for (const entry of fieldsOf(one, ENTRIES))
        yield entry &&
          ('reason' in stream ? stream : decodeOne(entry, () => eventOf(stream, parseEntry(entry))));
    }
  }
  return { events, isEnvelope: true };
}

function eventOf(stream: Stream, entry: unknown): LogEvent {
  const timestamp = fieldOf(entry, 'timestamp');
  const partOf = (name: string) => BigInt(String(fieldOf(timestamp, name) ?? 0));
  const pairs = fieldOf(entry, 'metadata');
  const named = (pair: unknown) => [stringOf(fieldOf(pair, 'name')), stringOf(fieldOf(pair, 'value'))];
  return lokiEvent(stream, {
    nanoseconds: partOf('seconds') * 1_000_000_000n + partOf('nanos'),
    line: stringOf(fieldOf(entry, 'line')),
    metadata: Object.fromEntries(Array.isArray(pairs) ? pairs.map(named) : []),
  });
}

const LABEL = /[{,]\s*("[^"\\]*(?:\\.[^"\\]*)*"|[^\s=",{}]+)\s*=\s*("[^"\\]*(?:\\.[^"\\]*)*")\s*/gsy;
const ESCAPE = /\\(x[\da-fA-F]{2}|u[\da-fA-F]{4}|U000[\da-fA-F]{5}|.)/gs;
const CONTROLS: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** Parses `{name="value", ...}`. Text in another form is kept as the label `unparsed`. */
function labelsOf(text: string): Record<string, string> {
  const found = [...text.matchAll(LABEL)];
  const rest = text.slice(found.reduce((sum, [whole]) => sum + whole.length, 0));
  if (!/^(?:[{,]?\s*\})?$/.test(rest)) return { unparsed: text };
  return Object.fromEntries(found.map(([, name = '', value = '']) => [unquoted(name), unquoted(value)]));
}

/** Decodes a label name or value that is quoted as a Go string literal. Returns unquoted text unchanged. */
function unquoted(text: string): string {
  if (text[0] !== '"') return text;
  return text.slice(1, -1).replace(ESCAPE, (_, code: string) => {
    if (code.length === 1) return CONTROLS[code] ?? code;
    const point = Number.parseInt(code.slice(1), 16);
    return code[0] === 'x' ? losslessText(Buffer.of(point)) : String.fromCodePoint(point);
  });
}
