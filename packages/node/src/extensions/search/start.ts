/** Search: queries over the logs of many partitions, which each replica filters where it stores them. */

import type { Matcher } from '@mendlog/query';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { HostWith } from '../../replica/extension-host.ts';
import { SearchCoordinator } from './coordination/search-coordinator.ts';
import { searchOnNode } from './handlers.ts';
import { localNames, partitionsMatching, partitionsWithPrefix } from './partition-names.ts';
import type { searchCalls } from './peer-calls.ts';
import type { search } from './procedures.ts';
import { type ScanHelper, withHelper } from './scan-helper.ts';
import { scheduleWarmUp } from './warm-up.ts';

export interface SearchPorts {
  readonly matcher: Matcher;
  readonly scanHelper?: ScanHelper | undefined;
  /** The size of the node's compressed blocks, and the bytes that calls have written. They time the warm-up. */
  readonly bytesNow: () => Record<'compressed' | 'written', number>;
}

export interface Search {
  readonly handlers: Handlers<typeof search>;
  readonly peerHandlers: Handlers<typeof searchCalls>;
  /** Drops the stored values that searches have cached in memory. */
  forgetValues(): Promise<void>;
  /** Lists the partitions of the whole cluster. Rejects with UNAVAILABLE. */
  allPartitions(caller: RequestCaller): Promise<string[]>;
}

export function startSearch(
  host: HostWith<typeof searchCalls>,
  { matcher: own, scanHelper, bytesNow }: SearchPorts,
): Search {
  const { store, records } = host;
  const matcher = scanHelper ? withHelper(scanHelper, own) : own;
  const entries = store.supports.listKeys ? records.entries : undefined;
  const searches = new SearchCoordinator({ ...host, matcher, entries, scanHelper });
  const sources = { ...host, matcher, searches };
  host.hooks.closeOnStop(scheduleWarmUp(sources, bytesNow));
  return {
    async forgetValues() {
      matcher.forgetStreams();
      await scanHelper?.forgetStreams?.();
    },
    allPartitions: (caller) =>
      partitionsWithPrefix('', (patterns) =>
        partitionsMatching(sources, patterns, { level: 'QUORUM', caller }),
      ),
    handlers: searchOnNode(sources),
    peerHandlers: {
      names: ({ wildcards }) => localNames(host, wildcards),
      filterParts: (request, caller) => searches.replicaFilter.filterForPeer(request, caller),
    },
  };
}
