/**
 * Range requests to replicas, and their responses. A page holds full records, a digest is a few bytes that
 * are equal if the records are, and a listing identifies records without their values.
 */
import type { Listing, VersionRange } from '../../protocol/listing.ts';
import type { Version } from '../../record/versions-and-ids.ts';

export type RangeRequest = { readonly partition: string } & (
  | { readonly ask: 'pages' | 'digests'; readonly ranges: readonly VersionRange[] }
  /** Requests listings. `withFrames` also requests the first records of the first one. */
  | { readonly ask: 'listings'; readonly ranges: readonly VersionRange[]; readonly withFrames?: true }
  | { readonly ask: 'frames'; readonly versions: readonly Version[] }
);

/** A replica's results, in request order. Only as many pages as fit are returned, but always the first. */
export type RangeResponse =
  | { readonly ask: 'pages'; readonly pages: readonly RangePage[] }
  | { readonly ask: 'digests'; readonly digests: readonly RangeDigest[] }
  | {
      readonly ask: 'listings';
      readonly listings: readonly Listing[];
      readonly frames?: readonly Uint8Array[];
    }
  | ({ readonly ask: 'frames' } & FramesResponse);

/** A digest of the records that a replica holds in a range. */
export interface RangeDigest {
  /** The sum of the record hashes and the record count, 24 bytes. */
  readonly row: Uint8Array;
  /** Whether the range holds more records than its limit. */
  readonly truncated: boolean;
  /** The trim watermark. Records at or below it are excluded. */
  readonly trimmedTo: number;
  /** The highest counter that the replica has stored or was trimmed to. */
  readonly head: number;
}

export interface RangePage {
  /** The records in range order, without corrupt ones. */
  readonly frames: readonly Uint8Array[];
  /** Whether more records follow. If so, the page covers the range only up to its last record. */
  readonly truncated: boolean;
  /** The digest of the part of the range that the page covers, including corrupt records. */
  readonly digest: RangeDigest;
}

/** The response to a request for records by version. A frame is an encoded record. */
export interface FramesResponse {
  readonly frames: readonly Uint8Array[];
  /** Versions that the replica holds but cannot read. */
  readonly unread: readonly Version[];
  /** How many of the requested versions, from the first, fit in this response. */
  readonly reached: number;
}
