/**
 * Linked lists of successive arrivals for one version or key, newest first. An earlier link is kept while the
 * later one is unflushed or may still fail.
 */
export interface ArrivalLink<Link> {
  readonly arrival: number;
  before?: Link | undefined;
}

/** Returns the newest link with an arrival number at or below `arrivedBy`. */
export function latestBy<Link extends ArrivalLink<Link>>(
  last: Link | undefined,
  arrivedBy: number,
): Link | undefined {
  let link = last;
  while (link !== undefined && link.arrival > arrivedBy) link = link.before;
  return link;
}

/** Removes the cancelled links, and returns the new head of the chain. */
export function without<Link extends ArrivalLink<Link>>(
  last: Link,
  isCancelled: (arrival: number) => boolean,
): Link | undefined {
  let kept: Link | undefined;
  let above: Link | undefined;
  // Iterative, because a key may be written thousands of times before it is indexed.
  for (let link: Link | undefined = last; link !== undefined; link = link.before) {
    if (isCancelled(link.arrival)) continue;
    if (above === undefined) kept = link;
    else above.before = link;
    above = link;
  }
  if (above !== undefined) above.before = undefined;
  return kept;
}
