/** An object store in S3 or a compatible service. The SDK finds the credentials, the region and the endpoint. */

import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type * as Sdk from '@aws-sdk/client-s3';
import { type Backoff, backoffMs, codeOf, MendlogError, messageOf, namesOf } from '@mendlog/core';
import { optionalPackage } from '../optional-package.ts';
import { OBJECT_BYTES_MAX, type ObjectStore } from './object-store.ts';

/** Overrides the standard AWS environment variables and files. */
export interface S3Options {
  readonly endpoint?: string | undefined;
  readonly region?: string | undefined;
  readonly credentials?:
    | {
        readonly accessKeyId: string;
        readonly secretAccessKey: string;
        readonly sessionToken?: string | undefined;
      }
    | undefined;
  /** Puts the bucket name in the URL's path instead of its host name. Defaults to true with a custom endpoint. */
  readonly forcePathStyle?: boolean | undefined;
}

export const S3_NAMES = namesOf<S3Options>({
  endpoint: true,
  region: true,
  credentials: true,
  forcePathStyle: true,
});

const LOCATION = /^s3:\/\/([A-Za-z0-9][A-Za-z0-9._-]{1,254})(?:\/(.*))?$/;
/** Without these, the SDK waits forever for a server that has gone silent. */
const TIMEOUTS = { connectionTimeout: 5000, socketTimeout: 30_000 };
/**
 * The statuses, and the codes of S3 and the network, after which the SDK tries again. Its own timeouts are left out,
 * because its attempts have then already taken longer than a short outage.
 */
