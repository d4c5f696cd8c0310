// A request means the same however its body is split into packets, and whenever they arrive.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { createNode, type MendlogNode } from '@mendlog/node';
import { listenLocally } from '@mendlog/test-support/listen';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { field, logRecord, resourceLogs, snappy, storedIn, varint } from '../../support/log-bodies.ts';

interface Request {
  readonly line: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array;
}

const [TEA, LINES] = ['thé vert', 'first\nthé vert\n'];
const typed = (type: string, line: string, body: Request['body'], headers = {}): Request => ({
  line,
  headers: { 'content-type': type, ...headers },
  body,
});
const json = (line: string, body: object, headers = {}) =>
  typed('application/json', line, JSON.stringify(body), headers);
const form = (path: string, body: string) => typed('application/x-www-form-urlencoded', `POST ${path}`, body);
const compressed = (encoding: string, body: Uint8Array) => (p: string) =>
  typed('text/plain', `POST /api/ingest/${p}`, body, { 'content-encoding': encoding });
const to = (partition: string) => ({ 'x-mendlog-partition': partition });
const append = (partitionId: string) => ({ partitionId, message: TEA });

/** Each stores TEA in the partition that it is given. */
const WRITES: Record<string, (partition: string) => Request> = {
  'REST, JSON': (p) => json('POST /api/write', append(p)),
  'REST, put': (p) => json(`PUT /api/keys/${p}/k`, { message: TEA }),
  'REST, lines': (p) => typed('text/plain', `POST /api/write/${p}`, LINES),
  tRPC: (p) => json('POST /trpc/records.append', append(p)),
  'tRPC, batch': (p) => json('POST /trpc/records.append?batch=1', { 0: append(p) }),
  'tRPC, streamed batch': (p) =>
    json('POST /trpc/records.append?batch=1', { 0: append(p) }, { 'trpc-accept': 'application/jsonl' }),
  'ingest, lines': (p) => typed('text/plain', `POST /api/ingest/${p}`, LINES),
  'ingest, JSON': (p) => json(`POST /api/ingest/${p}`, [{ n: 1 }, { msg: TEA }]),
  'ingest, gzip': compressed('gzip', gzipSync(LINES)),
  'ingest, deflate': compressed('deflate', deflateSync(LINES)),
  'ingest, zstd': compressed('zstd', zstdCompressSync(LINES)),
  'OTLP, JSON': (p) =>
    json(
      'POST /v1/logs',
      { resourceLogs: [{ scopeLogs: [{ logRecords: [{ body: { stringValue: TEA } }] }] }] },
      to(p),
    ),
  'OTLP, protobuf': (p) =>
    typed('application/x-protobuf', 'POST /v1/logs', resourceLogs(['a', 'b'], logRecord(TEA)), to(p)),
  'Loki, JSON': (p) =>
    json('POST /loki/api/v1/push', { streams: [{ stream: {}, values: [['1000000000', TEA]] }] }, to(p)),
  'Loki, protobuf': (p) =>
    typed(
      'application/x-protobuf',
      'POST /loki/api/v1/push',
      snappy(field(1, field(1, '{}'), field(2, field(1, varint(1, '1')), field(2, TEA)))),
      to(p),
    ),
  Elasticsearch: (p) =>
    typed('application/x-ndjson', `POST /elasticsearch/${p}/_bulk`, `{"create":{}}\n{"msg":"${TEA}"}\n`),
};

const QUERY = 'paid host:web1';
/** Each finds the record of web1, and would find that of web2 without the end of its body. */
const QUERIES: Record<string, Request> = {
  'LogsQL, form': form('/select/logsql/query', `query=${encodeURIComponent(QUERY)}`),
  'tRPC, query': json('POST /trpc/search.rows', { partition: 'shop', q: QUERY }),
};

