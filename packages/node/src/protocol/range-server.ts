/**
 * Serves range requests from this node's store. Each scattered record may cost the decompression of a block,
 * so a request for many is served in slices, between which the event loop can run.
 */
import { type DigestKernel, LIMITS, type Store } from '@mendlog/core';
import {
  PAGE_BYTES_MAX,
  type RangeRequest,
  type RangeResponse,
  serveRangeRequest,
} from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';

interface RangeServerParts {
  readonly runtime: Pick<Runtime, 'now' | 'nextIteration'>;
  readonly store: Pick<Store, 'list' | 'readRange' | 'readVersions'>;
  readonly kernel: DigestKernel;
}

type ResponseTo<Request extends RangeRequest> = Extract<RangeResponse, { ask: Request['ask'] }>;

/**
 * The number of ranges or versions in the first slice. Slices double in size, because uncompressed records are cheap to
 * read. Once the request has had to yield to the event loop, they return to this size.
 */
const SLICE_ITEMS_MIN = 32;
const SLICE_ITEMS_MAX = 256;
/** How long slices are served before yielding to the event loop. */
const TURN_MS = 10;

/**
 * Serves a range request in slices. `check` runs at the start and after each yield to the event loop, and throws if
 * this replica must not respond, for example because it is recovering.
 */
export async function serveRanges<Request extends RangeRequest>(
  { runtime, store, kernel }: RangeServerParts,
  request: Request,
  check: () => void = () => {},
): Promise<ResponseTo<Request>> {
  check();
  let turnMs = runtime.now();
  const items = request.ask === 'frames' ? request.versions.length : request.ranges.length;
  const parts: RangeResponse[] = [];
  let [records, bytes] = [0, 0];
  for (let at = 0, size = SLICE_ITEMS_MIN, sizeMax = SLICE_ITEMS_MAX; ;) {
    const part = serveRangeRequest(store, kernel, sliceOf(request, at, size));
    for (const { frames } of part.ask === 'pages' ? part.pages : part.ask === 'frames' ? [part] : []) {
      records += frames.length;
      for (const { length } of frames) bytes += length;
    }
    // A response with pages or frames may be partial, so omit a slice that would exceed a limit.
    if (at > 0 && (records > LIMITS.batchRecordsMax || bytes > PAGE_BYTES_MAX)) break;
    parts.push(part);
    at += size;
    if (at >= items || servedBy(part) < size) break;
    if (runtime.now() >= turnMs + TURN_MS) {
      await runtime.nextIteration();
      check();
      [turnMs, sizeMax] = [runtime.now(), SLICE_ITEMS_MIN];
    }
    size = Math.min(2 * size, sizeMax);
  }
  return parts.reduce(joined) as ResponseTo<Request>;
}

function sliceOf(request: RangeRequest, at: number, size: number): RangeRequest {
  if (request.ask === 'frames') return { ...request, versions: request.versions.slice(at, at + size) };
  const ranges = request.ranges.slice(at, at + size);
  return at === 0 ? { ...request, ranges } : { ask: request.ask, partition: request.partition, ranges };
}

function servedBy(response: RangeResponse): number {
  switch (response.ask) {
    case 'pages':
      return response.pages.length;
    case 'digests':
      return response.digests.length;
    case 'listings':
      return response.listings.length;
    case 'frames':
      return response.reached;
  }
}

/** Concatenates the responses to two slices, which must be of the same type. */
function joined(first: RangeResponse, next: RangeResponse): RangeResponse {
  switch (first.ask) {
    case 'pages':
      return { ...first, pages: first.pages.concat((next as typeof first).pages) };
    case 'digests':
      return { ...first, digests: first.digests.concat((next as typeof first).digests) };
    case 'listings':
      return { ...first, listings: first.listings.concat((next as typeof first).listings) };
    case 'frames': {
      const { frames, unread, reached } = next as typeof first;
      return {
        ask: 'frames',
        frames: first.frames.concat(frames),
        unread: first.unread.concat(unread),
        reached: first.reached + reached,
      };
    }
  }
}
