import { majorityOf } from '@mendlog/core/quorum';
import type { Cluster } from '../cluster/cluster.ts';
import type { Machine } from '../cluster/machine.ts';
import type { World } from '../world/world.ts';
import type { LedgerRecord, RecordLedger } from './record-ledger.ts';

/** A check that compares a running cluster with the ledger of its records. */
export abstract class Monitor {
  protected readonly world: World;
  protected readonly cluster: Cluster;
  protected readonly ledger: RecordLedger;

  constructor(cluster: Cluster, ledger: RecordLedger) {
    this.world = cluster.world;
    this.cluster = cluster;
    this.ledger = ledger;
  }
}

/**
 * Returns the replicas that lack a record, if they are a majority. A recovering replica does not count as lacking it,
 * because it takes part in no quorum.
 */
export function majorityWithout(record: LedgerRecord, replicas: readonly Machine[]): string[] | undefined {
  const lacking = replicas.filter(({ disk }) => disk.isInSync && !disk.holds(record)).map(({ id }) => id);
  return lacking.length >= majorityOf(replicas.length) ? lacking : undefined;
}
