/** The state of all ways between nodes. */
import type { Passage } from '@mendlog/testing/link';
import { type Fault, NODE_IDS, type NodeId, passageOf, waysOf } from './fault.js';

export interface PassageState {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly passage: Passage;
  readonly delayMs: number;
}

const SEVERITY: Readonly<Record<Passage, number>> = { open: 0, hold: 1, refuse: 2 };

/** What these faults together make of each way: the worst of each. */
export function passagesUnder(faults: readonly Fault[]): PassageState[] {
  return NODE_IDS.flatMap((from) =>
    NODE_IDS.map((to) => {
      let passage: Passage = 'open';
      let delayMs = 0;
      for (const fault of faults) {
        if (!waysOf(fault).some((way) => way.from === from && way.to === to)) continue;
        const one = passageOf(fault);
        if (SEVERITY[one] > SEVERITY[passage]) passage = one;
        delayMs = Math.max(delayMs, fault.delayMs ?? 0);
      }
      return { from, to, passage, delayMs };
    }),
  );
}
