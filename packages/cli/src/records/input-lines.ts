/** Splits a stream into batches of lines: yielding them one by one would cost more than sending them. */
import { LIMITS } from '@mendlog/core';
import { type Layout, layoutOf, Splitter } from '@mendlog/node/split-input';

const [LF, CR] = [10, 13];
const MARK = Buffer.of(0xef, 0xbb, 0xbf);
const BLANK = new Uint8Array(0);

interface InputLinesOptions {
  readonly keepGoing?: boolean | undefined;
  /** Split only at LF and CRLF, whatever the input holds. */
  readonly isBinary?: boolean;
  /** Called if the input is a JSON array, whose elements take the place of lines. */
  readonly onArray?: () => void;
}

/**
 * Yields the complete lines of each input chunk. An indented JSON object is one line, followed by a blank for each of
 * its others, so that lines keep their numbers. Throws if a JSON array is malformed.
 *
 * A line over the record size limit is yielded as far as it was read, and ends the input. With `keepGoing`, the rest of
 * that line is discarded instead, and reading continues.
 */
export async function* inputLines(
  input: AsyncIterable<Uint8Array>,
  { keepGoing = false, isBinary = false, onArray }: InputLinesOptions = {},
): AsyncGenerator<Uint8Array[], void, undefined> {
  let rest: Buffer = Buffer.alloc(0);
  let layout: Layout | undefined;
  let last: Splitter['last'];
  function* split(isEnd: boolean): Generator<Uint8Array[]> {
    if (layout === undefined) {
      const head = rest.subarray(MARK.equals(rest.subarray(0, MARK.length)) ? MARK.length : 0);
      if (!isBinary) layout = layoutOf(head, isEnd);
      else if (isEnd || head.includes(LF)) layout = { kind: 'lines', endsWithCr: false };
      if (layout === undefined) return;
      if (layout.kind === 'array') onArray?.();
      rest = head;
    }
    const splitter = new Splitter(rest, layout, isEnd);
    const lines: Uint8Array[] = [];
    for (let start = 0, line = splitter.next(); line !== undefined; line = splitter.next()) {
      last = splitter.last ?? last;
      if (last === 'line') break;
      lines.push(line);
      if (layout.kind === 'objects' && splitter.offset - start > line.length + 1)
        for (const byte of rest.subarray(start, splitter.offset - 1)) if (byte === LF) lines.push(BLANK);
      start = splitter.offset;
    }
    rest = rest.subarray(splitter.offset);
    yield lines;
    if (last === 'line' || (isEnd && last === 'element'))
      throw new Error('the JSON array is malformed or cut off');
  }
  let isDiscarding = false;
  for await (const chunk of input) {
    const start: number = isDiscarding ? chunk.indexOf(layout?.endsWithCr ? CR : LF) + 1 : 0;
    isDiscarding &&= start === 0;
    if (isDiscarding) continue;
    rest = Buffer.concat([rest, chunk.subarray(start)]);
    yield* split(false);
    if (rest.length <= LIMITS.valueBytesMax + 1) continue;
    yield [rest];
    if (!keepGoing) return;
    // Only a line shows where it ends, so the rest of a JSON value cannot be skipped.
    if (layout?.kind === 'array' || rest.includes(LF)) throw new Error('it has a JSON value over 1 MiB');
    [rest, isDiscarding] = [Buffer.alloc(0), true];
  }
  yield* split(true);
}
