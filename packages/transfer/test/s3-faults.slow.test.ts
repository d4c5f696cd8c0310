// S3 faults that a real server cannot produce on demand, such as throttling and dropped connections, from a loopback
// server with scripted responses.
import { writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { createClient } from '@mendlog/client';
import { eventually } from '@mendlog/test-support/eventually';
import { listenLocally } from '@mendlog/test-support/listen';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test, vi } from 'vitest';
import { mirror } from '../src/index.ts';
import { S3Store } from '../src/stores/s3-store.ts';

// Without the pauses between attempts.
vi.mock('@mendlog/core', async (load) => ({ ...(await load()), backoffMs: () => 0 }));

type Respond = (response: ServerResponse) => unknown;
const refuse =
  (status: number): Respond =>
  (response) =>
    response.writeHead(status).end('<Error><Code>Refused</Code></Error>');
const reset: Respond = (response) => response.socket?.destroy();
const page =
  (keys: string, rest: string): Respond =>
  (response) => {
    const contents = [...keys].map((key) => `<Contents><Key>${key}</Key><Size>1</Size></Contents>`);
    response.end(`<ListBucketResult>${rest}${contents.join('')}</ListBucketResult>`);
  };
const [LAST, TRUNCATED] = ['<IsTruncated>false</IsTruncated>', '<IsTruncated>true</IsTruncated>'];
const withToken = (token: string) => `${TRUNCATED}<NextContinuationToken>${token}</NextContinuationToken>`;
const cut: Respond = (response) =>
  response.writeHead(200, { 'content-length': 5 }).write('he', () => response.socket?.end());

/** Requests beyond the script succeed. */
async function startServer(script: Respond[], config = '') {
  const folder = temporaryFolder();
  writeFileSync(`${folder.path}/config`, config);
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true').stubEnv('AWS_MAX_ATTEMPTS', '1');
  vi.stubEnv('AWS_CONFIG_FILE', `${folder.path}/config`).stubEnv(
    'AWS_SHARED_CREDENTIALS_FILE',
    `${folder.path}/none`,
  );
  const regions: unknown[] = [];
  const positions: unknown[] = [];
  const server = createServer((request, response) => {
    positions.push(request.url?.match(/(marker|token)=\w+/)?.[0]);
    regions.push(request.headers.authorization?.split('/')[2]);
    const respond = script.shift() ?? (() => response.end(request.method === 'GET' ? 'hello' : ''));
    request.resume().on('end', () => respond(response));
  });
  const endpoint = await listenLocally(server);
  const options = { endpoint, credentials: { accessKeyId: 'key', secretAccessKey: 'secret' } };
  const store = await S3Store.open('s3://logs', options);
  return {
    options,
    store,
    regions,
    positions,
    [Symbol.dispose]() {
      store[Symbol.dispose]();
      server.close();
      folder[Symbol.dispose]();
    },
  };
}

test('S3: a range may come with the checksum of the whole object', async () => {
  using s3 = await startServer([
    (response) => response.writeHead(206, { 'x-amz-checksum-crc32': 'NhCmhg==' }).end('he'),
  ]);
  expect(new TextDecoder().decode(await s3.store.getStart('a', 2))).toBe('he');
});

test('S3: a download survives throttling, errors of the server and dropped connections', async () => {
  using s3 = await startServer([refuse(429), refuse(503), refuse(502), refuse(504), reset, cut]);
  expect(new TextDecoder().decode(await s3.store.get('a'))).toBe('hello');
});

test.for([
  [429, 'UNREACHABLE', 7],
  [500, 'UNREACHABLE', 7],
  [501, 'UNREACHABLE', 1],
  [403, 'BAD_CONFIG', 1],
] as const)(
  'S3: a persistent status %i fails with %s after %i attempts',
  async ([status, code, attempts]) => {
    using s3 = await startServer(Array(100).fill(refuse(status)));
    await expect(s3.store.put('a', Uint8Array.of(1))).rejects.toMatchObject({ code });
    expect(s3.regions).toHaveLength(attempts);
  },
);

test('S3: a listing continues by token, or after the last key, and repeats only the page that failed', async () => {
  const pages = [page('ab', withToken('t1')), page('', withToken('t2')), refuse(500), page('c', TRUNCATED)];
  using s3 = await startServer([...pages, page('d', TRUNCATED), page('e', LAST)]);
  expect([...(await s3.store.list('')).keys()]).toEqual([...'abcde']);
  expect(s3.positions).toEqual([undefined, 'token=t1', 'token=t2', 'token=t2', 'marker=c', 'marker=d']);
});

test.for([
  ['repeats its page', page('ab', TRUNCATED)],
  ['repeats its token', page('ab', withToken('t1'))],
  ['gives neither a token nor a key', page('', TRUNCATED)],
] as const)('S3: a truncated listing fails if the service %s', async ([, respond]) => {
  using s3 = await startServer(Array(100).fill(respond));
  await expect(s3.store.list('')).rejects.toThrow('does not continue it');
  expect(s3.positions.length).toBeLessThan(3);
});

test.for([
  ['[default]\r\nregion = eu-central-1\r\n', 'eu-central-1'],
  ['[profile other]\nregion = eu-central-1\n', 'us-east-1'],
  ['', 'us-east-1'],
])('S3: a compatible service gets the region of the profile (%j)', async ([config, region]) => {
  using s3 = await startServer([], config);
  await s3.store.get('a');
  expect(s3.regions).toEqual([region]);
});

test('mirror: a forbidden partition is reported once, and stops the mirror only if it was named explicitly', async () => {
  using s3 = await startServer([]);
  await using cluster = await startCluster({ nodes: 1 });
  const { token } = await cluster.client.createToken('mirror', { read: ['api1'], append: ['api2'] });
  await using client = createClient({ nodes: cluster.urls, token });
  await client.partition('api2').append('hidden');
  const [stop, errors, written] = [new AbortController(), [] as string[], [] as string[]];
  const target = { to: 's3://logs', s3: s3.options, batchWaitMs: 0 };
  const ended = mirror(client, 'api*', {
    ...target,
    signal: stop.signal,
    onError: ({ message }) => errors.push(message),
    onWritten: ({ partition }) => written.push(partition),
  });
  await eventually('the report', () => errors.length, Boolean);
  await cluster.client.partition('api1').append('later');
  await eventually('a write', () => written.length, Boolean);
  stop.abort();
  await ended;
  expect(errors).toEqual([expect.stringContaining('api2 is left out')]);
  await expect(mirror(client, 'api2', target)).rejects.toMatchObject({ code: 'FORBIDDEN' });
});
