/** One range of a read: the part that remains to be queried, and its outcome. */
import { isSameRow } from '../../digest/indexed-rows.ts';
import { rowCount } from '../../digest/row-count.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import type { VersionRange } from '../../protocol/listing.ts';
import { frameVersion } from '../../record/record.ts';
import type { Version } from '../../record/versions-and-ids.ts';
import { rangeBeyond } from './merge-listings.ts';
import type { RangeDigest, RangePage } from './range-messages.ts';
import { PAGE_BYTES_MAX } from './serve-range-request.ts';

export interface RangeOutcome {
  /** The records of the range, in its order. */
  readonly frames: readonly Uint8Array[];
  /** Where the rest of the range begins; undefined if the range is complete. */
  readonly next: Version | undefined;
  /** Some queried replica holds records of the partition, whether or not in this range. */
  readonly isKnown: boolean;
  /** A queried replica lacked a returned record and was repaired. */
  readonly repaired: boolean;
}

/** Maximum attempts for a range whose listed records keep disappearing before they are fetched. */
const EMPTY_ROUNDS_MAX = 16;
/** After this many rounds without records, replicas are asked to send the records along with their listings. */
const CONTENDED_ROUNDS = 2;
/**
 * The maximum number of records in a page on which replicas differ. Merging and repairing is slow, and must fit in the
 * read timeout.
 */
const MERGED_RECORDS_MAX = 1000;

export class RangeTask {
  /** The remaining range. It shrinks if its start turns out to be trimmed. */
  range: VersionRange;
  outcome: RangeOutcome | undefined;
  #emptyRounds = 0;

  constructor(range: VersionRange) {
    this.range = range;
  }

  /** Whether the range's records are overwritten too fast to be listed first and fetched later. */
  get isContended(): boolean {
    return this.#emptyRounds >= CONTENDED_ROUNDS;
  }

  /** Lowers the range's limit to MERGED_RECORDS_MAX and returns the range. Call it when the replicas differ. */
  limitForMerging(): VersionRange {
    this.range = { ...this.range, limit: Math.min(this.range.limit, MERGED_RECORDS_MAX) };
    return this.range;
  }

  /** Retries after a round that yielded no records. Throws READ_TIMEOUT after too many attempts. */
  again(range: VersionRange = this.range): void {
    this.#emptyRounds++;
    if (this.#emptyRounds >= EMPTY_ROUNDS_MAX)
      throw new MendlogError('READ_TIMEOUT', 'the range changes faster than it can be read; read again');
    this.range = range;
  }

  /** Accepts one replica's page as the outcome if the other replicas' digests of the range that it covers match. */
  settle(page: RangePage, others: readonly RangeDigest[]): void {
    const { frames, truncated, digest } = page;
    // @mutation scan-corruption-overlooked
    if (digest.truncated || rowCount(digest.row) !== frames.length) return;
    // @mutation scan-counts-compared
    if (others.some((other) => other.truncated || !isSameRow(digest.row, other.row))) return;
    const last = frames.at(-1);
    let { trimmedTo, head } = digest;
    for (const other of others) {
      trimmedTo = Math.max(trimmedTo, other.trimmedTo);
      head = Math.max(head, other.head);
    }
    // @mutation scan-ends-with-its-page
    this.outcome = {
      frames,
      next:
        truncated && last !== undefined ? rangeBeyond(this.range, frameVersion(last), trimmedTo) : undefined,
      isKnown: head > trimmedTo,
      repaired: false,
    };
  }
}

/**
 * Cuts encoded records to PAGE_BYTES_MAX, keeping at least one. Returns them with the version at which to resume: that
 * of the first record cut off, or the given `next` if all fit.
 */
export function cutPage(
  frames: readonly Uint8Array[],
  next: Version | undefined,
): { readonly page: readonly Uint8Array[]; readonly next: Version | undefined } {
  let bytes = 0;
  for (const [i, frame] of frames.entries()) {
    if (i > 0 && bytes + frame.length > PAGE_BYTES_MAX)
      return { page: frames.slice(0, i), next: frameVersion(frame) };
    bytes += frame.length;
  }
  return { page: frames, next };
}
