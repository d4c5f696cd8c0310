const [LF, CR] = [0x0a, 0x0d];

export function lineEndingOf(body: Buffer): number {
  return body.includes(LF) ? LF : CR;
}

/** Yields the lines without their LF or CRLF, or their CR in a body that has no LF. The last line ending is optional. */
export function* linesOf(body: Buffer): Generator<Buffer> {
  const ending = lineEndingOf(body);
  for (let start = 0; start < body.length; ) {
    const next = nextLineStart(body, start, ending);
    yield body.subarray(start, lineEndBefore(body, start, next));
    start = next;
  }
}

/**
 * Returns the offset of the line after the one at `start`, or the body's length plus 1 if that one has no line ending.
 */
export function nextLineStart(body: Buffer, start: number, ending: number): number {
  return body.indexOf(ending, start) + 1 || body.length + 1;
}

export function lineEndBefore(body: Buffer, start: number, next: number): number {
  return next <= body.length && next - 2 >= start && body[next - 2] === CR ? next - 2 : next - 1;
}
