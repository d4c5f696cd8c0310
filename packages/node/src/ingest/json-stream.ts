/** Splits a body of JSON objects that may be indented, or follow each other without a line break. */

import { OBJECT, onOneLine, skipSpace, valueEnd } from './json-spans.js';
import { INGEST_LIMITS } from './limits.js';
import { linesOf } from './lines.js';

const CLOSING_BRACE = 0x7d;
const JOINTS = ['}{', '} {'];

/** Yields its events. What is not JSON stays a line. */
export function* eventsOfStream(body: Buffer): Generator<Buffer | undefined> {
  const hasJoints = JOINTS.some((joint) => body.includes(joint));
  // Each broken object is scanned as far as it could reach, so only a few are given that chance.
  let [takenTo, attemptsLeft] = [0, 16];
  for (const line of linesOf(body)) {
    const start = line.byteOffset - body.byteOffset;
    const end = start + line.length;
    const isOneEvent =
      line[line.length - 1] === CLOSING_BRACE && !(hasJoints && JOINTS.some((joint) => line.includes(joint)));
    if (start >= takenTo && (isOneEvent || line[0] !== OBJECT)) {
      yield line;
      continue;
    }
    let at = Math.max(start, takenTo);
    while (at < end && attemptsLeft > 0 && body[at] === OBJECT) {
      const object = objectAt(body, at);
      if (object === undefined) {
        attemptsLeft--;
        break;
      }
      const next = skipSpace(body, at + object.length);
      // A line that only starts with an object, or has spaces after it, keeps its bytes.
      if (at === start && at + object.length <= end && (next >= end || body[next] !== OBJECT)) break;
      yield onOneLine(object);
      at = body[next] === OBJECT ? next : at + object.length;
      takenTo = at;
    }
    yield skipSpace(line, at - start) < line.length ? body.subarray(at, end) : undefined;
  }
}

function objectAt(body: Buffer, start: number): Buffer | undefined {
  const rest = body.subarray(start, start + INGEST_LIMITS.eventBytesMax);
  const object = rest.subarray(0, Math.max(0, valueEnd(rest, 0)));
  try {
    JSON.parse(object.toString('latin1'));
    return object;
  } catch {
    return undefined;
  }
}