const SPLITS: Record<string, (body: Buffer) => Buffer[]> = {
  'in halves': (body) => [body.subarray(0, body.length >> 1), body.subarray(body.length >> 1)],
  'before the last filter': (body) => [body.subarray(0, -15), body.subarray(-15)],
  'into bytes': (body) => Array.from(body, (byte) => Buffer.of(byte)),
};

const WAYS = Object.entries(SPLITS).flatMap(([name, split]) =>
  [false, true].flatMap((isChunked) =>
    (['at once', 'after the first packet', 'after the last packet'] as const).map((admitted) => ({
      split,
      isChunked,
      admitted,
      name: `${name}, chunked=${isChunked}, admitted ${admitted}`,
    })),
  ),
);
const WHOLE = { split: (body: Buffer) => [body], isChunked: false, admitted: 'at once', name: '' } as const;

describe.each([false, true])('split bodies (worker=%s)', (worker) => {
  const folder = temporaryFolder();
  const server = createServer();
  let node: MendlogNode;
  let port: number;
  let admission = Promise.withResolvers<void>();
  let partitions = 0;

  beforeAll(async () => {
    node = await createNode({ dataDir: folder.path, worker, access: 'open' });
    const authorize = () => admission.promise.then(() => ({ read: ['*'], append: ['*'], put: ['*'] }));
    server.on('request', node.handler('/', { authorize }));
    port = Number(new URL(await listenLocally(server)).port);
    const body = ['web1', 'web2'].map((host) => JSON.stringify({ msg: 'paid', host })).join('\n');
    await fetch(`${node.url}/api/write/shop`, { method: 'POST', body });
  });
  afterAll(async () => {
    server.close();
    await node.close();
    folder[Symbol.dispose]();
  });

  /** Sends each packet once the server has read the one before. Resolves to the whole response. */
  async function send({ line, headers, body }: Request, way: (typeof WAYS)[number]): Promise<string> {
    const bytes = Buffer.from(body);
    const length = way.isChunked ? 'transfer-encoding: chunked' : `content-length: ${bytes.length}`;
    const fields = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    const head = `${line} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n${fields.join('')}${length}\r\n\r\n`;
    const chunk = (part: Buffer) =>
      Buffer.concat([`${part.length.toString(16)}\r\n`, part, '\r\n'].map(bytesOf));
    const parts = way.split(bytes);
    const packets = [bytesOf(head), ...(way.isChunked ? [...parts, Buffer.of()].map(chunk) : parts)];
    const admittedAt = {
      'at once': 0,
      'after the first packet': 1,
      'after the last packet': packets.length - 1,
    };
    admission = Promise.withResolvers();
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    const response = text(socket);
    const [accepted] = (await once(server, 'connection')) as [Socket];
    for (const [i, packet] of packets.entries()) {
      socket.write(packet);
      while (accepted.bytesRead < socket.bytesWritten && !accepted.destroyed) await nextIteration();
      if (i === admittedAt[way.admitted]) admission.resolve();
    }
    return await response;
  }

  test.each(Object.entries(WRITES))(
    'split bodies: a write stores the same records (%s)',
    async (_, write) => {
      const outcomeOf = async (way: (typeof WAYS)[number]) => {
        const partition = `p${++partitions}`;
        const [status] = (await send(write(partition), way)).split('\r\n');
        return { status, stored: await storedIn(node.url, partition) };
      };
      const whole = await outcomeOf(WHOLE);
      expect(whole.stored.at(-1), whole.status).toContain(TEA);
      for (const way of WAYS) expect(await outcomeOf(way), way.name).toEqual(whole);
    },
  );

  test.each(Object.entries(QUERIES))('split bodies: a query keeps all its filters (%s)', async (_, query) => {
    for (const way of [WHOLE, ...WAYS])
      expect(new Set((await send(query, way)).match(/web\d/g)), way.name).toEqual(new Set(['web1']));
  });
});

function bytesOf(part: string | Buffer): Buffer {
  return Buffer.from(part);
}
