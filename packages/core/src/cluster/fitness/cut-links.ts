/**
 * Tracks the links that nodes have reported as down for some time. After a network partition they reopen one by one,
 * and each reopening could change the best coordinator. So they all count as cut until the last has reopened, or none
 * has reopened for RECONNECT_MS. For the same reason, a node that has only just been reached gets that long to reopen
 * its own links.
 */
import { RECONNECT_MS } from './link-judge.ts';
import { linkTo, type NodeCondition } from './node-condition.ts';

interface CutLink {
  readonly from: string;
  readonly to: string;
  isOpen: boolean;
}

export class CutLinks {
  #links: CutLink[] = [];
  #reopenedMs = Number.NEGATIVE_INFINITY;
  /** Since when the reports of each node have counted. */
  #countedSinceMs = new Map<string, number>();

  get areReopening(): boolean {
    return this.#links.some(({ isOpen }) => isOpen);
  }

  has(from: string, to: string): boolean {
    return this.#links.some((link) => link.from === from && link.to === to);
  }

  /**
   * Updates the cut links from the reports of all nodes that respond. The report of a node that is itself cut off or
   * reconnecting is ignored.
   */
  update(reports: ReadonlyMap<string, NodeCondition>, nowMs: number): void {
    const counted = new Map([...reports].filter(([, report]) => !report.isReconnecting));
    this.#countedSinceMs = new Map(
      [...counted.keys()].map((id) => [id, this.#countedSinceMs.get(id) ?? nowMs]),
    );
    this.#links = this.#links.filter(({ from }) => counted.has(from));
    for (const link of this.#links) {
      const isOpen = linkTo(counted.get(link.from), link.to)?.state !== 'down';
      if (isOpen && !link.isOpen) this.#reopenedMs = nowMs;
      link.isOpen = isOpen;
    }
    for (const [from, { links }] of counted) {
      if (nowMs - (this.#countedSinceMs.get(from) ?? nowMs) <= RECONNECT_MS) continue;
      for (const { to, state, isAvoided } of links)
        if (state === 'down' && isAvoided && !this.has(from, to))
          this.#links.push({ from, to, isOpen: false });
    }
    const down = this.#links.filter(({ isOpen }) => !isOpen);
    if (down.length === 0 || nowMs - this.#reopenedMs > RECONNECT_MS) this.#links = down;
  }
}
