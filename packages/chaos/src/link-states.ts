/** The state of every link between nodes. */
import type { LinkMode } from '@mendlog/testing/link';
import { type Fault, linksOf, NODE_IDS, type NodeId, passageOf } from './fault.ts';

export interface LinkState {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly passage: LinkMode;
  readonly delayMs: number;
  /** Undefined for no limit. */
  readonly bitsPerSecond: number | undefined;
  /** Whether `from` can open connections to `to`. */
  readonly canDial: boolean;
}

const SEVERITY: Readonly<Record<LinkMode, number>> = { open: 0, hold: 1, refuse: 2 };

/** The state of each link under these faults. The most severe fault wins. */
export function linkStatesUnder(faults: readonly Fault[]): LinkState[] {
  return NODE_IDS.flatMap((from) =>
    NODE_IDS.map((to) => {
      const active = faults.filter((fault) =>
        linksOf(fault).some((link) => link.from === from && link.to === to),
      );
      const [passage = 'open'] = active.map(passageOf).sort((a, b) => SEVERITY[b] - SEVERITY[a]);
      const [bitsPerSecond] = active.flatMap((fault) => fault.bitsPerSecond ?? []).sort((a, b) => a - b);
      const delayMs = Math.max(0, ...active.map((fault) => fault.delayMs ?? 0));
      const canDial = active.every(({ kind }) => kind !== 'no-dial');
      return { from, to, passage, delayMs, bitsPerSecond, canDial };
    }),
  );
}
