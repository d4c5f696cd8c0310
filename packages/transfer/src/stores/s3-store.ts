/** An object store in S3 or a compatible service. The SDK finds the credentials, the region and the endpoint. */
import { setTimeout as delay } from 'node:timers/promises';
import type * as Sdk from '@aws-sdk/client-s3';
import { type Backoff, backoffMs, codeOf, MendlogError, messageOf, namesOf } from '@mendlog/core';
import { optionalPackage } from '../optional-package.ts';
import { OBJECT_BYTES_MAX, type ObjectStore } from './object-store.ts';
import { compatibleRegion } from './s3-region.ts';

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
/** The statuses by which a server asks for a later attempt. */
const THROTTLED = [408, 429, 503];
const BACKOFF: Backoff = { firstMs: 250, maxMs: 8000 };
/**
 * The maximum number of attempts per request. Each includes up to three attempts by the SDK, which pauses only briefly
 * between them and does not repeat a broken download.
 */
const ATTEMPTS_MAX = 7;

class BrokenDownload extends Error {}

/** Returns the URL of a compatible service, or '' for S3 itself. */
export function endpointOf({ endpoint }: S3Options = {}): string {
  return endpoint ?? (process.env.AWS_ENDPOINT_URL_S3 || process.env.AWS_ENDPOINT_URL || '');
}

export class S3Store implements ObjectStore {
  readonly location: string;
  readonly #sdk: typeof Sdk;
  readonly #client: Sdk.S3Client;
  readonly #bucket: string;
  readonly #prefix: string;

  /** Creates a store for an `s3://` location, without making a request. Rejects with BAD_CONFIG. */
  static async open(location: string, options: S3Options = {}): Promise<S3Store> {
    if (!LOCATION.test(location))
      throw new MendlogError('BAD_CONFIG', 'an S3 location must be s3://bucket/prefix');
    return new S3Store(location, await optionalPackage('@aws-sdk/client-s3', '3'), options);
  }

  private constructor(location: string, sdk: typeof Sdk, options: S3Options) {
    const [, bucket = '', path = ''] = LOCATION.exec(location) ?? [];
    const endpoint = endpointOf(options);
    if (endpoint && !/^https?:\/\//i.test(endpoint))
      throw new MendlogError(
        'BAD_CONFIG',
        'the S3 endpoint (AWS_ENDPOINT_URL) must begin with http:// or https://',
      );
    const isCompatible = Boolean(endpoint);
    this.location = location;
    this.#sdk = sdk;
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

  put(name: string, bytes: Uint8Array, signal?: AbortSignal): Promise<void> {
    return this.#request(`write ${name}`, signal, async (how) => {
      await this.#client.send(new this.#sdk.PutObjectCommand({ ...this.#placeOf(name), Body: bytes }), how);
    });
  }

  get(name: string, signal?: AbortSignal): Promise<Uint8Array | undefined> {
    return this.#read(name, undefined, signal);
  }

  getStart(name: string, bytes: number, signal?: AbortSignal): Promise<Uint8Array | undefined> {
    return this.#read(name, `bytes=0-${bytes - 1}`, signal);
  }

  delete(name: string, signal?: AbortSignal): Promise<void> {
    return this.#request(`delete ${name}`, signal, async (how) => {
      await this.#client
        .send(new this.#sdk.DeleteObjectCommand(this.#placeOf(name)), how)
        .catch((thrown: unknown) => {
          if (!(thrown instanceof Error) || thrown.name !== 'NoSuchKey') throw thrown;
        });
    });
  }

  #read(
    name: string,
    range: string | undefined,
    signal: AbortSignal | undefined,
  ): Promise<Uint8Array | undefined> {
    return this.#request(`read ${name}`, signal, async (how) => {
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

  list(folder: string, signal?: AbortSignal): Promise<Map<string, number>> {
    return this.#request('list the objects', signal, async (how) => {
      const found = new Map<string, number>();
      const input = { Bucket: this.#bucket, Prefix: this.#prefix + folder };
      for await (const { Contents = [] } of this.#sdk.paginateListObjectsV2(
        { client: this.#client },
        input,
        how,
      ))
        for (const { Key = '', Size = 0 } of Contents) found.set(Key.slice(this.#prefix.length), Size);
      return found;
    });
  }

  [Symbol.dispose](): void {
    this.#client.destroy();
  }

  #placeOf(name: string): { Bucket: string; Key: string } {
    return { Bucket: this.#bucket, Key: this.#prefix + name };
  }

  /**
   * Sends a request, and retries it after throttling or a broken download. Rejects with BAD_CONFIG if the request was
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
        const isTransient = cause instanceof BrokenDownload || THROTTLED.includes(statusOf(cause));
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

/**
 * Returns the HTTP status of an SDK error, or 0 if there was no response. The SDK also sets a status for a response
 * that it cannot parse, such as a proxy's.
 */
function statusOf(thrown: unknown): number {
  return Object(thrown).$metadata?.httpStatusCode ?? 0;
}
