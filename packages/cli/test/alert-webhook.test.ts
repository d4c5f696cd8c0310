import { startWebhook } from '@mendlog/test-support/webhook';
import { expect, test } from 'vitest';
import { webhookBody } from '../src/alert/message.ts';
import { Webhook } from '../src/alert/webhook.ts';

function send(url: string, texts: string[], limits: { waitingMax?: number } = {}): string[] {
  const warnings: string[] = [];
  const { signal } = new AbortController();
  const webhook = new Webhook(new URL(url), {
    signal,
    warn: (line) => warnings.push(line),
    retryMs: 1,
    retryMsMax: 2,
    ...limits,
  });
  for (const text of texts) webhook.enqueue(JSON.stringify({ text }));
  return warnings;
}

test('webhook: failed posts are retried in order, and warnings do not reveal the secret', async () => {
  using server = await startWebhook([500, 302, 429]);
  const warnings = send(server.url.replace('//', '//ann:hidden%21@'), ['a', 'b']);
  expect(await server.until(2)).toEqual(['a', 'b']);
  expect(server.posts[0]?.headers).toMatchObject({
    authorization: `Basic ${btoa('ann:hidden!')}`,
    'content-type': 'application/json',
  });
  expect(warnings.map((line) => line.split('status ')[1])).toEqual([
    '500; retrying in 0.001 s',
    '302; retrying in 0.002 s',
    '429; retrying in 0.002 s',
  ]);
  expect(warnings.join()).not.toContain('hidden');
});

test('webhook: a refused message and a full queue do not hold up the latest messages', async () => {
  using server = await startWebhook([400]);
  const warnings = send(server.url, ['refused', 'oldest', 'c', 'd'], { waitingMax: 2 });
  expect(await server.until(2)).toEqual(['c', 'd']);
  expect(warnings.join()).toMatch(/dropped the oldest.*dropped the message/);
});

test('webhook: a post without a response times out', async () => {
  using server = await startWebhook(['silence']);
  const webhook = new Webhook(new URL(server.url), {
    signal: new AbortController().signal,
    warn() {},
    timeoutMs: 500,
  });
  expect(await webhook.post('{}')).toMatchObject({
    retryable: true,
    message: expect.stringContaining('timed out'),
  });
});

test('webhook: a stop waits for the post in flight, and leaves the others unsent', async () => {
  using server = await startWebhook();
  const stop = new AbortController();
  const webhook = new Webhook(new URL(server.url), { signal: stop.signal, warn() {} });
  for (const body of ['{"text":"a"}', '{"text":"b"}']) webhook.enqueue(body);
  stop.abort();
  await webhook[Symbol.asyncDispose]();
  expect([server.posts.length, webhook.unsent]).toEqual([1, ['{"text":"b"}']]);
});

test('alert message: log text cannot become markup, and the length is bounded', () => {
  const line = '```\n<!channel> <https://example.com|here> &amp; \x1b[2J'.repeat(1000);
  const { text } = JSON.parse(
    webhookBody(
      { patterns: ['api'], query: line, overMs: 300_000, above: 10 },
      { state: 'firing', count: 11, timeMs: 1e12 },
      {
        samples: Array(5).fill({ _raw: line, _message: line, [`err${line}`]: line, err: line }),
        consoleUrl: 'http://console',
      },
    ),
  );
  expect(text.match(/`+|[<>]/g)).toEqual(['`', '`', '```', '```', '<', '>']);
  expect(text).toContain('\\n&lt;!channel&gt; &lt;https://example.com|here&gt; &amp;amp; \\u001b[2J');
  expect(text.length).toBeLessThan(4000);
});
