/** Reports the files and directories that cannot be read. One of them must not stop the others. */
import { codeOf } from '@mendlog/core';
import { whyUnreadable } from '../../common/file-errors.js';
import { warnRarely } from '../messages.js';

export class Unreadable {
  readonly paths = new Set<string>();

  report(path: string, cause: unknown): undefined {
    if (isMissing(cause)) return;
    this.paths.add(path);
    warnRarely(`cannot read ${path}: ${whyUnreadable(cause)}`);
  }

  attempt<Result>(path: string, read: () => Result): Result | undefined {
    try {
      return read();
    } catch (cause) {
      return this.report(path, cause);
    }
  }
}

/** A missing file is normal during a rotation. */
export function isMissing(cause: unknown): boolean {
  return codeOf(cause) === 'ENOENT' || codeOf(cause) === 'ENOTDIR';
}
