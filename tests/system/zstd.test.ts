// Bodies that the zstd command has compressed.
import { execFileSync } from 'node:child_process';
import { allValues } from '@mendlog/test-support/collect';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

const zstd = (input: string, ...args: string[]) => execFileSync('zstd', args, { input });

test('zstd: all kinds of frames are decoded, and corrupt input is rejected', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const send = async (partition: string, ...frames: Buffer[]) => {
    const body = new Uint8Array(Buffer.concat(frames));
    return await (await fetch(`${cluster.urls[0]}/api/ingest/${partition}`, { method: 'POST', body })).json();
  };
  const sent: object[] = [];
  const frames: Buffer[] = [];
  for (const length of [0, 1, 100, 10_000]) {
    const events = Array.from({ length }, (_, n) => ({ n, msg: 'request completed' }));
    const text = events.map((event) => `${JSON.stringify(event)}\n`).join('');
    for (const args of [[], ['-9', '--no-check'], ['--long=27'], [`--stream-size=${text.length}`]]) {
      frames.push(zstd(text, ...args));
      sent.push(...events);
    }
  }
  const skippable = Buffer.from('532a4d1802000000ffff', 'hex');
  expect(await send('app', ...frames, skippable)).toEqual({ records: sent.length, rejected: 0 });
  const stored = await allValues(cluster.client.partition('app').scan());
  expect(stored).toEqual(sent);

  expect(await send('other', zstd(''))).toEqual({ records: 0, rejected: 0 });
  const damaged = zstd('started\n');
  damaged.write('S', damaged.indexOf('started'));
  expect(await send('other', damaged)).toMatchObject({ status: 400 });
  const full = `${'x'.repeat(2 ** 19 - 1)}\n`.repeat(64);
  expect(await send('other', zstd(`${full}x`))).toMatchObject({ status: 413 });
  expect(await send('other', zstd(full))).toEqual({ records: 64, rejected: 0 });
});
