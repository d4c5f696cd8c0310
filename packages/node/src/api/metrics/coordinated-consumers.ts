/** Lists the consumers for a scrape, if this node coordinates them. */
import { CONSUMERS_PARTITION } from '@mendlog/core/logs';
import { coordinatorAmong } from '../../peers/choose-coordinator.js';
import type { ConsumerState } from '../../protocol/consumer-messages.js';
import { RequestCaller } from '../../protocol/request-caller.js';
import type { Replica } from '../../replica/replica-lifecycle.js';

const SCRAPE_MS_MAX = 2000;

/**
 * Lists all consumers, or none if another node coordinates them. If a read fails, for example without a quorum, it
 * returns those listed so far, because a scrape must not fail.
 */
export async function coordinatedConsumers(replica: Replica): Promise<ConsumerState[]> {
  const { runtime, store, peers, placement, consumers } = replica;
  const all: ConsumerState[] = [];
  const coordinator = coordinatorAmong(peers, placement.replicaSet(CONSUMERS_PARTITION));
  if (coordinator !== peers.self || store.head(CONSUMERS_PARTITION) === 0) return all;
  const caller = new RequestCaller(undefined, runtime.now() + SCRAPE_MS_MAX, { clock: runtime });
  let after: string | undefined;
  do {
    const page = await consumers.list({ prefix: '', after, limit: 1000 }, caller).catch(() => undefined);
    all.push(...(page?.consumers ?? []));
    after = page?.next;
  } while (after !== undefined);
  return all;
}