const TRANSIENT = new Set<unknown>([
  ...[408, 429, 500, 502, 503, 504, 'RequestTimeout', 'SlowDown'],
  ...['ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'EHOSTUNREACH', 'ENETUNREACH', 'ENOTFOUND', 'EAI_AGAIN'],
]);
const BACKOFF: Backoff = { firstMs: 250, maxMs: 8000 };
/**
 * The maximum number of attempts per request. Each includes up to three attempts by the SDK, which pauses only briefly
 * between them and does not repeat a broken download.
 */
const ATTEMPTS_MAX = 7;

class BrokenDownload extends Error {}

export class S3Store implements ObjectStore {
  readonly location: string;
  readonly endpoint: string;
  readonly #sdk: typeof Sdk;
  readonly #client: Sdk.S3Client;
  readonly #bucket: string;
  readonly #prefix: string;
  readonly #signal: AbortSignal | undefined;

  /** Creates a store for an `s3://` location, without making a request. Rejects with BAD_CONFIG. */
  static async open(location: string, options: S3Options = {}, signal?: AbortSignal): Promise<S3Store> {
    if (!LOCATION.test(location))
      throw new MendlogError('BAD_CONFIG', 'an S3 location must be s3://bucket/prefix');
    const sdk = await optionalPackage<typeof Sdk>('@aws-sdk/client-s3', '3');
    const endpoint = options.endpoint || (await configuredEndpoint(sdk));
    return new S3Store(location, sdk, { ...options, endpoint }, signal);
  }

  private constructor(location: string, sdk: typeof Sdk, options: S3Options, signal?: AbortSignal) {
    const [, bucket = '', path = ''] = LOCATION.exec(location) ?? [];
    const { endpoint = '' } = options;
    if (endpoint && !/^https?:\/\//i.test(endpoint))
      throw new MendlogError(
        'BAD_CONFIG',
        'the S3 endpoint (AWS_ENDPOINT_URL or endpoint_url) must begin with http:// or https://',
      );
    const isCompatible = Boolean(endpoint);
    this.location = location;
    this.endpoint = endpoint;
    this.#sdk = sdk;
    this.#signal = signal;
    this.#bucket = bucket;
    this.#prefix = path.replace(/\/*$/, '/').replace(/^\/+/, '');
    this.#client = new sdk.S3Client({
      requestHandler: TIMEOUTS,
      // Some servers send the checksum of the whole object with a range of it. Backups have checksums of their own.
      responseChecksumValidation: 'WHEN_REQUIRED',
      forcePathStyle: isCompatible,
      ...(isCompatible && { region: compatibleRegion(sdk) }),
      ...Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)),
    });
  }

  put(name: string, bytes: Uint8Array, signal = this.#signal): Promise<void> {
    return this.#request(`write ${name}`, signal, async (how) => {
      await this.#client.send(new this.#sdk.PutObjectCommand({ ...this.#placeOf(name), Body: bytes }), how);
    });
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#read(name);
  }

  getStart(name: string, bytes: number): Promise<Uint8Array | undefined> {
    return this.#read(name, `bytes=0-${bytes - 1}`);
  }

  delete(name: string): Promise<void> {
    return this.#request(`delete ${name}`, this.#signal, async (how) => {
      await this.#client
        .send(new this.#sdk.DeleteObjectCommand(this.#placeOf(name)), how)
        .catch((thrown: unknown) => {
          if (!(thrown instanceof Error) || thrown.name !== 'NoSuchKey') throw thrown;
        });
    });
  }

  #read(name: string, range?: string): Promise<Uint8Array | undefined> {
    return this.#request(`read ${name}`, this.#signal, async (how) => {
      try {
        const { Body, ContentLength = 0 } = await this.#client.send(
          new this.#sdk.GetObjectCommand({ ...this.#placeOf(name), Range: range }),
          how,
        );
        if (ContentLength <= OBJECT_BYTES_MAX)
          return await Body?.transformToByteArray().catch((cause: unknown) => {
            throw new BrokenDownload(messageOf(cause), { cause });
          });
      } catch (thrown) {
        if (thrown instanceof this.#sdk.NoSuchKey) return undefined;
        throw thrown;
      }
      throw new MendlogError(
        'TOO_LARGE',
        `${name} in ${this.location} has more than ${OBJECT_BYTES_MAX} bytes`,
      );
    });
  }

  async list(folder: string): Promise<Map<string, number>> {
    const found = new Map<string, number>();
    const input = { Bucket: this.#bucket, Prefix: this.#prefix + folder };
    const positions = new Set<string | undefined>();
    let from: { ContinuationToken?: string; Marker?: string | undefined } = {};
    while (!positions.has(from.ContinuationToken ?? from.Marker)) {
      positions.add(from.ContinuationToken ?? from.Marker);
      const {
        Contents = [],
        IsTruncated,
        NextContinuationToken,
      } = await this.#request(
        'list the objects',
        this.#signal,
        (how): Promise<Sdk.ListObjectsV2Output> =>
          from.Marker === undefined
            ? this.#client.send(new this.#sdk.ListObjectsV2Command({ ...input, ...from }), how)
            : this.#client.send(new this.#sdk.ListObjectsCommand({ ...input, ...from }), how),
      );
      for (const { Key = '', Size = 0 } of Contents) found.set(Key.slice(this.#prefix.length), Size);
      if (!(IsTruncated ?? NextContinuationToken)) return found;
      // A service that knows only the first version of the call sends no token, and continues after a key.
      from = NextContinuationToken
        ? { ContinuationToken: NextContinuationToken }
        : { Marker: Contents.at(-1)?.Key };
    }
    throw new MendlogError(
      'BAD_CONFIG',
      `cannot list the objects in ${this.location}: the service truncates the listing after ${found.size}, and does not continue it`,
    );
  }

  [Symbol.dispose](): void {
    this.#client.destroy();
  }

  #placeOf(name: string): { Bucket: string; Key: string } {
    return { Bucket: this.#bucket, Key: this.#prefix + name };
  }

  /**
   * Sends a request, and retries it after a transient failure. Rejects with BAD_CONFIG if the request was
   * refused, and with UNREACHABLE for other failures.
   */
  async #request<Result>(
    action: string,
    signal: AbortSignal | undefined,
    send: (how: { abortSignal?: AbortSignal }) => Promise<Result>,
  ): Promise<Result> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await send(signal === undefined ? {} : { abortSignal: signal });
      } catch (cause) {
        signal?.throwIfAborted();
        if (cause instanceof MendlogError) throw cause;
        const isTransient =
          cause instanceof BrokenDownload ||
          [statusOf(cause), codeOf(cause), Object(cause).name].some((one) => TRANSIENT.has(one));
        if (!isTransient || attempt >= ATTEMPTS_MAX) throw this.#errorOf(action, cause, isTransient);
      }
      await delay(backoffMs(BACKOFF, attempt, Math.random()), undefined, { signal }).catch(() =>
        signal?.throwIfAborted(),
      );
    }
  }

  #errorOf(action: string, cause: unknown, isTransient: boolean): MendlogError {
    const isResponse = cause instanceof this.#sdk.S3ServiceException;
    const why = isResponse ? `${cause.name}: ${cause.message}` : messageOf(cause) || String(codeOf(cause));
    const isRefused = !isTransient && (isResponse ? statusOf(cause) < 500 : /credentials|region/i.test(why));
    return new MendlogError(
      isRefused ? 'BAD_CONFIG' : 'UNREACHABLE',
      `cannot ${action} in ${this.location}: ${why}`,
      { cause },
    );
  }
}

/** Returns the endpoint that the SDK finds in the variables or the profile. Rejects with BAD_CONFIG. */
async function configuredEndpoint(sdk: typeof Sdk): Promise<string | undefined> {
  try {
    return await new sdk.S3Client({}).config.serviceConfiguredEndpoint?.();
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', `the AWS configuration is invalid: ${messageOf(cause)}`, { cause });
  }
}

/**
 * Returns the HTTP status of an SDK error, or 0 if there was no response. The SDK also sets a status for a response
 * that it cannot parse, such as a proxy's.
 */
function statusOf(thrown: unknown): number {
  return Object(thrown).$metadata?.httpStatusCode ?? 0;
}

const FALLBACK = 'us-east-1';

/** Provides the region of an S3-compatible service. Most have no regions, but each request is signed with one. */
function compatibleRegion(sdk: typeof Sdk): () => Promise<string> {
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
