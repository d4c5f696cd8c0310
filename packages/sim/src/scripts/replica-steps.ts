/** Steps that scripts share, to make replicas differ and to keep them so. */
import {
  decodePacked,
  draftOf,
  encodeDrafts,
  encodeFrame,
  formatVersion,
  MendlogError,
  ORIGIN_LOWEST,
  packItems,
} from '@mendlog/core';
import type { StoredRecord } from '../cluster/disk.ts';
import type { Operation } from '../history/history-line.ts';
import type { World } from '../world/world.ts';
import { type CallName, NO_HEALING, PARTITION, required, ScriptedCluster } from './scripted-cluster.ts';

/** The calls with which hint replays and repair jobs begin. */
export const HEALING_CALLS: readonly CallName[] = ['peer.offer', 'peer.replay', 'peer.sides', 'peer.root'];
const FAST_PATH_WRITES_MAX = 20;

/** Starts three nodes whose replicas only reads can repair. They also refuse the jobs that expired hints queue. */
export async function startUnhealed(world: World): Promise<ScriptedCluster> {
  const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
  s.refuse('abc', ...HEALING_CALLS);
  return s;
}

/** Makes a recorded put that node `id` coordinates, as it does when it takes the preferred replicas for unfit. */
export function putAt(s: ScriptedCluster, id: string, key: string): Promise<Operation> {
  const value = `${id} at ${s.recorder.instantNs()}`;
  const drafts = [draftOf({ key, value: Buffer.from(value) })];
  const groups = decodePacked(encodeDrafts([{ partition: PARTITION, drafts, floor: 0 }]));
  return s.recorder.record({ client: 0, op: 'put', partition: PARTITION, key, value }, async () => {
    const [first] = await s.node(id).replica.quorumWrites.write(groups, {});
    const outcome = required(first, 'the put has no outcome');
    if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
    return { version: formatVersion({ counter: outcome.firstCounter, origin: outcome.origin }) };
  });
}

/** Has b coordinate puts that a misses, so that a's highest counter is behind by `count`. */
export async function leaveBehind(s: ScriptedCluster, count: number): Promise<void> {
  for (let i = 0; i < count; i++) await s.writeWithout('a', () => putAt(s, 'b', 'key'));
}

/** Makes a write that only its coordinator a stores, so that its outcome is unknown. */
export async function writeOnlyOnA(s: ScriptedCluster, write: () => Promise<Operation>): Promise<void> {
  const end = s.refuse('bc', 'peer.store', 'peer.propose');
  required((await write()).outcome === 'unknown', 'the outcome of the write is known');
  await s.sleep(50);
  end();
}

/** Has a coordinate one put after another, until it uses the fast path. */
export async function reachFastPath(s: ScriptedCluster): Promise<void> {
  let isReached = false;
  const end = s.intercept('bc', ['peer.propose'], (serve) => {
    isReached = true;
    return serve();
  });
  for (let i = 0; i < FAST_PATH_WRITES_MAX && !isReached; i++) await putAt(s, 'a', 'key');
  required(isReached, 'a does not use the fast path');
  await s.sleep(50);
  end();
}

/** Makes the nodes serve a call 50 ms late, which is longer than a flush takes. Returns a function that ends it. */
export function delay(s: ScriptedCluster, ids: string, call: CallName): () => void {
  return s.intercept(ids, [call], (serve) => s.sleep(50).then(serve));
}

/** Makes a node refuse all records that are sent to it: writes, hints and repairs. Returns a function that ends it. */
export function refuseRecords(s: ScriptedCluster, id: string): () => void {
  return s.refuse(id, 'peer.store', 'peer.propose', 'peer.accept', 'peer.offer', 'peer.replay', 'peer.fill');
}

/** Stores a record with a chosen counter on some nodes, as a write at ONE or an import can. */
export async function plant(
  s: ScriptedCluster,
  ids: string,
  counter: number,
  partition = PARTITION,
): Promise<StoredRecord> {
  const version = { counter, origin: ORIGIN_LOWEST };
  const frame = encodeFrame({
    version,
    timeMs: Math.floor(s.world.trueMs),
    value: Buffer.from(`planted ${counter}`),
  });
  await Promise.all(
    [...ids].map((id) => s.node(id).storage.store.apply([packItems(partition, [frame])], [])),
  );
  return { partition, version };
}
