/** Checks values against an application's schema, in the same way and the same words in Node.js and in browsers. */

import { exactJson } from '../common/exact-json.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import { messageOf } from '../errors/thrown.ts';
import { formatVersion, type Version, versionAfter, versionBefore } from './versions-and-ids.ts';

/** Validates a value and returns it typed. A zod schema fits this interface. */
export interface Schema<T> {
  /** Returns the value if it is valid, and throws otherwise. */
  parse(value: unknown): T;
}

/** A schema that also declares the type that it accepts, as zod and other Standard Schema libraries do. */
export interface SchemaWithInput<T, Input> extends Schema<T> {
  /** The Standard Schema property, from which the input type is inferred. It is not read at run time. */
  readonly '~standard': { readonly types?: { readonly input: Input } | undefined };
}

/** Returns the JSON to store. Throws if the value would not read back the same. */
export function jsonTextOf<T>(value: unknown, schema: Schema<T> | undefined): string {
  if (schema === undefined) return exactJson(value);
  const text = exactJson(parseGiven(schema, value));
  const read = JSON.stringify(parseStored(schema, JSON.parse(text), 'JSON'));
  if (text === read || (read !== undefined && withSortedKeys(text) === withSortedKeys(read))) return text;
  throw changedAgain();
}

function withSortedKeys(text: string): string {
  return JSON.stringify(JSON.parse(text), (_, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
}

export function checkSchema(schema: Schema<unknown>): void {
  if (typeof schema?.parse !== 'function')
    throw new MendlogError(
      'BAD_REQUEST',
      'schema has no parse() method: pass a zod schema, or { parse } with a function that returns the value or throws',
    );
}

export function parseGiven<T>(schema: Schema<T>, value: unknown): T {
  const parsed = schema.parse(value);
  if (Object.prototype.toString.call(parsed) === '[object Promise]')
    throw new TypeError('the schema returned a promise; parse() must be synchronous');
  return parsed;
}

export function changedAgain(): TypeError {
  return new TypeError(
    'the schema changes the value again when it is read; transform it before the write, or use a codec',
  );
}

export function parseStored<T>(schema: Schema<T>, stored: unknown, through: 'JSON' | 'codec'): T {
  try {
    return schema.parse(stored);
  } catch (cause) {
    const issues = schemaIssues(cause);
    throw new TypeError(
      `the value does not match the schema after a ${through} round trip${issues ? ` (${issues})` : ''}`,
      { cause },
    );
  }
}

/** Throws if writing the schema's result back would lose a field of the stored value. */
export function expectAllFields(stored: unknown, parsed: unknown): void {
  const field = droppedField(stored, parsed);
  if (field === undefined) return;
  throw new TypeError(
    `the schema drops the stored field ${field}; keep unknown fields, as z.looseObject() does, or replace the value with put()`,
  );
}

/** Returns the path of a field of a stored value that the schema's result lacks. */
function droppedField(stored: unknown, parsed: unknown): string | undefined {
  if (typeof stored !== 'object' || typeof parsed !== 'object' || !stored || !parsed) return undefined;
  for (const [name, value] of Object.entries(stored)) {
    if (!Object.hasOwn(parsed, name)) return name;
    const below = droppedField(value, Reflect.get(parsed, name));
    if (below !== undefined) return `${name}.${below}`;
  }
  return undefined;
}

/** The error for a value that a codec or schema has refused. */
export function unstorable(cause: unknown): MendlogError {
  const issues = schemaIssues(cause);
  const why =
    issues === undefined ? `cannot be stored: ${messageOf(cause)}` : `does not match the schema: ${issues}`;
  return new MendlogError('BAD_REQUEST', `the value ${why}`, { cause });
}

/** The error for a stored value that a codec or schema has refused. */
export function unreadable(
  { partition, version }: { readonly partition: string; readonly version: Version },
  cause: unknown,
  advice: string,
): MendlogError {
  const text = formatVersion(version);
  const why = schemaIssues(cause) ?? messageOf(cause);
  const [next, previous] = [versionAfter(version), versionBefore(version)];
  const details = {
    version: text,
    ...(next && { next: formatVersion(next) }),
    ...(previous && { previous: formatVersion(previous) }),
  };
  return new MendlogError('MALFORMED', `cannot decode record ${text} of ${partition} (${why}); ${advice}`, {
    details,
    cause,
  });
}

const ISSUES_NAMED_MAX = 5;
const ISSUE_LENGTH_MAX = 200;

/** Returns text such as `items.0.price: expected number`, or undefined for any other error. */
function schemaIssues(thrown: unknown): string | undefined {
  const issues = propertyOf(thrown, 'issues');
  if (!Array.isArray(issues) || issues.length === 0) return undefined;
  const more = issues.length - ISSUES_NAMED_MAX;
  return issues.slice(0, ISSUES_NAMED_MAX).map(issueText).join('; ') + (more > 0 ? `; and ${more} more` : '');
}

function issueText(issue: unknown): string {
  const path = propertyOf(issue, 'path');
  const field = Array.isArray(path)
    ? path.map((part) => String(propertyOf(part, 'key') ?? part)).join('.')
    : '';
  return `${field && `${field}: `}${propertyOf(issue, 'message')}`.slice(0, ISSUE_LENGTH_MAX);
}

function propertyOf(value: unknown, name: string): unknown {
  return Reflect.get(Object(value), name);
}
