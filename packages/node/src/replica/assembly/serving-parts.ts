/** The third stage of a replica's startup: the components that coordinate reads, writes and partition changes. */

import { NO_VOTE } from '@mendlog/core/quorum';
import { tasksOf } from '@mendlog/transport/tasks';
import { CatalogCleaner } from '../../cluster/catalog/catalog-cleaner.js';
import { CatalogProposer } from '../../cluster/catalog/catalog-proposer.js';
import { CatalogSettler } from '../../cluster/catalog/catalog-settler.js';
import { PartitionChanges } from '../../cluster/catalog/partition-changes.js';
import { ConsumerHold } from '../../logs/consumers/consumer-hold.js';
import { ConsumerRegistry } from '../../logs/consumers/consumer-registry.js';
import { ImportNotices } from '../../logs/consumers/import-notices.js';
import { LocalWipes } from '../../logs/erasure/local-wipes.js';
import { DropHistory } from '../../logs/idempotency/drop-history.js';
import { KeyedAppends } from '../../logs/idempotency/keyed-appends.js';
import { registerStore } from '../../logs/idempotency/register-store.js';
import { routeKeyedAppend } from '../../logs/idempotency/route-keyed-append.js';
import { ReplicaUsage } from '../../logs/retention/replica-usage.js';
import { RetentionWorker } from '../../logs/retention/retention-worker.js';
import { RuleEnforcer } from '../../logs/retention/rule-enforcer.js';
import { RuleRegistry } from '../../logs/retention/rule-registry.js';
import { UsageSurvey } from '../../logs/retention/usage-survey.js';
import { ReplicaFilter } from '../../logs/search/replica-filter.js';
import { SearchCoordinator } from '../../logs/search/search-coordinator.js';
import type { RecordService } from '../../protocol/record-service.js';
import { LOCAL_CALLER } from '../../protocol/request-caller.js';
import { GroupWriter } from '../../quorum/group-writer.js';
import { NodeCoordinator } from '../../quorum/node-coordinator.js';
import { RangeCoordinator } from '../../quorum/range-coordinator.js';
import { nodeRecords } from '../node-records.js';
import type { ClusterParts } from './cluster-parts.js';
import type { ReplicationContext } from './config.js';
import type { RepairParts } from './repair-parts.js';

export interface ServingParts {
  readonly coordinator: NodeCoordinator;
  readonly changes: PartitionChanges;
  readonly records: RecordService;
  readonly keyedAppends: KeyedAppends;
  readonly consumers: ConsumerRegistry;
  readonly retention: RetentionWorker;
  readonly rules: RuleRegistry;
  readonly usage: ReplicaUsage;
  readonly usageSurvey: UsageSurvey;
  readonly hold: ConsumerHold;
  readonly replicaFilter: ReplicaFilter;
  readonly searches: SearchCoordinator;
  readonly wipes: LocalWipes;
  closeTasks(): Promise<unknown>;
}

export function startServingParts(parts: ReplicationContext & ClusterParts & RepairParts): ServingParts {
  const { store, catalog, clocks, recovery, historyChecks, antiEntropy, ledger, load, log } = parts;
  const coordinator = new NodeCoordinator({
    ...parts,
    placedWrites: catalog.writes,
    nowMs: () => clocks.stampMs(),
    onAcknowledged: (nodeId, position) => historyChecks?.rollback.advance(nodeId, position),
    mayDiffer: (partitions) => antiEntropy.repairSoon(partitions, 'divergence'),
  });
  load.follow(coordinator);
  const ranges = new RangeCoordinator({ ...parts, isBusy: load.isBusy, keys: coordinator.keyReads });
  const entries = new CatalogProposer(parts);
  recovery.onStoreReplaced((nodeId) => {
    for (const part of [entries, coordinator, ranges]) part.storeReplaced(nodeId);
  });
  parts.view.onChange(() => {
    coordinator.epochChanged();
    ranges.epochChanged();
    try {
      ledger.touch(store.partitions().map(({ partition }) => partition));
    } catch (thrown) {
      // The remaining listeners still have to switch to the epoch, and save it.
      tasksOf(parts.runtime).report('epoch-change', thrown);
    }
  });
  catalog.onLearned(({ moved }) => {
    ledger.touch(moved);
    for (const partition of moved) {
      coordinator.moved(partition);
      // Records that only this node holds must reach the new replicas.
      if ((store.summary(partition)?.records ?? 0) === 0) continue;
      antiEntropy.queue(partition, 'divergence').catch((error: unknown) => {
        log.warn('a partition could not be marked for repair', { partition, error });
      });
    }
  });
  const unkeyed = nodeRecords({ ...parts, coordinator, ranges });
  const writer = new GroupWriter(parts.runtime, unkeyed);
  const registers = registerStore({ ...parts, writer, coordinator, records: unkeyed });
  const drops = new DropHistory({ ...parts, entries, writer, registers });
  const keyedAppends = new KeyedAppends({ ...parts, writer, registers, drops, records: unkeyed });
  const routes = { ...parts, keyedAppends };
  const appendOnce: RecordService['appendOnce'] = (append, caller = LOCAL_CALLER) =>
    routeKeyedAppend(routes, append, caller);
  const records = Object.assign(unkeyed, { appendOnce });
  const consumers = new ConsumerRegistry({ ...parts, records });
  const hold = new ConsumerHold({ ...parts, stored: consumers.stored });
  parts.purger.limitWith((partition, counters) => hold.handledTo(partition, counters));
  const changes = new PartitionChanges({
    ...parts,
    entries,
    reportHead: (partition) => coordinator.reportHeads([partition])[0] ?? NO_VOTE,
  });
  const tasks = [
    new CatalogSettler({ ...parts, changes }),
    new CatalogCleaner({ ...parts, beforeForgetting: (partitions) => drops.keep(partitions) }),
    new ImportNotices({ ...parts, stored: consumers.stored }),
  ];
  const usage = new ReplicaUsage(parts);
  const ruleParts = {
    rules: new RuleRegistry({ catalog, entries }),
    usage,
    usageSurvey: new UsageSurvey({ ...parts, usage }),
    hold,
  };
  const compare = (partition: string, nodeId: string): Promise<boolean> =>
    antiEntropy.compareNow(partition, nodeId);
  const retention = new RetentionWorker({
    ...parts,
    changes,
    ...parts.settings.retention,
    compare,
    enforcer: new RuleEnforcer({ ...parts, ...ruleParts, changes, compare }),
    trimLimit: (partition) => hold.trimLimit(partition),
  });
  const replicaFilter = new ReplicaFilter(parts);
  return {
    wipes: new LocalWipes(parts),
    replicaFilter,
    searches: new SearchCoordinator({ ...parts, ranges, replicaFilter }),
    coordinator,
    changes,
    records,
    keyedAppends,
    consumers,
    retention,
    ...ruleParts,
    closeTasks: () => Promise.all([...tasks, retention].map((task) => task.close())),
  };
}
