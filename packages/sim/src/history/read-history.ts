/**
 * Reads a history from a stream of chunks, holding one line of text at a time. Errors include the line
 * number.
 */
import { MendlogError } from '@mendlog/core';
import { type History, HistoryCollector } from './history.ts';
import { HISTORY_LIMITS } from './history-line.ts';
import { parseLine } from './parse-line.ts';

const LINE_FEED = 10;

export interface ReadOptions {
  readonly linesMax?: number;
  readonly lineBytesMax?: number;
}

/**
 * Parses a history. Throws MALFORMED or TOO_LARGE, with the 1-based line number in `details.line` and in the message.
 */
export async function readHistory(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  options: ReadOptions = {},
): Promise<History> {
  const collector = new HistoryCollector(options);
  let number = 0;
  const takeLine = (pieces: readonly Uint8Array[]) => {
    number += 1;
    atLine(number, () => collector.add(parseLine(textOf(pieces))));
  };
  const bytesMax = options.lineBytesMax ?? HISTORY_LIMITS.lineBytesMax;
  let pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    let from = 0;
    while (from < chunk.length) {
      const feed = chunk.indexOf(LINE_FEED, from);
      const piece = chunk.subarray(from, feed === -1 ? chunk.length : feed);
      bytes += piece.length;
      if (bytes > bytesMax) throw tooLong(number + 1, bytesMax);
      pieces.push(piece);
      if (feed === -1) break;
      takeLine(pieces);
      pieces = [];
      bytes = 0;
      from = feed + 1;
    }
  }
  // Parse a last line that has no line feed, so that a file truncated mid-line fails.
  if (bytes > 0) takeLine(pieces);
  return collector.history();
}

function textOf(pieces: readonly Uint8Array[]): string {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(Buffer.concat(pieces));
  } catch (cause) {
    throw new MendlogError('MALFORMED', 'it is not UTF-8', { cause });
  }
}

function atLine(line: number, work: () => void): void {
  try {
    work();
  } catch (cause) {
    if (!(cause instanceof MendlogError)) throw cause;
    throw new MendlogError(cause.code, `line ${line}: ${cause.message}`, { details: { line }, cause });
  }
}

function tooLong(line: number, bytesMax: number): MendlogError {
  return new MendlogError('TOO_LARGE', `line ${line}: line exceeds ${bytesMax} bytes`, {
    details: { line },
  });
}
