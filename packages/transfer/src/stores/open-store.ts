import { checkNames, MendlogError } from '@mendlog/core';
import { DirectoryStore } from './directory-store.ts';
import type { ObjectStore } from './object-store.ts';
import { S3_NAMES, type S3Options, S3Store } from './s3-store.ts';

interface StoreOptions {
  readonly s3?: S3Options | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Matches locations that look like URLs, so that a mistyped one such as `s3:/bucket` is not used as a directory. */
const ADDRESS = /^(s3:|[a-z][a-z0-9+]+:\/)/i;

/** Opens `s3://bucket/prefix` or a directory. Rejects with BAD_CONFIG. */
export async function openStore(location: string, { s3, signal }: StoreOptions = {}): Promise<ObjectStore> {
  checkNames('s3', s3 ?? {}, S3_NAMES);
  if (typeof location === 'string' && location.startsWith('s3://'))
    return await S3Store.open(location, s3, signal);
  if (typeof location === 'string' && location !== '' && !ADDRESS.test(location))
    return new DirectoryStore(location, signal);
  throw new MendlogError('BAD_CONFIG', 'the location must be a directory or s3://bucket/prefix');
}
