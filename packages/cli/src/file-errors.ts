/** Why a file cannot be read, in words for the end of a sentence. */
import { codeOf, messageOf } from '@mendlog/core';

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'this user may not read it',
  EISDIR: 'it is a folder, not a file',
  ENOENT: 'there is no such file',
  ENOTDIR: 'there is no such file',
};

export function whyUnreadable(cause: unknown): string {
  return REASONS[String(codeOf(cause))] ?? messageOf(cause);
}
