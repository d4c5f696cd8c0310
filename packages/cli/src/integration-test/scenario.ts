/**
 * The scenario: a replica is killed, falls behind, and catches up through hints, read repair and
 * anti-entropy. Then all nodes are killed at once. The replicas are read separately and compared record by
 * record.
 */
import { type Client, createClient } from '@mendlog/client';
import { forEachConcurrently } from '@mendlog/core';
import { type ClusterProcesses, NODE_IDS } from '../local-cluster/cluster-processes.ts';
import type { GatewayApi } from '../local-cluster/gateway-api.ts';
import { type Lines, WriteTracker } from '../local-cluster/write-tracker.ts';
import { differences, digestOf, type ReplicaRecords, readReplica, recordName } from './replica-records.ts';
import { must, type Steps } from './steps.ts';

export interface Stage {
  readonly cluster: ClusterProcesses;
  readonly api: GatewayApi;
  readonly client: Client;
  readonly steps: Steps;
}

const VICTIM = 'node3';
const PARTITIONS = ['orders', 'payments', 'sessions', 'audit'];
const LINES_EACH = 1000;
const SHARE_BEFORE_KILL = 0.6;
const SHARE_OF_HINTS_DROPPED = 0.5;
const READS_AT_ONCE = 16;

export async function playScenario({ cluster, api, client, steps }: Stage): Promise<void> {
  const lines = generateLines(PARTITIONS, LINES_EACH);
  const written = new WriteTracker(client);
  const write = async (from: number, to: number) => {
    const startedMs = performance.now();
    const done = await written.write(lines, from, to, () => {});
    const perSecond = Math.round(done / ((performance.now() - startedMs) / 1000));
    return `${done} records acknowledged at QUORUM, ${perSecond}/s`;
  };
  let missing = 0;
  let roots = '';

  await steps.step('three nodes and a gateway come up', async () => {
    await cluster.start();
    await api.waitForHealth('UP');
    // Otherwise the cluster would repair itself before a step could measure what is missing.
    await api.pauseAntiEntropy();
    return `gateway ${cluster.gatewayUrl}`;
  });
  await steps.step('writes are acknowledged', () => write(0, SHARE_BEFORE_KILL));
  await steps.step(`writes continue with ${VICTIM} killed by SIGKILL`, async () => {
    await cluster.kill(VICTIM);
    const wrote = await write(SHARE_BEFORE_KILL, 1);
    must(written.acknowledged === PARTITIONS.length * LINES_EACH, 'not every record was acknowledged');
    return wrote;
  });
  await steps.step(`hints are kept for ${VICTIM}, and dropping some loses them`, async () => {
    const pending = await api.waitForStableHints();
    const dropped = await api.dropHints(VICTIM, SHARE_OF_HINTS_DROPPED);
    must(dropped > 0 && dropped < pending, `${dropped} of ${pending} hints were dropped`);
    return `${pending} kept, ${dropped} dropped`;
  });
  await steps.step(`${VICTIM} returns and the other hints are replayed`, async () => {
    await cluster.startNode(VICTIM);
    await api.waitForHealth('UP');
    await api.pauseAntiEntropy();
    const { replayed } = await api.waitUntilHintsAreReplayed(() => {});
    missing = await api.missingOn(VICTIM);
    must(replayed > 0, 'no hint was replayed');
    must(missing > 0, `${VICTIM} lacks nothing, so there is nothing to repair`);
    return `${replayed} replayed, ${missing} records still missing on ${VICTIM}`;
  });
  await steps.step('reads at ALL repair what they read on the stale replica', async () => {
    const byPartition = [...(await api.missingByPartition(VICTIM))].sort(([, a], [, b]) => b - a);
    const partition = byPartition[0]?.[0] ?? '';
    // Leave the rest to anti-entropy. Read every third record: every second hint may have been dropped.
    const versions = [...written.acknowledgedIn(partition).keys()].filter((_, i) => i % 3 === 0);
    let repaired = 0;
    await forEachConcurrently(versions, READS_AT_ONCE, async (version) => {
      if (await api.readRepairs(partition, version)) repaired++;
    });
    const left = await api.missingOn(VICTIM);
    const read = `${versions.length} records of ${partition} read`;
    must(repaired > 0, `${read}, none repaired, ${left} still missing`);
    must(left === missing - repaired, `${missing} were missing, ${repaired} repaired, and ${left} are left`);
    must(left > 0, 'nothing is left for anti-entropy');
    missing = left;
    return `${read}, ${repaired} repaired, ${left} still missing`;
  });
  await steps.step('reconciliation copies exactly the missing records', async () => {
    const jobs = await api.reconcile(() => {});
    const repaired = jobs.reduce((sum, job) => sum + job.recordsRepaired, 0);
    const bytes = jobs.reduce((sum, job) => sum + job.bytesSent + job.bytesReceived, 0);
    must(repaired === missing, `${repaired} records were streamed, and ${missing} were missing`);
    return `${repaired} records streamed by ${jobs.length} jobs, ${bytes} bytes`;
  });
  await steps.step('the roots of the replicas are equal', async () => {
    roots = await equalRoot(api);
    return roots;
  });
  await steps.step('every record is read back at QUORUM', () => readBack(written, client));
  await steps.step('all three killed at once hold the same records, each read alone', async () => {
    await Promise.all(NODE_IDS.map((nodeId) => cluster.kill(nodeId)));
    return await compareReplicas(cluster, written);
  });
  await steps.step('all three return at once and serve what they held', async () => {
    await Promise.all(NODE_IDS.map((nodeId) => cluster.startNode(nodeId)));
    await api.waitForHealth('UP');
    const root = await equalRoot(api);
    must(root === roots, `the root was ${roots} and is ${root}`);
    // Use a new client: the old one may back off for a second before it reconnects.
    await using reader = createClient({ nodes: Object.values(cluster.nodeUrls) });
    return await readBack(written, reader);
  });
  await steps.step('after a graceful shutdown they hold the same records, each read alone', async () => {
    await cluster.stop();
    return await compareReplicas(cluster, written);
  });
}

