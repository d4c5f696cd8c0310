/**
 * Serves range requests from this node's store. Each scattered record may cost the decompression of a block,
 * so a request for many is served in slices, between which the event loop can run.
 */
import {
  type DigestKernel,
  LIMITS,
  PAGE_BYTES_MAX,
  type RangeRequest,
  type RangeResponse,
  type Store,
  serveRangeRequest,
} from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

interface RangeServerParts {
  readonly runtime: Pick<Runtime, 'now' | 'nextIteration'>;
  readonly store: Pick<Store, 'list' | 'readRange' | 'readVersions'>;
  readonly kernel: DigestKernel;
}

type ResponseTo<Request extends RangeRequest> = Extract<RangeResponse, { ask: Request['ask'] }>;

/** Ranges or versions per slice. */
const SLICE_ITEMS = 32;
/** Slices follow each other without a break for this long. */
const TURN_MS = 10;

/** `check` runs at the start of every turn, and throws if this replica may no longer respond. */
export async function serveRanges<Request extends RangeRequest>(
  { runtime, store, kernel }: RangeServerParts,
  request: Request,
  check: () => void = () => {},
): Promise<ResponseTo<Request>> {
  check();
  let turnMs = runtime.now();
  let response = serveRangeRequest(store, kernel, sliceOf(request, 0));
  const items = request.ask === 'frames' ? request.versions.length : request.ranges.length;
  for (let at = SLICE_ITEMS; at < items && servedBy(response) === at; at += SLICE_ITEMS) {
    if (runtime.now() >= turnMs + TURN_MS) {
      await runtime.nextIteration();
      check();
      turnMs = runtime.now();
    }
    response = joined(response, serveRangeRequest(store, kernel, sliceOf(request, at)));
  }
  return response as ResponseTo<Request>;
}

function sliceOf(request: RangeRequest, at: number): RangeRequest {
  if (request.ask === 'frames') return { ...request, versions: request.versions.slice(at, at + SLICE_ITEMS) };
  const ranges = request.ranges.slice(at, at + SLICE_ITEMS);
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

/** Both are of one kind. Pages and frames may end early, so those that would exceed a limit are left out. */
function joined(first: RangeResponse, next: RangeResponse): RangeResponse {
  switch (first.ask) {
    case 'pages': {
      const pages = [...first.pages, ...(next as typeof first).pages];
      return fits(pages) ? { ...first, pages } : first;
    }
    case 'digests':
      return { ...first, digests: [...first.digests, ...(next as typeof first).digests] };
    case 'listings':
      return { ...first, listings: [...first.listings, ...(next as typeof first).listings] };
    case 'frames': {
      const { frames, unread, reached } = next as typeof first;
      if (!fits([first, { frames }])) return first;
      return {
        ask: 'frames',
        frames: [...first.frames, ...frames],
        unread: [...first.unread, ...unread],
        reached: first.reached + reached,
      };
    }
  }
}

function fits(parts: readonly { readonly frames: readonly Uint8Array[] }[]): boolean {
  let [records, bytes] = [0, 0];
  for (const { frames } of parts) {
    records += frames.length;
    for (const { length } of frames) bytes += length;
  }
  return records <= LIMITS.batchRecordsMax && bytes <= PAGE_BYTES_MAX;
}
