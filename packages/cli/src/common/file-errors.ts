/** Describes why a file cannot be read, as a phrase to end an error message. */
import { codeOf, messageOf } from '@mendlog/core';

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EISDIR: 'it is a directory',
  ENOENT: 'no such file',
  ENOTDIR: 'no such file',
};

export function whyUnreadable(cause: unknown): string {
  return REASONS[String(codeOf(cause))] ?? messageOf(cause);
}
