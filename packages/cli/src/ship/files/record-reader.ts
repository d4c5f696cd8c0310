/** Reads the records of one generation, and decides when its last line or record is complete. */

import type { Layout } from '@mendlog/node/split-input';
import type { Multiline } from '../../records/line-joiner.ts';
import { warnRarely } from '../messages.ts';
import { type CutOptions, cutRecords } from './cut-records.ts';
import { type Generation, WRITER_IDLE_MS } from './generation.ts';
import type { LogFile } from './log-file.ts';

/** How long a record waits for its next line. */
const RECORD_IDLE_MS = 1000;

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
    const { offset } = generation;
    const { path, size } = file;
    const { multiline } = this.#options;
    const flushAtEnd = this.#flushMode(file, hasSuccessor);
    const attempt = `${size} ${flushAtEnd}`;
    if (this.#incomplete === attempt) {
      if (file.idleMs >= WRITER_IDLE_MS && flushAtEnd !== 'text')
        warnRarely(`the last line of ${path} has no newline yet; waiting for it`);
      return undefined;
    }
    if (offset > 0 && this.#layout === undefined) {
      const head = await file.readWindow(0);
      if (head === undefined) return undefined;
      this.#layout = cutRecords(head.window, {
        ...head,
        flush: 'record',
        recordsMax: 0,
        hasMatched: false,
      }).layout;
    }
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
    generation.leftOver = undefined;
    if (bytes === 0 && flushAtEnd === 'text')
      generation.leftOver = /^[\s,[]*$/.test(new TextDecoder(encoding).decode(window))
        ? 'punctuation'
        : 'element';
    if (generation.leftOver === 'element')
      warnRarely(
        `${path} ends inside an element of its JSON array, which is not shipped until it is complete`,
      );
    if (!file.isGzip) generation.holes.note(window.subarray(0, bytes), offset, path);
    generation.offset += bytes;
    if (file.isGzip && !generation.hasUnread) file.close();
    generation.prioritize();
    return bytes === 0 ? undefined : { values, bytes: window.length };
  }

  /**
   * Decides whether a record or partial line at the end of the file counts as complete. A buffered writer can pause in
   * the middle of a line for hours, so a live log's partial line has no timeout.
   */
  #flushMode({ isGzip, idleMs, status }: LogFile, hasSuccessor: boolean): CutOptions['flush'] {
    const { isRotated, phase } = this.#generation;
    if (isGzip || phase !== 'followed') return 'line';
    // The last record of a rotated file must not wait while the lines of the next file overtake it.
    if (idleMs < RECORD_IDLE_MS) return this.#options.once || hasSuccessor ? 'record' : 'nothing';
    const isRetired = isRotated || status !== 'listed';
    if (this.#options.once) return isRetired ? 'line' : 'text';
    return isRetired && idleMs >= WRITER_IDLE_MS ? 'line' : 'record';
  }
}
