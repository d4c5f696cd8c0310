/** The envelopes that CRI, Docker and Compose put around each line that a container prints. */
import { jsonIn } from '@mendlog/core';

export interface ContainerLine {
  /** The stream or container. Only lines of one source are joined. */
  readonly source: string;
  /** When the runtime received the line, if the envelope says so. */
  readonly time?: string | undefined;
  /** What the application printed. */
  readonly text: string;
  /** Whether the container runtime has split a long line here, so that its rest follows in the next line. */
  readonly isPartial: boolean;
  /** The line's raw bytes in three parts: the envelope before the text, the text, and the envelope after it. */
  readonly parts: readonly [head: Buffer, body: Buffer, tail: Buffer];
  /** The bytes to insert between this line's body and the next one's when they are joined. */
  readonly separator: Buffer;
}

const TIME = String.raw`\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-][\d:]+)`;
const COLOUR = String.raw`(?:\x1b\[[\d;]*m)?`;
const CRI = new RegExp(`^${TIME} (stdout|stderr) ([FP])(?: |$)`);
/**
 * Matches the prefix of a Docker Compose line: a container name that ends in a number or is padded with spaces, a `|`,
 * and optionally the time that `logs --timestamps` adds.
 */
const COMPOSE = new RegExp(
  String.raw`^${COLOUR}([a-z][\w.@-]{0,200})(?:(?<=\d) | {2,200})\|${COLOUR}(?: |$)${COLOUR}(?:[\d-]{10}T[\d:]{8}\.\d{9}Z )?`,
);
const DOCKER_HEAD = '{"log":"';
const DOCKER_TAIL = '","stream":"';
const DOCKER_LINE_END = Buffer.from(`\\n${DOCKER_TAIL}`);
/** How much of a line holds its envelope and its time. */
const HEAD_LENGTH = 160;
const [LF, NOTHING] = [Buffer.from('\n'), Buffer.alloc(0)];

/**
 * Separates a line from its container envelope. `line` and `text` are the same line, as bytes and decoded. A line
 * without an envelope gets an empty `source`.
 */
export function unwrapLine(line: Buffer, text: string): ContainerLine {
  const docker = text.startsWith(DOCKER_HEAD) ? unwrapDocker(line, text) : undefined;
  if (docker !== undefined) return docker;
  const [head = '', source = '', tag] = CRI.exec(text) ?? COMPOSE.exec(text) ?? [];
  if (source === '') return plainLine(line, text);
  return {
    source,
    time: tag && head.slice(0, head.indexOf(' ')),
    text: text.slice(head.length),
    isPartial: tag === 'P',
    parts: [line.subarray(0, head.length), line.subarray(head.length), NOTHING],
    separator: tag === 'P' ? NOTHING : LF,
  };
}

/** Returns the start of the text inside a line's envelope, quickly. Returns undefined for a part of a split line. */
export function headOf(line: Buffer): string | undefined {
  const head = line.toString('latin1', 0, HEAD_LENGTH);
  if (head.startsWith(DOCKER_HEAD)) {
    const end = line.indexOf(DOCKER_LINE_END);
    return end === -1 ? undefined : head.slice(DOCKER_HEAD.length, end);
  }
  const envelope = CRI.exec(head) ?? COMPOSE.exec(head);
  if (envelope === null) return head;
  return envelope[2] === 'P' ? undefined : head.slice(envelope[0].length);
}

export function plainLine(line: Buffer, text: string): ContainerLine {
  return { source: '', text, isPartial: false, parts: [NOTHING, line, NOTHING], separator: LF };
}

/** Joins lines into one record, which has the envelope of the first line. */
export function joinLines(lines: readonly ContainerLine[]): Buffer {
  const [head = NOTHING, , tail = NOTHING] = lines[0]?.parts ?? [];
  const bodies = lines.flatMap(({ parts, separator }) => [parts[1], separator]).slice(0, -1);
  const isCompleted = lines[0]?.isPartial && !lines.at(-1)?.isPartial;
  return Buffer.concat([
    isCompleted ? Buffer.from(head.toString().replace(/P $/, 'F ')) : head,
    ...bodies,
    tail,
  ]);
}

/**
 * Parses a line of Docker's JSON log format. Returns undefined if it is malformed, or has other JSON members, which
 * joining would lose.
 */
function unwrapDocker(line: Buffer, text: string): ContainerLine | undefined {
  const end = line.indexOf(DOCKER_TAIL, DOCKER_HEAD.length);
  const [, source, time] =
    /","stream":"(stdout|stderr)",(?:"attrs":\{[^{}]*\},)?"time":"([^"]*)"\}$/.exec(text) ?? [];
  if (end < 0 || source === undefined) return undefined;
  const body = line.subarray(DOCKER_HEAD.length, end);
  const printed = jsonIn(`"${body}"`);
  if (typeof printed !== 'string') return undefined;
  const isPartial = !printed.endsWith('\n');
  const parts = [line.subarray(0, DOCKER_HEAD.length), body, line.subarray(end)] as const;
  return { source, time, text: printed.replace(/\r?\n$/, ''), isPartial, parts, separator: NOTHING };
}
