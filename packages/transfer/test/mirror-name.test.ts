// A mirror's default name decides whether it starts from the beginning.
import { writeFileSync } from 'node:fs';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type MirrorOptions, mirror } from '../src/index.ts';

const [FIRST, SECOND] = ['http://first.test', 'http://second.test'] as const;
const PROFILES = `
[profile second]
endpoint_url = ${SECOND}
[profile by-service]
endpoint_url = ${SECOND}
services = local
[services local]
s3 =
  endpoint_url = ${FIRST}
`;

test('mirror: the same bucket at another endpoint is another target, wherever the endpoint is set', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  using folder = temporaryFolder();
  writeFileSync(`${folder.path}/config`, PROFILES);
  onTestFinished(() => void vi.unstubAllEnvs());
  async function nameOf(variables: Record<string, string>, s3?: MirrorOptions['s3']): Promise<string> {
    for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
    for (const [name, value] of Object.entries({
      AWS_CONFIG_FILE: `${folder.path}/config`,
      AWS_SHARED_CREDENTIALS_FILE: `${folder.path}/none`,
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_ACCESS_KEY_ID: 'key',
      AWS_SECRET_ACCESS_KEY: 'secret',
      ...variables,
    }))
      vi.stubEnv(name, value);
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
  const [ofS3, first, second] = [
    await nameOf({}),
    await nameOf({ AWS_ENDPOINT_URL: FIRST }),
    await nameOf({ AWS_ENDPOINT_URL_S3: SECOND }),
  ];
  // Existing mirrors have their positions under these names.
  expect([ofS3, first]).toEqual(['s3-9443766d', 's3-36ce828c']);
  expect(new Set([ofS3, first, second]).size).toBe(3);
  expect(await nameOf({ AWS_ENDPOINT_URL: SECOND }, { endpoint: FIRST })).toBe(first);
  expect(await nameOf({ AWS_PROFILE: 'second' })).toBe(second);
  expect(await nameOf({ AWS_PROFILE: 'by-service' })).toBe(first);
  expect(await nameOf({ AWS_PROFILE: 'second', AWS_ENDPOINT_URL: FIRST })).toBe(first);
  expect(await nameOf({ AWS_ENDPOINT_URL: FIRST, AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'true' })).toBe(ofS3);
});
