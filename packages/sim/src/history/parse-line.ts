/**
 * Strict parser for history lines. Anything undocumented is an error, because a checker that skips input it
 * does not understand would pass operations it never checked.
 */
import {
  checkPartitionName,
  LIMITS,
  MendlogError,
  messageOf,
  parseRecordId,
  putKey,
  type Version,
} from '@mendlog/core';
import { z } from 'zod';
import {
  HISTORY_LIMITS,
  type HistoryLine,
  OPERATION_KINDS,
  type Operation,
  OUTCOMES,
  type Trim,
} from './history-line.ts';

const WholeNumber = z.int().nonnegative();
const Partition = checkedText(checkPartitionName);
const Key = checkedText(putKey);
const VersionText = checkedText(versionOf).transform(versionOf);
const Value = z.string().transform((text) => {
  if (text.length <= LIMITS.valueBytesMax) return text;
  throw new MendlogError('TOO_LARGE', `a value exceeds ${LIMITS.valueBytesMax} characters`);
});
const ENDING = { start: WholeNumber, end: WholeNumber.nullable(), outcome: z.enum(OUTCOMES) };

const OperationLine = z.strictObject({
  client: WholeNumber,
  op: z.enum(OPERATION_KINDS),
  partition: Partition,
  key: Key.nullable(),
  value: Value.nullable(),
  version: VersionText.nullable(),
  ...ENDING,
});
const Line = z.discriminatedUnion('op', [
  OperationLine,
  OperationLine.extend({
    op: z.literal('cas'),
    expectedVersion: VersionText.nullable(),
    outcome: z.enum([...OUTCOMES, 'conflict']),
  }),
  z.strictObject({ op: z.literal('trim'), partition: Partition, to: WholeNumber.nullable(), ...ENDING }),
  z.strictObject({
    op: z.literal('final'),
    partition: Partition,
    records: z.array(z.tuple([VersionText, Value]).transform(([version, value]) => ({ version, value }))),
  }),
]);

/** Reads one line, without its line feed. Throws MALFORMED, or TOO_LARGE for one over a limit. */
export function parseLine(text: string): HistoryLine {
  if (text.length > HISTORY_LIMITS.lineBytesMax) {
    throw new MendlogError('TOO_LARGE', `line exceeds ${HISTORY_LIMITS.lineBytesMax} bytes`);
  }
  const line = fieldsOf(text);
  if (line.op === 'final') return line;
  if (line.op !== 'cas') return consistent(line);
  const { expectedVersion, outcome, ...put } = line;
  if (outcome === 'ok' && put.version === null) throw malformed('a successful cas must have a "version"');
  const isConflict = outcome === 'conflict';
  const condition = { expectedVersion, isConflict };
  return consistent({ ...put, op: 'put', outcome: isConflict ? 'fail' : outcome, condition });
}

function malformed(message: string, cause?: unknown): MendlogError {
  return new MendlogError('MALFORMED', message, { cause });
}

function fieldsOf(text: string): z.output<typeof Line> {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw malformed('it is not JSON', cause);
  }
  const { data, error } = Line.safeParse(parsed);
  if (error === undefined) return data;
  const { path, message } = error.issues[0] ?? { path: [], message: error.message };
  throw malformed(path.length === 0 ? message : `"${z.core.toDotPath(path)}": ${message}`, error);
}

/** Returns a call whose fields are consistent. Throws MALFORMED. */
function consistent(call: Operation | Trim): Operation | Trim {
  const { start, end, outcome } = call;
  if (end === null && outcome !== 'unknown')
    throw malformed('"end" may be null only if "outcome" is unknown');
  if (end !== null && end < start) throw malformed('"end" is before "start"');
  if (call.op !== 'trim') checkOperation(call);
  else if (call.to === null && outcome === 'ok') throw malformed('a successful trim must have a "to"');
  return call;
}

function checkOperation({ op, key, value, version, outcome }: Operation): void {
  if ((op === 'append') !== (key === null)) {
    throw malformed(op === 'append' ? 'an append must have a null "key"' : `a ${op} must have a "key"`);
  }
  if ((op === 'put' || op === 'append') && value === null) throw malformed(`a ${op} must have a "value"`);
  if (op === 'delete' && value !== null) throw malformed('a delete must have a null "value"');
  if (op === 'get' && outcome !== 'ok' && value !== null) {
    throw malformed('an unsuccessful get must have a null "value"');
  }
  if (outcome !== 'ok' && version !== null) throw malformed('"version" must be null unless "outcome" is ok');
  if (outcome === 'ok' && op === 'append' && version === null) {
    throw malformed('a successful append must have a "version"');
  }
}

/** The schema of a text for which `check` does not throw. */
function checkedText(check: (text: string) => unknown): z.ZodString {
  return z.string().superRefine((text, context) => {
    try {
      check(text);
    } catch (thrown) {
      context.addIssue(messageOf(thrown));
    }
  });
}

function versionOf(text: string): Version {
  const { counter, origin } = parseRecordId(text);
  if (origin === undefined) throw malformed('expected a version such as 1042-0k3v9x2m7q1ab');
  return { counter, origin };
}
