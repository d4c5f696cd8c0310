/** An object store in a directory. Its files are private, since a backup holds all data. */
import { randomUUID } from 'node:crypto';
import { mkdir, open, readdir, readFile, rename, rm, stat, unlink } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { codeOf, isForeignFile, MendlogError, messageOf } from '@mendlog/core';
import { flushToDisk } from '@mendlog/storage/files';
import { OBJECT_BYTES_MAX, type ObjectStore } from './object-store.ts';

const PARTIAL = '.partial';

export class DirectoryStore implements ObjectStore {
  readonly location: string;
  readonly #signal: AbortSignal | undefined;

  constructor(path: string, signal?: AbortSignal) {
    this.location = path;
    this.#signal = signal;
  }

  async put(name: string, bytes: Uint8Array, signal = this.#signal): Promise<void> {
    signal?.throwIfAborted();
    try {
      await this.#write(name, bytes).catch((cause: unknown) => {
        // Write again if a prune has deleted the temporary file as abandoned while this process was paused.
        if (codeOf(cause) === 'ENOENT') return this.#write(name, bytes);
        throw cause;
      });
    } catch (cause) {
      throw this.#failure(`write ${name}`, cause);
    }
  }

  async #write(name: string, bytes: Uint8Array): Promise<void> {
    const path = resolve(this.location, name);
    const partial = `${path}.${randomUUID()}${PARTIAL}`;
    try {
      const created = await mkdir(dirname(path), { recursive: true, mode: 0o700 });
      const file = await open(partial, 'wx', 0o600);
      await file
        .writeFile(bytes)
        .then(() => file.sync())
        .finally(() => file.close());
      await rename(partial, path);
      let folder = path;
      do {
        folder = dirname(folder);
        await flushToDisk(folder);
      } while (created !== undefined && folder.length >= created.length);
    } catch (cause) {
      await rm(partial, { force: true }).catch(() => undefined);
      throw cause;
    }
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    this.#signal?.throwIfAborted();
    const path = join(this.location, name);
    try {
      if ((await stat(path)).size <= OBJECT_BYTES_MAX) return await readFile(path);
    } catch (cause) {
      if (codeOf(cause) === 'ENOENT') return undefined;
      throw this.#failure(`read ${name}`, cause);
    }
    throw new MendlogError('TOO_LARGE', `${path} has more than ${OBJECT_BYTES_MAX} bytes`);
  }

  async list(folder: string): Promise<Map<string, number>> {
    const found = new Map<string, number>();
    const visit = async (inner: string): Promise<void> => {
      for (const name of (await readdir(join(this.location, inner)).catch(ifMissing)) ?? []) {
        // A foreign folder may be unreadable, as lost+found is to all but root.
        if (isForeignFile(name) || name.endsWith(PARTIAL)) continue;
        const stats = await stat(join(this.location, inner, name)).catch(ifMissing);
        if (stats?.isFile()) found.set(inner + name, stats.size);
        else if (stats?.isDirectory()) await visit(`${inner}${name}/`);
      }
    };
    try {
      await visit(folder);
    } catch (cause) {
      throw this.#failure('list the files', cause);
    }
    return found;
  }

  async getStart(name: string, bytes: number): Promise<Uint8Array | undefined> {
    this.#signal?.throwIfAborted();
    try {
      const file = await open(join(this.location, name)).catch(ifMissing);
      return (await file?.read(Buffer.alloc(bytes), 0, bytes, 0).finally(() => file.close()))?.buffer;
    } catch (cause) {
      throw this.#failure(`read ${name}`, cause);
    }
  }

  async delete(name: string): Promise<void> {
    this.#signal?.throwIfAborted();
    const path = join(this.location, name);
    try {
      await unlink(path).catch(ifMissing);
      await flushToDisk(dirname(path)).catch(ifMissing);
    } catch (cause) {
      throw this.#failure(`delete ${name}`, cause);
    }
  }

  async deletePartial(folder: string, olderThan: string): Promise<void> {
    const writtenMs = async (name: string): Promise<number> =>
      (await stat(join(this.location, name)).catch(ifMissing))?.mtimeMs ?? Number.NaN;
    try {
      const limitMs = await writtenMs(olderThan);
      for (const name of (await readdir(join(this.location, folder)).catch(ifMissing)) ?? [])
        if (name.endsWith(PARTIAL) && (await writtenMs(folder + name)) < limitMs)
          await unlink(join(this.location, folder, name)).catch(ifMissing);
    } catch (cause) {
      throw this.#failure('delete the unfinished files', cause);
    }
  }

  [Symbol.dispose](): void {}

  #failure(action: string, cause: unknown): MendlogError {
    const code = ['ENOSPC', 'EDQUOT'].includes(String(codeOf(cause))) ? 'DISK_FULL' : 'BAD_CONFIG';
    return new MendlogError(code, `cannot ${action} in ${this.location}: ${messageOf(cause)}`, { cause });
  }
}

/** A catch handler for files that another process may have deleted. */
function ifMissing(cause: unknown): undefined {
  if (codeOf(cause) !== 'ENOENT') throw cause;
  return undefined;
}
