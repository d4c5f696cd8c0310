// A mirror's default name decides whether it starts from the beginning.
import { startCluster } from '@mendlog/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type MirrorOptions, mirror } from '../src/index.ts';

test('mirror: the same bucket at another endpoint is another target', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('AWS_ENDPOINT_URL_S3', '');
  async function nameOf(variable: string, s3?: MirrorOptions['s3']): Promise<string> {
    vi.stubEnv('AWS_ENDPOINT_URL', variable);
    const [stop, names] = [new AbortController(), [] as string[]];
    // There are no partitions, so nothing is sent to the target.
    await mirror(cluster.client, 'app*', {
      to: 's3://logs/archive',
      s3,
      signal: stop.signal,
      onStart: ({ name }) => stop.abort(names.push(name)),
    });
    return names.join();
  }
  const [first, second] = ['http://first.test', 'http://second.test'] as const;
  // Existing mirrors to S3 itself have their positions under this name.
  expect(await nameOf('')).toBe('s3-9443766d');
  expect(new Set([await nameOf(''), await nameOf(first), await nameOf(second)]).size).toBe(3);
  expect(await nameOf(second, { endpoint: first })).toBe(await nameOf(first));
});
