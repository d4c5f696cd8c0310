import { createServer, type RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { listenLocally } from '@mendlog/test-support/listen';
import { expect, onTestFinished, test } from 'vitest';
import { requestText } from '../src/connection/http-text.ts';

const REQUEST = {
  method: 'DELETE',
  headers: { authorization: 'key' },
  body: 'née',
  signal: new AbortController().signal,
};

async function serve(listener: RequestListener) {
  const server = createServer(listener);
  onTestFinished(() => server.close().closeAllConnections());
  return await listenLocally(server);
}

const echo: RequestListener = async (request, response) =>
  response.writeHead(503).end(`${request.method} ${request.headers.authorization} ${await text(request)}`);

test('requestText: sends the body and headers, and returns the response of any status', async () => {
  expect(await requestText(await serve(echo), REQUEST)).toBe('DELETE key née');
});

test('requestText: follows a redirect, and keeps the credentials from another origin', async () => {
  const location = await serve(echo);
  const proxy = await serve((_, response) => response.writeHead(308, { location }).end());
  expect(await requestText(proxy, REQUEST)).toBe('DELETE undefined née');
});

test('requestText: rejects if the response is cut off', async () => {
  const url = await serve((_, response) => response.write('{', () => response.destroy()));
  await expect(requestText(url, REQUEST)).rejects.toMatchObject({ code: 'ECONNRESET' });
});

test('requestText: the signal ends a response that stalls', async () => {
  const url = await serve((_, response) => response.write('{'));
  await expect(requestText(url, { ...REQUEST, signal: AbortSignal.timeout(100) })).rejects.toThrow('aborted');
});
