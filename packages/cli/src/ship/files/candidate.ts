/** Fingerprints newly found files, which are not yet assigned to a generation (a log's contents between rotations). */
import { isUtf8 } from 'node:buffer';
import { closeSync, fstatSync } from 'node:fs';
import { codeOf, compressionOf } from '@mendlog/core';
import { type Fingerprint, readAt, readFingerprint, SAMPLE_BYTES } from './fingerprint.ts';
import { gzipContent } from './gzip-reader.ts';
import { type ListedFile, openListed, stampOf } from './list-files.ts';
import { type FileContext, LogFile } from './log-file.ts';
import { contentEnd } from './reserved-space.ts';
import { COMPRESSED, unpacked } from './rotated-names.ts';
import type { SavedFile } from './state-directory.ts';

export interface Candidate extends ListedFile {
  readonly file: LogFile;
  readonly content: Fingerprint;
}

export interface Examined {
  readonly candidates: Candidate[];
  readonly failures: Map<ListedFile, unknown>;
  /** Files that are left to the next scan. */
  readonly postponed: ListedFile[];
}

/** A file's fingerprints, or an error that says why the file cannot be decompressed. */
type Contents = Pick<SavedFile, 'seen' | 'gunzipped'> | Error;

export class Examiner {
  readonly #context: FileContext;
  /** The results for the compressed files of the last scan, cached so that each is decompressed only once. */
  #compressed = new Map<string, Contents | undefined>();

  constructor(context: FileContext) {
    this.#context = context;
  }

  async examine(files: readonly ListedFile[], all: Iterable<ListedFile>): Promise<Examined> {
    const examined: Examined = { candidates: [], failures: new Map(), postponed: [] };
    const before = this.#compressed;
    this.#compressed = new Map();
    if (files.length === 0) return examined;
    const times = new Map([...all].map(({ path, modifiedMs }) => [path, modifiedMs]));
    // Examine live logs after rotated files, so that a growing log never looks shorter than a copy of it.
    for (const listed of files.toSorted((a, b) => Number(b.isRotation) - Number(a.isRotation))) {
      const { path, id, modifiedMs, createdMs } = listed;
      const key = `${path} ${stampOf(listed)}`;
      const mayBeUnfinished = COMPRESSED.test(path) && (times.get(unpacked(path)) ?? Infinity) <= modifiedMs;
      try {
        const contents =
          mayBeUnfinished && !before.has(key)
            ? undefined
            : (before.get(key) ?? (await this.#contentsOf(listed)));
        if (COMPRESSED.test(path) || contents instanceof Error) this.#compressed.set(key, contents);
        if (contents === undefined) examined.postponed.push(listed);
        else if (!(contents instanceof Error)) {
          const { seen, gunzipped } = contents;
          const saved = { path, id, modifiedMs, createdMs, seen, gunzipped, gunzippedBytes: gunzipped?.size };
          examined.candidates.push({
            file: new LogFile(saved, this.#context),
            content: gunzipped ?? seen,
            ...listed,
          });
        } else if (!mayBeUnfinished || unpacked(path) === listed.origin)
          examined.failures.set(listed, contents);
      } catch (cause) {
        examined.failures.set(listed, cause);
      }
    }
    return examined;
  }

  async #contentsOf(listed: ListedFile): Promise<Contents | undefined> {
    const fd = openListed(listed);
    if (fd === undefined) return undefined;
    try {
      const { size } = fstatSync(fd);
      const head = readAt(fd, 0, SAMPLE_BYTES);
      if (head.toString('hex', 0, 3) === '1f8b08')
        return { seen: readFingerprint(fd, size), gunzipped: await gzipContent(fd, this.#context.signal) };
      // The magic number of bzip2 is ordinary text, so a file that starts with valid UTF-8 does not count as
      // compressed.
      const compression = isUtf8(head)
        ? undefined
        : (compressionOf(head) ?? COMPRESSED.exec(listed.path)?.[1]);
      if (compression === undefined) return { seen: readFingerprint(fd, contentEnd(fd, size)) };
      return new Error(
        `it is compressed with ${compression}, so lines that were not shipped before are missing; rotate with gzip`,
      );
    } catch (cause) {
      if (String(codeOf(cause)).startsWith('Z_')) return new Error('the gzip data is incomplete or corrupt');
      throw cause;
    } finally {
      closeSync(fd);
    }
  }
}
