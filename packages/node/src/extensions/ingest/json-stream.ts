/** Splits a body of JSON objects that may be indented, or follow each other without a line break. */

import { lineEndBefore, lineEndingOf, nextLineStart } from '../../api/http/lines.js';
import { OBJECT, onOneLine, rootOf, skipSpace, valueEnd } from './json-spans.js';
import { INGEST_LIMITS } from './limits.js';

const [COMMA, CLOSING_BRACE] = [0x2c, 0x7d];
/** The character pairs that can separate two objects on one line. A line without any holds at most one object. */
const JOINTS = ['}{', '} ', '}\t'];

/**
 * Yields each JSON object of the body as one line, and undefined where the caller may pause. A line that is not valid
 * JSON is yielded unchanged.
 */
export function* eventsOfStream(body: Buffer): Generator<Uint8Array | undefined> {
  const joints = JOINTS.filter((joint) => body.includes(joint));
  // An unterminated object is scanned up to the size limit of an event, so all scans share one byte budget.
  const scan = { bytesLeft: 4 * body.length, ending: lineEndingOf(body) };
  const { buffer, byteOffset, length } = body;
  for (let [lineStart, next, takenTo] = [0, 0, 0]; lineStart < length; lineStart = next) {
    next = nextLineStart(body, lineStart, scan.ending);
    if (lineStart < takenTo) continue;
    const lineEnd = lineEndBefore(body, lineStart, next);
    const isClosed =
      lineEnd > lineStart && body[lineEnd - 1] === CLOSING_BRACE && body[skipSpace(body, lineEnd)] !== COMMA;
    if (isClosed && joints.length === 0) {
      // Fast path for one object per line. It yields a Uint8Array, since a Buffer takes several times as long to
      // create.
      yield new Uint8Array(buffer, byteOffset + lineStart, lineEnd - lineStart);
      continue;
    }
    const line = body.subarray(lineStart, lineEnd);
    const start = lineStart + skipSpace(line, 0);
    const isPlain =
      body[start] !== OBJECT ||
      (isClosed && !joints.some((joint) => line.includes(joint))) ||
      valueEnd(line, start - lineStart) === rootOf(line).end;
    if (!isPlain && scan.bytesLeft > 0) takenTo = yield* endOfObjects(body, start, scan);
    if (takenTo <= start) yield line;
    for (let at = start; at < takenTo; ) {
      const end = valueEnd(body, at);
      yield onOneLine(body.subarray(at, end));
      at = skipSpace(body, end);
    }
  }
}

/** The end of the valid objects that reach from `start` to the end of a line, or `start` if anything else comes first. */
function* endOfObjects(
  body: Buffer,
  start: number,
  scan: { bytesLeft: number; readonly ending: number },
): Generator<undefined, number> {
  for (let at = start; body[at] === OBJECT; ) {
    const rest = body.subarray(at, at + INGEST_LIMITS.eventBytesMax);
    const length = valueEnd(rest, 0);
    scan.bytesLeft -= length < 0 ? rest.length : length;
    if (length < 0 || !isJson(rest.subarray(0, length))) break;
    const end = at + length;
    at = skipSpace(body, end);
    if (at === body.length || body.subarray(end, at).includes(scan.ending)) return end;
    yield;
  }
  return start;
}

function isJson(bytes: Buffer): boolean {
  try {
    JSON.parse(bytes.toString('latin1'));
    return true;
  } catch {
    return false;
  }
}
