/**
 * A checksummed JSON file beside the store, for observations that a node can do without. Failures are reported to
 * `onProblem` and never thrown. Backups leave it out.
 */
import { readFileSync, statSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { codeOf, messageOf } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { z } from 'zod';
import { threadPool } from '../disk/thread-pool.ts';
import { checkedJson, parseCheckedJson } from './checked-json.ts';
import { PRIVATE_FILE } from './private-files.ts';

const BYTES_MAX = 64 * 1024 * 1024;
/** A save that takes longer is reported, and no longer delays a shutdown. */
const STALL_MS = 3000;

/**
 * The tail of each directory's write queue. A hung write occupies one of the four threads that also resolve host names
 * and compress responses, so the side files of a directory are written one at a time.
 */
const lastWrites = new Map<string, Promise<boolean>>();

export interface SideFileOptions<Content> {
  readonly name: string;
  /** The schema of the file's content, which should begin with a format number. */
  readonly shape: z.ZodType<Content>;
  /** Called once for each new problem. */
  readonly onProblem: (problem: string) => void;
}

export class SideFile<Content extends object> {
  readonly #path: string;
  readonly #options: SideFileOptions<Content>;
  #problem: string | undefined;
  #isWriting = false;
  #saving = Promise.resolve(true);
  #isClosed = false;

  constructor(dataDir: string, options: SideFileOptions<Content>) {
    this.#path = join(dataDir, options.name);
    this.#options = options;
  }

  /** Why the last load or save failed. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Reads the file's content. Returns undefined if the file is missing or unusable. */
  load(): Content | undefined {
    const { name, shape } = this.#options;
    try {
      const stats = statSync(this.#path);
      if (!stats.isFile() || stats.size > BYTES_MAX) throw new Error('not a side file');
      return shape.parse(parseCheckedJson(name, readFileSync(this.#path, 'utf8'), z.never()));
    } catch (thrown) {
      if (codeOf(thrown) !== 'ENOENT') this.#report('was corrupt or unreadable, and its content is lost');
      return undefined;
    }
  }

  /** Replaces the file atomically. Resolves to false if that fails or stalls, or another save is in progress. */
  save(content: Content): Promise<boolean> {
    if (this.#isWriting || this.#isClosed) return Promise.resolve(false);
    this.#isWriting = true;
    this.#saving = new Promise((resolve) => {
      const timer = systemRuntime.setTimeout(() => {
        this.#report(
          `cannot be saved: ${threadPool.isFull ? 'the thread pool is full' : 'the disk does not respond'}`,
        );
        resolve(false);
      }, STALL_MS);
      void this.#writeInTurn(content).then((isSaved) => {
        systemRuntime.clearTimeout(timer);
        this.#isWriting = false;
        resolve(isSaved);
      });
    });
    return this.#saving;
  }

  /**
   * Waits for a save in progress, saves `last` if given, and refuses later saves. Call it before the data directory is
   * unlocked.
   */
  async close(last?: Content): Promise<void> {
    await this.#saving;
    if (last !== undefined) await this.save(last);
    this.#isClosed = true;
  }

  async #writeInTurn(content: Content): Promise<boolean> {
    const directory = dirname(this.#path);
    const write = Promise.resolve(lastWrites.get(directory)).then(
      () => !this.#isClosed && this.#write(content),
    );
    lastWrites.set(directory, write);
    const isSaved = await write;
    if (lastWrites.get(directory) === write) lastWrites.delete(directory);
    return isSaved;
  }

  async #write(content: Content): Promise<boolean> {
    const temporary = `${this.#path}.new`;
    try {
      await writeFile(temporary, checkedJson(this.#options.name, content), {
        mode: PRIVATE_FILE,
        flush: true,
      });
      // Another process may own the directory by now.
      if (this.#isClosed) return false;
      await rename(temporary, this.#path);
      this.#problem = undefined;
      return true;
    } catch (thrown) {
      this.#report(`cannot be saved: ${codeOf(thrown) ?? messageOf(thrown)}`);
      await rm(temporary, { force: true }).catch(() => {});
      return false;
    }
  }

  #report(what: string): void {
    const problem = `${this.#options.name} ${what}`;
    if (problem !== this.#problem) this.#options.onProblem(problem);
    this.#problem = problem;
  }
}
