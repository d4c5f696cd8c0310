/** A backup cannot know of later revocations, so only the operator can decide to restore its tokens. */
import { MendlogError } from '../../errors/mendlog-error.ts';

/** Returns whether the `count` unrevoked tokens of a backup are restored. Throws BAD_CONFIG if a choice is missing. */
export function restoresTokens(count: number, choice: boolean | undefined): boolean {
  if (count === 0) return true;
  if (typeof choice === 'boolean') return choice;
  throw new MendlogError(
    'BAD_CONFIG',
    `the backup has ${count === 1 ? 'an access token' : `${count} access tokens`}, and any that was revoked since would be valid again: restore it with --tokens or --no-tokens (tokens: true or false)`,
  );
}
