const [LF, CR] = [0x0a, 0x0d];

export function lineEndingOf(body: Buffer): number {
  return body.includes(LF) ? LF : CR;
}

/** Yields the lines without their LF or CRLF, or their CR in a body that has no LF. The last line ending is optional. */
export function* linesOf(body: Buffer): Generator<Buffer> {
  const ending = lineEndingOf(body);
  for (let start = 0; start < body.length; ) {
    const found = body.indexOf(ending, start);
    const end = found === -1 ? body.length : found;
    yield body.subarray(start, found > start && body[found - 1] === CR ? end - 1 : end);
    start = end + 1;
  }
}
