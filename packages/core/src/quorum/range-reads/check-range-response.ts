/** Validates a replica's response against the request. Listings are validated when they are merged. */
import { ROW_BYTES } from '../../digest/kernel.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import type { VersionRange } from '../../protocol/listing.ts';
import { frameVersion } from '../../record/record.ts';
import { compareVersions, type Version } from '../../record/versions-and-ids.ts';
import { orderOf } from './merge-listings.ts';
import type { RangeDigest, RangePage, RangeRequest, RangeResponse } from './range-messages.ts';

/** Throws MALFORMED if the response's type, number of results, digests or record order do not fit the request. */
export function checkRangeResponse(request: RangeRequest, response: RangeResponse): void {
  if (request.ask !== response.ask)
    throw new MendlogError('MALFORMED', 'the response does not match the request type');
  if (request.ask === 'frames') return;
  const { ranges } = request;
  switch (response.ask) {
    case 'pages':
      if (response.pages.length === 0 || response.pages.length > ranges.length) throw wrongCount('pages');
      for (const [i, page] of response.pages.entries()) checkPage(page, ranges[i] as VersionRange);
      break;
    case 'digests':
      if (response.digests.length !== ranges.length) throw wrongCount('digests');
      for (const digest of response.digests) checkDigest(digest);
      break;
    case 'listings':
      if (response.listings.length !== ranges.length) throw wrongCount('listings');
      break;
  }
}

function checkPage({ frames, truncated, digest }: RangePage, range: VersionRange): void {
  checkDigest(digest);
  const inOrder = orderOf(range);
  let before: Version | undefined;
  for (const frame of frames) {
    const version = frameVersion(frame);
    const isInside = compareVersions(version, range.from) >= 0 && compareVersions(version, range.to) <= 0;
    if (!isInside || (before !== undefined && inOrder(before, version) >= 0))
      throw new MendlogError('MALFORMED', 'a page has a record that is out of order or out of range');
    before = version;
  }
  if (frames.length > range.limit || (truncated && frames.length === 0))
    throw new MendlogError('MALFORMED', 'a page has too many records, or is truncated but empty');
}

function checkDigest({ row }: RangeDigest): void {
  if (row.length !== ROW_BYTES) throw new MendlogError('MALFORMED', 'a range digest has the wrong length');
}

function wrongCount(what: string): MendlogError {
  return new MendlogError('MALFORMED', `the response has the wrong number of ${what}`);
}
