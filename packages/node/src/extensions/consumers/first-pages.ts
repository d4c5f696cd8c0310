/** Reads the first pages of many turns together, so that their partitions share the calls between the replicas. */
import { chunksOf } from '@mendlog/core';
import type { FollowPage, FollowRequest, TailSource } from '@mendlog/transport/tail';
import type { Turn } from './messages.ts';

const BYTES_MAX = 1024 * 1024;
/** This bounds the pages that are read although they no longer fit. */
const AT_ONCE = 64;
/** A partition whose replicas are slow to compare is left to its worker. */
const WAIT_MS = 100;

/** Adds pages to the turns that have a request, as far as they fit in a response. Never rejects. */
export async function withFirstPages(
  tails: TailSource,
  turns: readonly Turn[],
  requests: ReadonlyMap<Turn, FollowRequest>,
): Promise<Turn[]> {
  const pagesOf = new Map<Turn, FollowPage[]>();
  const late = new AbortController();
  let bytes = 0;
  const read = async ([turn, request]: [Turn, FollowRequest]): Promise<void> => {
    const pages = pagesOf.getOrInsert(turn, []);
    for await (const page of tails.follow(request, late.signal)) {
      bytes += page.packed.length;
      if (bytes > BYTES_MAX) return;
      pages.push(page);
      if (page.isCaughtUp || page.records > 0 || page.lost) return;
    }
  };
  for (const chunk of chunksOf([...requests], AT_ONCE)) {
    const timer = tails.runtime.setTimeout(() => late.abort(), WAIT_MS);
    await Promise.allSettled(chunk.map(read));
    tails.runtime.clearTimeout(timer);
    if (late.signal.aborted || bytes > BYTES_MAX) break;
  }
  return turns.map((turn) => ({ ...turn, pages: pagesOf.get(turn) }));
}
