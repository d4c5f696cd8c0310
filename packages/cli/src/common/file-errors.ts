/** What to do about a file that cannot be read. */
import { codeOf, MendlogError, messageOf } from '@mendlog/core';

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EISDIR: 'it is a directory',
  ENOENT: 'no such file',
  ENOTDIR: 'no such file',
};

/** Describes why a file cannot be read, as a phrase to end an error message. */
export function whyUnreadable(cause: unknown): string {
  return REASONS[String(codeOf(cause))] ?? messageOf(cause);
}

export function cannotRead(what: string, cause: unknown): MendlogError {
  return new MendlogError('BAD_CONFIG', `cannot read ${what}: ${whyUnreadable(cause)}`, { cause });
}

/** Reads something that the machine need not have. Returns undefined if that fails. */
export function ifAvailable<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
