/**
 * Splits a stream into batches of lines: yielding them one by one would cost more than sending them. Lines
 * end with LF or CRLF, which is optional on the last line. A leading byte-order mark is dropped.
 */
import { LIMITS } from '@mendlog/core';

const LF = 10;
const CR = 13;
const MARK = Buffer.of(0xef, 0xbb, 0xbf);

/**
 * Yields the complete lines of each input chunk. A line over the record size limit is yielded as far as it was read,
 * and ends the input. With `keepGoing`, the rest of that line is discarded instead, and reading continues.
 */
export async function* inputLines(
  input: AsyncIterable<Uint8Array>,
  { keepGoing = false }: { readonly keepGoing?: boolean | undefined } = {},
): AsyncGenerator<Uint8Array[], void, undefined> {
  let rest: Uint8Array = new Uint8Array(0);
  let isBegin = true;
  let isDiscarding = false;
  for await (const chunk of input) {
    let bytes: Uint8Array = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    if (isDiscarding) {
      const end = bytes.indexOf(LF);
      if (end === -1) continue;
      bytes = bytes.subarray(end + 1);
      isDiscarding = false;
    }
    if (isBegin && bytes.length >= MARK.length) {
      isBegin = false;
      if (MARK.equals(bytes.subarray(0, MARK.length))) bytes = bytes.subarray(MARK.length);
    }
    const lines: Uint8Array[] = [];
    let start = 0;
    for (let end = bytes.indexOf(LF); end !== -1; end = bytes.indexOf(LF, start)) {
      lines.push(bytes.subarray(start, end > start && bytes[end - 1] === CR ? end - 1 : end));
      start = end + 1;
    }
    rest = bytes.subarray(start);
    if (start > 0) isBegin = false;
    yield lines;
    if (rest.length <= LIMITS.valueBytesMax + 1) continue;
    if (!keepGoing) break;
    yield [rest];
    rest = new Uint8Array(0);
    isDiscarding = true;
  }
  if (rest.length > 0) yield [rest];
}
