/** Checks a token against the files of local nodes, for when too few of them run to be asked. */
import { TokenSet } from '@mendlog/core/cluster';
import { majorityOf } from '@mendlog/core/quorum';
import { peekTokens } from '@mendlog/storage/data-dir';

/** A revocation is acknowledged once a majority has flushed it, so no majority can still hold that token as valid. */
export function isStoredAsValid(id: string, dataDirs: readonly string[]): boolean {
  const confirming = dataDirs.map(peekTokens).filter((stored) => {
    // A node that has lost its tokens may have lost the revocation.
    if (stored === undefined || stored.isPartial) return false;
    const tokens = new TokenSet(stored.tokens);
    const token = tokens.find(id);
    return token !== undefined && tokens.stateOf(token, Date.now()) === 'valid';
  });
  return confirming.length >= majorityOf(dataDirs.length);
}
