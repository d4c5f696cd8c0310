/** Reads the records of one generation, and decides when its last line or record is complete. */

import type { Layout } from '@mendlog/node/split-input';
import { type Multiline, WAIT_MS_MAX } from '../../records/line-joiner.ts';
import { warnRarely } from '../messages.ts';
import { type CutOptions, cutRecords, lineStart } from './cut-records.ts';
import { type Generation, WRITER_IDLE_MS } from './generation.ts';
import type { LogFile } from './log-file.ts';

/** How long a record waits for its next line. */
const RECORD_IDLE_MS = 1000;
/** After this long without a write, `--once` takes a file to be finished, even if its last line has no ending. */
const FINISHED_MS = 3_600_000;
/** How far back the start of a line is sought. A longer line may have been split on purpose. */
const PARTIAL_BYTES_MAX = 512 * 1024;

export interface ReadOptions {
  readonly multiline?: Multiline;
  readonly once?: boolean;
}

export class RecordReader {
  readonly #generation: Generation;
  readonly #options: ReadOptions;
  #hasMatched = false;
  #layout: Layout | undefined;
  /** The file size and flush mode of the last read, if it found no complete record. That read is not repeated. */
  #incomplete = '';
  /** Since when reads have found no complete record. */
  #waitingSinceMs = Number.POSITIVE_INFINITY;

  constructor(generation: Generation, options: ReadOptions) {
    this.#generation = generation;
    this.#options = options;
  }

  /** Returns the next records, and the size of the buffer that they keep in memory. */
  async read(
    file: LogFile,
    recordsMax: number,
    hasSuccessor: boolean,
  ): Promise<{ values: Uint8Array[]; bytes: number } | undefined> {
    const generation = this.#generation;
    const { path, size } = file;
    const { multiline } = this.#options;
    const flushAtEnd = this.#flushMode(file, hasSuccessor);
    const isLastAttempt = this.#options.once && file.idleMs >= RECORD_IDLE_MS;
    const attempt = `${size} ${flushAtEnd} ${isLastAttempt}`;
    if (this.#incomplete === attempt) {
      if (file.idleMs >= WRITER_IDLE_MS && !this.#options.once)
        warnRarely(`the last line of ${path} has no newline yet; waiting for it`);
      return undefined;
    }
    if (generation.offset > 0 && this.#layout === undefined && !(await this.#resume(file))) return undefined;
    const { offset } = generation;
    const found = await file.readWindow(offset);
    if (found === undefined) return undefined;
    const { window, encoding } = found;
    const { values, bytes, hasMatched, hasSplit, layout } = cutRecords(window, {
      encoding,
      flush: offset + window.length === size ? flushAtEnd : 'nothing',
      recordsMax,
      multiline,
      layout: this.#layout,
      hasMatched: this.#hasMatched,
    });
    if (hasSplit) warnRarely(`${path} has a line over 1 MiB, which is stored as several records`);
    if (offset === 0 && values.length > 0 && !hasMatched)
      warnRarely(`no line of ${path} has matched --multiline so far`);
    if (values.length > 0) this.#layout = layout;
    this.#hasMatched = hasMatched;
    this.#incomplete = bytes === 0 ? attempt : '';
    this.#waitingSinceMs =
      bytes === 0 ? Math.min(this.#waitingSinceMs, performance.now()) : Number.POSITIVE_INFINITY;
    generation.leftOver = undefined;
    if (bytes === 0 && isLastAttempt && flushAtEnd !== 'line') {
      const isArray = layout?.kind !== 'lines' && layout?.kind !== 'objects';
      const padding = isArray ? /^[\s,[]*$/ : /^\s*$/;
      generation.leftOver = padding.test(new TextDecoder(encoding).decode(window)) ? 'padding' : 'record';
      if (generation.leftOver === 'record')
        warnRarely(
          isArray
            ? `${path} ends inside an element of its JSON array, which is not shipped until it is complete`
            : `the last line of ${path} has no newline yet, so its record is left for a later run`,
        );
    }
    if (!file.isGzip) generation.holes.note(window.subarray(0, bytes), offset, path);
    generation.offset += bytes;
    if (file.isGzip && !generation.hasUnread) file.close();
    generation.prioritize();
    return bytes === 0 ? undefined : { values, bytes: window.length };
  }

  /**
   * Prepares to continue where an earlier run has stopped, and resolves to false if the file cannot be read. If that run
   * took a partial line for the last one, the whole line is read again.
   */
  async #resume(file: LogFile): Promise<boolean> {
    const generation = this.#generation;
    const head = await file.readWindow(0);
    if (head === undefined) return false;
    const { layout } = cutRecords(head.window, {
      ...head,
      flush: 'record',
      recordsMax: 0,
      hasMatched: false,
    });
    if (layout?.kind !== 'array' && !file.isGzip) {
      const from = Math.max(0, generation.offset - PARTIAL_BYTES_MAX);
      const near = from === 0 ? head : await file.readWindow(from);
      if (near === undefined) return false;
      const start = lineStart(near.window, generation.offset - from, near.encoding);
      if (start > 0 || from === 0) generation.offset = from + start;
    }
    this.#layout = layout;
    return true;
  }

  /**
   * Decides whether a record or partial line at the end of the file counts as complete. A buffered writer can pause in
   * the middle of a line for hours, so a followed log's partial line has no timeout.
   */
  #flushMode({ isGzip, idleMs, status }: LogFile, hasSuccessor: boolean): CutOptions['flush'] {
    const { isRotated, phase } = this.#generation;
    if (isGzip || phase !== 'followed') return 'line';
    const isRetired = isRotated || status !== 'listed';
    if (this.#options.once && !isRetired) return idleMs < FINISHED_MS ? 'whole' : 'text';
    // The last record of a rotated file must not wait while the lines of the next file overtake it.
    if (idleMs < RECORD_IDLE_MS && (this.#options.once || hasSuccessor)) return 'record';
    if (idleMs < RECORD_IDLE_MS)
      return performance.now() - this.#waitingSinceMs < WAIT_MS_MAX ? 'nothing' : 'doubt';
    if (this.#options.once) return 'line';
    return isRetired && idleMs >= WRITER_IDLE_MS ? 'line' : 'record';
  }
}
