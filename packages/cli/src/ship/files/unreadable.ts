/** Reports the files and directories that cannot be read, without stopping the shipping of the others. */
import { codeOf } from '@mendlog/core';
import { whyUnreadable } from '../../common/file-errors.ts';
import { warnRarely } from '../messages.ts';

export class Unreadable {
  readonly paths = new Set<string>();

  report(path: string, cause: unknown): undefined {
    // Node.js lists a name that is not UTF-8 with replacement characters, under which it cannot be opened.
    if (isMissing(cause) && !path.includes('\ufffd')) return;
    this.paths.add(path);
    warnRarely(
      `cannot read ${path}: ${isMissing(cause) ? 'its name is not UTF-8; rename it' : whyUnreadable(cause)}`,
    );
  }

  attempt<Result>(path: string, read: () => Result): Result | undefined {
    try {
      return read();
    } catch (cause) {
      return this.report(path, cause);
    }
  }
}

/** Whether an error means that a file does not exist, which is normal during a rotation. */
export function isMissing(cause: unknown): boolean {
  return codeOf(cause) === 'ENOENT' || codeOf(cause) === 'ENOTDIR';
}
