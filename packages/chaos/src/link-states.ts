/** The state of every link between nodes. */
import type { LinkMode } from '@mendlog/testing/link';
import { type Fault, linksOf, NODE_IDS, type NodeId, passageOf } from './fault.js';

export interface LinkState {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly passage: LinkMode;
  readonly delayMs: number;
}

const SEVERITY: Readonly<Record<LinkMode, number>> = { open: 0, hold: 1, refuse: 2 };

/** The state of each link under these faults. The most severe fault wins. */
export function linkStatesUnder(faults: readonly Fault[]): LinkState[] {
  return NODE_IDS.flatMap((from) =>
    NODE_IDS.map((to) => {
      let passage: LinkMode = 'open';
      let delayMs = 0;
      for (const fault of faults) {
        if (!linksOf(fault).some((link) => link.from === from && link.to === to)) continue;
        const one = passageOf(fault);
        if (SEVERITY[one] > SEVERITY[passage]) passage = one;
        delayMs = Math.max(delayMs, fault.delayMs ?? 0);
      }
      return { from, to, passage, delayMs };
    }),
  );
}
