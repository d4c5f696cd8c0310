/**
 * Strict parser for history lines. Anything undocumented is an error, because a checker that skips input it
 * does not understand would pass operations it never checked.
 */
import { checkPartitionName, LIMITS, MendlogError, parseRecordId, putKey, type Version } from '@mendlog/core';
import {
  type FinalRead,
  type FinalRecord,
  HISTORY_LIMITS,
  type HistoryLine,
  OPERATION_KINDS,
  type Operation,
  OUTCOMES,
  type Trim,
} from './history-line.js';

const OPERATION_FIELDS = [
  'client',
  'op',
  'partition',
  'key',
  'value',
  'version',
  'start',
  'end',
  'outcome',
] as const;
const TRIM_FIELDS = ['op', 'partition', 'to', 'start', 'end', 'outcome'] as const;
const FINAL_FIELDS = ['op', 'partition', 'records'] as const;

type Fields = Readonly<Record<string, unknown>>;

/** Reads one line, without its line feed. Throws MALFORMED, or TOO_LARGE for one over a limit. */
export function parseLine(text: string): HistoryLine {
  if (text.length > HISTORY_LIMITS.lineBytesMax) {
    throw new MendlogError('TOO_LARGE', `line exceeds ${HISTORY_LIMITS.lineBytesMax} bytes`);
  }
  const fields = fieldsOf(text);
  if (fields.op === 'final') return finalRead(fields);
  if (fields.op === 'cas') return conditionalPut(fields);
  return fields.op === 'trim' ? trim(fields) : operation(fields);
}

function malformed(message: string, cause?: unknown): MendlogError {
  return new MendlogError('MALFORMED', message, { cause });
}

function fieldsOf(text: string): Fields {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw malformed('it is not JSON', cause);
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) {
    throw malformed('it is not a JSON object');
  }
  return { ...parsed };
}

function checkNames(fields: Fields, names: readonly string[]): void {
  for (const name of names) if (!Object.hasOwn(fields, name)) throw malformed(`"${name}" is missing`);
  for (const name of Object.keys(fields)) {
    if (!names.includes(name)) throw malformed(`unknown field ${shown(name)}`);
  }
}

function operation(fields: Fields): Operation {
  const op = oneOf(OPERATION_KINDS, 'op', fields.op, 'put, get, delete, append, cas, trim or final');
  checkNames(fields, OPERATION_FIELDS);
  const read: Operation = {
    client: wholeNumber('client', fields.client),
    op,
    partition: partitionName(fields.partition),
    key: keyOf(fields.key),
    value: fields.value === null ? null : valueText('value', fields.value),
    version: fields.version === null ? null : versionOf('version', fields.version),
    ...endingOf(fields),
  };
  checkConsistency(read);
  return read;
}

function conditionalPut(fields: Fields): Operation {
  checkNames(fields, [...OPERATION_FIELDS, 'expectedVersion']);
  const { expectedVersion: expected, ...others } = fields;
  const outcome = oneOf(
    [...OUTCOMES, 'conflict'],
    'outcome',
    fields.outcome,
    'ok, conflict, fail or unknown',
  );
  const isConflict = outcome === 'conflict';
  const put = operation({ ...others, op: 'put', outcome: isConflict ? 'fail' : outcome });
  if (outcome === 'ok' && put.version === null) throw malformed('a successful cas must have a "version"');
  const expectedVersion = expected === null ? null : versionOf('expectedVersion', expected);
  return { ...put, condition: { expectedVersion, isConflict } };
}

/** Parses a call's start, end and outcome. */
function endingOf(fields: Fields): Pick<Operation, 'start' | 'end' | 'outcome'> {
  const start = wholeNumber('start', fields.start);
  const end = fields.end === null ? null : wholeNumber('end', fields.end);
  const outcome = oneOf(OUTCOMES, 'outcome', fields.outcome, 'ok, fail or unknown');
  if (end === null && outcome !== 'unknown')
    throw malformed('"end" may be null only if "outcome" is unknown');
  if (end !== null && end < start) throw malformed('"end" is before "start"');
  return { start, end, outcome };
}

/** Checks that an operation's fields are consistent. Throws MALFORMED. */
function checkConsistency({ op, key, value, version, outcome }: Operation): void {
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

function trim(fields: Fields): Trim {
  checkNames(fields, TRIM_FIELDS);
  const to = fields.to === null ? null : wholeNumber('to', fields.to);
  const ending = endingOf(fields);
  if (to === null && ending.outcome === 'ok') throw malformed('a successful trim must have a "to"');
  return { op: 'trim', partition: partitionName(fields.partition), to, ...ending };
}

function finalRead(fields: Fields): FinalRead {
  checkNames(fields, FINAL_FIELDS);
  const { partition, records } = fields;
  if (!Array.isArray(records)) throw malformed('"records" must be an array');
  return { op: 'final', partition: partitionName(partition), records: records.map(finalRecord) };
}

function finalRecord(pair: unknown, index: number): FinalRecord {
  const name = `records[${index}]`;
  if (!Array.isArray(pair) || pair.length !== 2)
    throw malformed(`"${name}" must be a pair of version and value`);
  return { version: versionOf(`${name}[0]`, pair[0]), value: valueText(`${name}[1]`, pair[1]) };
}

function oneOf<T extends string>(known: readonly T[], name: string, given: unknown, list: string): T {
  const found = known.find((word) => word === given);
  if (found === undefined) throw malformed(`"${name}" must be ${list}, not ${shown(given)}`);
  return found;
}

function wholeNumber(name: string, given: unknown): number {
  if (typeof given === 'number' && Number.isSafeInteger(given) && given >= 0) return given;
  throw malformed(`"${name}" must be an integer from 0 to 2^53 - 1, not ${shown(given)}`);
}

function partitionName(given: unknown): string {
  if (typeof given !== 'string') throw malformed(`"partition" must be text, not ${shown(given)}`);
  return explained('partition', given, checkPartitionName);
}

function keyOf(given: unknown): string | null {
  if (given === null) return null;
  if (typeof given !== 'string') throw malformed(`"key" must be text or null, not ${shown(given)}`);
  return explained('key', given, putKey);
}

/** Returns the text if `check` accepts it, and otherwise throws MALFORMED. */
function explained(name: string, text: string, check: (text: string) => unknown): string {
  try {
    check(text);
    return text;
  } catch (cause) {
    if (!(cause instanceof MendlogError)) throw cause;
    throw malformed(`"${name}": ${cause.message}`, cause);
  }
}

function valueText(name: string, given: unknown): string {
  if (typeof given !== 'string') throw malformed(`"${name}" must be text, not ${shown(given)}`);
  if (given.length <= LIMITS.valueBytesMax) return given;
  throw new MendlogError('TOO_LARGE', `"${name}" exceeds ${LIMITS.valueBytesMax} characters`);
}

function versionOf(name: string, given: unknown): Version {
  try {
    const { counter, origin } = parseRecordId(typeof given === 'string' ? given : '');
    if (origin !== undefined) return { counter, origin };
  } catch (cause) {
    if (!(cause instanceof MendlogError)) throw cause;
  }
  throw malformed(`"${name}" must be a version such as 1042-0k3v9x2m7q1ab, not ${shown(given)}`);
}

const SHOWN_MAX = 60;

function shown(given: unknown): string {
  const text = JSON.stringify(given) ?? 'nothing';
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text;
}
