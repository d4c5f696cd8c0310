/** Where backups and archives are kept: a directory, or a prefix in an S3 bucket. Names use `/`. */

export interface ObjectStore extends Disposable {
  /** For messages. */
  readonly location: string;
  /** Atomic, and durable once it resolves. */
  put(name: string, bytes: Uint8Array, signal?: AbortSignal): Promise<void>;
  /** Resolves to undefined if there is no such object. Rejects with TOO_LARGE above OBJECT_BYTES_MAX. */
  get(name: string, signal?: AbortSignal): Promise<Uint8Array | undefined>;
  /** The names of the objects below a folder such as `chunks/`, or of all objects, with their sizes. */
  list(folder: string, signal?: AbortSignal): Promise<Map<string, number>>;
}

export const OBJECT_BYTES_MAX = 256 * 1024 * 1024;
