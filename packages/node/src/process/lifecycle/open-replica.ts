/** Opens a node's storage, and starts its replica on it. */

import type { DigestKernel } from '@mendlog/core';
import type { PartitionHold } from '@mendlog/core/repair';
import { secretCheckText } from '@mendlog/storage/formats';
import type { NetworkPorts } from '@mendlog/transport/socket';
import { supervise, tasksOf } from '@mendlog/transport/tasks';
import { z } from 'zod';
import { credentialsOf } from '../../api/access/peer-credentials.ts';
import { Metrics } from '../../api/metrics/metrics.ts';
import { clusterSecrets, previousSecrets } from '../../common/cluster-secret.ts';
import { type CountingLog, type Log, neverThrowing } from '../../common/log.ts';
import { parseListen } from '../../common/parse-addresses.ts';
import { DiskMonitor } from '../../peers/disk-monitor.ts';
import type { PeerCalls } from '../../peers/peer-heartbeats.ts';
import type { ReplicationObserver } from '../../ports/observer.ts';
import type { ThreadPool } from '../../ports/ports.ts';
import { HoldShape } from '../../protocol/hold-messages.ts';
import type { PeerCallTable } from '../../protocol/peer-procedures.ts';
import type { HoldsFile } from '../../repair/anti-entropy/partition-holds.ts';
import { type Replica, startReplica } from '../../replica/replica-lifecycle.ts';
import type { NodeOptions } from '../config/node-options.ts';
import { replicationConfigOf } from '../config/replication-config.ts';
import type { HistoryContext, NodeHealingHistory } from './node-history.ts';
import type { NodeStore, StorageContext } from './node-store.ts';
import type { OpenSideFile } from './side-files.ts';

export interface ReplicaPorts extends NetworkPorts {
  /** Whether an unexpected error in background work is thrown again, to fail a test or a simulation. */
  readonly isStrict: boolean;
  readonly hostname: string;
  readonly kernel: DigestKernel;
  readonly threadPool?: ThreadPool;
  readonly observer?: ReplicationObserver | undefined;
  openStorage(context: StorageContext): Promise<NodeStore>;
  readonly openSideFile?: OpenSideFile | undefined;
  /** Opens the healing history. If omitted, the node keeps none. */
  openHistory?(context: HistoryContext): NodeHealingHistory;
}

export interface OpenedReplica<Calls extends PeerCalls> {
  readonly replica: Replica<Calls>;
  readonly log: CountingLog;
  readonly storage: NodeStore;
  /** The replica's URLs by node ID. Its own is empty until it listens, if the port was left to the system. */
  readonly nodes: Map<string, string>;
  readonly credentials: ReturnType<typeof credentialsOf>;
  readonly metrics: Metrics;
  readonly healing: NodeHealingHistory | undefined;
}

/** `extensionCalls` are the peer calls that the node has beside the replica's. Leaves nothing running if it rejects. */
export async function openReplica<Calls extends PeerCalls>(
  options: NodeOptions,
  ports: ReplicaPorts,
  extensionCalls: PeerCallTable,
): Promise<OpenedReplica<Calls>> {
  const { kernel, isStrict } = ports;
  const log = neverThrowing(options.log);
  const runtime = supervise(ports.runtime, { log, isStrict });
  const tasks = tasksOf(runtime);
  const listen = parseListen(options.listen);
  const secrets = clusterSecrets(options.secret, listen.host);
  const config = replicationConfigOf(options, ports.hostname);
  const nodes = new Map(config.nodes);
  const peerUrls = [...nodes].flatMap(([id, url]) => (id === options.id ? [] : url));
  const address = nodes.get(options.id) || (listen.port > 0 ? options.listen : undefined);

  const previous = previousSecrets(options);
  const storage = await ports.openStorage({
    runtime,
    kernel,
    secrets,
    previous,
    peerUrls,
    seeds: config.seeds,
    address,
    log,
  });
  const { hashSecret, accepted, sealed } = storage.secrets;
  const credentials = credentialsOf(kernel, accepted, secrets.meant);
  const metrics = new Metrics();
  const diskMonitor = new DiskMonitor({
    runtime,
    store: storage.store,
    diskStallMs: config.settings.diskStallMs,
    threadPool: ports.threadPool,
  });
  const healing = ports.openHistory?.({ runtime, self: options.id, store: storage.store, metrics, log });
  const replica = await startReplica<Calls>({
    ...config,
    ...ports,
    ...storage,
    runtime,
    ...healing?.parts,
    holdsFile: openHoldsFile(ports.openSideFile, log),
    diskMonitor,
    extensionCalls,
    secret: hashSecret,
    secretCheck: secretCheckText(kernel, hashSecret),
    sealedSecret: sealed.length === 0 ? undefined : sealed,
    keys: credentials.keys,
    nodes,
    log,
    metrics,
  }).catch(async (cause: unknown) => {
    tasks.close();
    await storage.close();
    throw cause;
  });

  return { replica, log, storage, nodes, credentials, metrics, healing };
}

const shape = z.object({ format: z.literal(1), holds: z.array(HoldShape).readonly() });

/**
 * Saves the holds that pause the repair of partitions, so that they last even if all nodes restart and the node of a
 * paused repair job stays down.
 */
function openHoldsFile(openFile: OpenSideFile | undefined, log: Log): HoldsFile | undefined {
  const onProblem = (problem: string): void => log.warn('the pauses of partitions are not kept', { problem });
  const file = openFile?.({ name: 'holds.json', shape, onProblem });
  if (file === undefined) return undefined;
  let unsaved: readonly PartitionHold[] | undefined;
  let isClosed = false;
  let isSaving = false;
  const saveLatest = async (): Promise<void> => {
    isSaving = true;
    while (unsaved !== undefined && !isClosed) {
      const holds = unsaved;
      if (!(await file.save({ format: 1, holds }))) break;
      if (unsaved === holds) unsaved = undefined;
    }
    isSaving = false;
  };
  return {
    load: () => file.load()?.holds ?? [],
    save(holds) {
      unsaved = holds;
      if (!isSaving) void saveLatest();
    },
    close() {
      isClosed = true;
      return file.close(unsaved && { format: 1, holds: unsaved });
    },
  };
}
