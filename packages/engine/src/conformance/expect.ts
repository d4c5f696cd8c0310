/**
 * Assertions for the conformance suites, since the core has no dependencies.
 *
 * Values are compared by their text form, which failures also show: fields sorted by name, undefined fields
 * omitted, and bytes in hex regardless of array type.
 */
import { codeOf, type ErrorCode, messageOf } from '@mendlog/core';

/** Characters shown around the first difference. */
const SHOWN_BEFORE = 80;
const SHOWN_AFTER = 320;

export function expectEqual(actual: unknown, expected: unknown, what: string): void {
  const [came, wanted] = [show(actual), show(expected)];
  if (came === wanted) return;
  let same = 0;
  while (same < came.length && came[same] === wanted[same]) same++;
  throw new Error(`${what}: expected ${around(wanted, same)}, got ${around(came, same)}`);
}

/** Like expectEqual(), but compares only the fields that `expected` has. */
export function expectFields<T extends object>(
  actual: T | undefined,
  expected: { readonly [Field in keyof T]?: T[Field] },
  what: string,
): void {
  const fields = new Set(Object.keys(expected));
  const chosen = actual && Object.fromEntries(Object.entries(actual).filter(([field]) => fields.has(field)));
  expectEqual(chosen, expected, what);
}

export function expectTrue(condition: boolean, what: string): void {
  expectEqual(condition, true, what);
}

export async function expectRejects(promise: Promise<unknown>, code: ErrorCode, what: string): Promise<void> {
  const outcome = await promise.then(() => 'nothing thrown', failureCode);
  expectEqual(outcome, code, what);
}

export function expectThrows(call: () => unknown, code: ErrorCode, what: string): void {
  let outcome: string;
  try {
    call();
    outcome = 'nothing thrown';
  } catch (thrown) {
    outcome = failureCode(thrown);
  }
  expectEqual(outcome, code, what);
}

/** Runs a check, and prefixes any error with `where`. */
export async function within(where: string, check: () => void | Promise<void>): Promise<void> {
  try {
    await check();
  } catch (cause) {
    throw new Error(`${where}: ${messageOf(cause)}`, { cause });
  }
}

export function show(value: unknown): string {
  if (value instanceof Uint8Array) return `0x${value.toHex()}`;
  if (Array.isArray(value)) return `[${value.map(show).join(', ')}]`;
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value).filter(([, field]) => field !== undefined);
    fields.sort(([a], [b]) => (a < b ? -1 : 1));
    return `{ ${fields.map(([name, field]) => `${name}: ${show(field)}`).join(', ')} }`;
  }
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}

function failureCode(thrown: unknown): string {
  return String(codeOf(thrown) ?? thrown);
}

function around(text: string, at: number): string {
  const from = Math.max(0, at - SHOWN_BEFORE);
  const to = at + SHOWN_AFTER;
  return `${from > 0 ? '…' : ''}${text.slice(from, to)}${to < text.length ? '…' : ''}`;
}