async function equalRoot(api: GatewayApi): Promise<string> {
  const roots = Object.entries(await api.roots());
  const distinct = new Set(roots.map(([, root]) => root));
  const summary = roots.map(([nodeId, root]) => `${nodeId} ${root}`).join(', ');
  must(roots.length === NODE_IDS.length && distinct.size === 1, `the roots differ: ${summary}`);
  return [...distinct].join();
}

async function readBack(written: WriteTracker, client: Client): Promise<string> {
  const { read, missing, altered, unexpected } = await written.compare(() => {}, client);
  const summary = `${read} read, ${missing} missing, ${altered} altered, ${unexpected} never written`;
  must(missing + altered + unexpected === 0, summary);
  return summary;
}

/** Compares each replica with the first, and the first with the acknowledged writes. */
async function compareReplicas(cluster: ClusterProcesses, written: WriteTracker): Promise<string> {
  const replicas: ReplicaRecords[] = [];
  for (const nodeId of NODE_IDS) replicas.push(await readReplica(cluster.dataDirOf(nodeId), PARTITIONS));
  const [first, ...others] = replicas;
  if (first === undefined) throw new TypeError('there is no replica to compare');
  for (const other of others) {
    const [different] = differences(first, other);
    must(different === undefined, `two replicas differ in ${different}`);
  }
  for (const partition of PARTITIONS) {
    for (const [version, line] of written.acknowledgedIn(partition)) {
      const name = recordName(partition, version);
      must(first.get(name) === digestOf(line), `${name} is not stored as it was acknowledged`);
    }
  }
  must(
    first.size === written.acknowledged,
    `${first.size} are stored and ${written.acknowledged} were acknowledged`,
  );
  return `${replicas.map((records) => records.size).join(', ')} records, equal one by one`;
}

/** Generates test lines of zero to a few thousand bytes, including invalid UTF-8. */
function generateLines(partitions: readonly string[], linesEach: number): Lines[] {
  return partitions.map((partition) => ({
    partition,
    lines: Array.from({ length: linesEach }, (_, i) => generateLine(partition, i)),
  }));
}

function generateLine(partition: string, i: number): Uint8Array {
  // Empty lines are valid records. All other lines are unique.
  if (i % 97 === 0) return new Uint8Array(0);
  const length = i % 89 === 0 ? 3000 : i % 160;
  return Buffer.concat([
    Buffer.from(`${partition} ${i} `),
    Buffer.alloc(length, i % 251),
    Buffer.from([0, 0xff, 0xc3, 0x28, 13]),
  ]);
}
