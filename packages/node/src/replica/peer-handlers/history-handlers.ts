/** Serves the peer calls for the healing history. */
import { linkTo, shownStateOf } from '@mendlog/core/cluster';
import type { HistoryEntry } from '@mendlog/core/repair';
import type { HeldHistory, LinkReport } from '../../protocol/history-messages.ts';
import type { Replica } from '../replica-lifecycle.ts';

export interface HistoryHandlers {
  healingEntries(): HeldHistory;
  copyEntries(input: { readonly entries: readonly HistoryEntry[] }): void;
  acknowledgeLoss(input: { readonly id: string; readonly atMs: number }): Promise<void>;
  healingLinks(): { readonly links: readonly LinkReport[] };
}

export function historyHandlers({ recorder, losses, peers, hints, copier }: Replica): HistoryHandlers {
  const { fitness } = peers;
  return {
    healingEntries: () => ({ entries: [], problems: [], ...recorder?.held(), losses: losses.list() }),
    acknowledgeLoss: ({ id, atMs }) => losses.acknowledge(id, atMs),
    copyEntries: ({ entries }) => recorder?.log.adopt(entries),
    healingLinks: () => ({
      links: peers.nodeIds
        .filter((to) => to !== peers.self)
        .map((to) => ({
          to,
          state: shownStateOf(linkTo(fitness.own, to)),
          latencyMs: fitness.roundTripTo(to) ?? null,
          pendingHints: hints.counts.pendingFor(to),
          ...copier.linkTo(to).traffic,
        })),
    }),
  };
}
