/** The region for an S3-compatible service. Most have no regions, but requests are signed with one. */
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type * as Sdk from '@aws-sdk/client-s3';

const FALLBACK = 'us-east-1';

/** Returns a provider for the SDK, which calls it for each request. */
export function compatibleRegion(sdk: typeof Sdk): () => Promise<string> {
  let region: Promise<string> | undefined;
  return () => (region ??= configuredRegion(sdk).catch(() => FALLBACK));
}

/**
 * Returns the region from the environment or the AWS files, or else FALLBACK. The SDK's own lookup ends at the EC2
 * metadata service, which is slow to fail elsewhere, so it runs only if a file has a region.
 */
async function configuredRegion(sdk: typeof Sdk): Promise<string> {
  const { AWS_REGION, AWS_CONFIG_FILE, AWS_SHARED_CREDENTIALS_FILE } = process.env;
  if (AWS_REGION) return AWS_REGION;
  const files = [AWS_CONFIG_FILE || '~/.aws/config', AWS_SHARED_CREDENTIALS_FILE || '~/.aws/credentials'];
  const texts = await Promise.all(
    files.map((file) =>
      readFile(file.startsWith('~/') ? join(homedir(), file.slice(2)) : file, 'utf8').catch(() => ''),
    ),
  );
  return texts.some((text) => /^[ \t]*region[ \t]*=/m.test(text))
    ? await new sdk.S3Client({}).config.region()
    : FALLBACK;
}
