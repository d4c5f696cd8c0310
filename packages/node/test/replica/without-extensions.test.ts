// Quorums, read repair, hints and Merkle repair need no extension. This runs three replicas with real stores and
// sockets, which serve nothing but the replica's own peer calls.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { draftOf, putKey, decodeFrame } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { tasksOf } from '@mendlog/transport/tasks';
import { systemNetwork } from '@mendlog/transport/websocket';
import { expect, onTestFinished, test, vi } from 'vitest';
import { t } from '../../src/api/calls/call-pipeline.js';
import { declarationsOf } from '../../src/api/calls/handler-table.js';
import { RouteTable } from '../../src/api/http/find-route.js';
import { OriginGuard } from '../../src/api/http/origin-guard.js';
import { createHttpServer } from '../../src/api/http/server.js';
import { AdmissionControl } from '../../src/api/overload/admission-control.js';
import { parseListen } from '../../src/common/parse-listen.js';
import { openNodeStore } from '../../src/process/lifecycle/node-store.js';
import { openReplica } from '../../src/process/lifecycle/open-replica.js';
import { freePorts } from '../../src/process/startup/free-ports.js';
import { peer } from '../../src/protocol/peer-procedures.js';
import { LOCAL_CALLER } from '../../src/protocol/request-caller.js';
import { GroupWriter } from '../../src/quorum/group-writer.js';
import { peerHandlers } from '../../src/replica/peer-handlers/all-handlers.js';
import { drainWrites, joinCluster, stopReplica, syncMetadata } from '../../src/replica/replica-lifecycle.js';

const API = {
  declarations: declarationsOf({ peer }),
  procedures: new Map(),
  router: t.router({}),
  rest: new RouteTable([], []),
};
const WAIT = { timeout: 20_000, interval: 20 };

async function startBareReplica(options) {
  const openStorage = (context) => openNodeStore(options, context);
  const ports = { ...systemNetwork, isStrict: true, hostname: 'test', kernel: loadKernel(), openStorage };
  const { replica, storage, credentials, log } = await openReplica(options, ports, {});
  const server = createHttpServer(API, {
    runtime: replica.runtime,
    answers: { peer: peerHandlers(replica, { totals: () => replica.changedPartitions.totals() }, {}) },
    gate: new AdmissionControl({}),
    sites: new OriginGuard({}, []),
    log,
    nodeId: options.id,
    ...credentials.server,
  });
  await syncMetadata(replica);
  await server.listen(parseListen(options.listen));
  await joinCluster(replica);
  let closing: Promise<void> | undefined;
  const stop = async () => {
    await drainWrites(replica);
    await server.close();
    await stopReplica(replica);
    await storage.close();
    tasksOf(replica.runtime).close();
  };
  const close = () => (closing ??= stop());
  onTestFinished(close);
  return { ...replica, close };
}

/** Returns a function that starts or restarts the replica `a`, `b` or `c`. */
async function bareCluster(settings) {
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-bare-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const ports = await freePorts(3);
  const peers = Object.fromEntries(['a', 'b', 'c'].map((id, i) => [id, `http://127.0.0.1:${ports[i]}`]));
  return (id) =>
    startBareReplica({ id, peers, listen: new URL(peers[id]).host, dataDir: join(folder, id), ...settings });
}

const put = ({ runtime, records }, key, value, level) =>
  new GroupWriter(runtime, records).write([draftOf({ key, value: Buffer.from(value) })], {
    partition: 'p',
    level,
    caller: LOCAL_CALLER,
  });

async function get({ records }, key, level) {
  const [{ frame }] = await records.readKeys([{ partition: 'p', key: putKey(key) }], level);
  return frame && Buffer.from(decodeFrame(frame).value).toString();
}

const rootOf = ({ store }) => Buffer.from(store.summary('p')?.root ?? []).toString('hex');
const NO_ANTI_ENTROPY = { reconciliation: { intervalMs: 0 } };

/** Writes a key on all replicas, and then overwrites it while `c` is down. Resolves once `c` is back. */
async function withMissedWrite({ losesHints = false, ...settings }) {
  const start = await bareCluster(settings);
  const [a, b, c] = await Promise.all(['a', 'b', 'c'].map(start));
  await vi.waitFor(() => put(a, 'k', 'old', 'ALL'), WAIT);
  expect(await get(c, 'k', 'QUORUM')).toBe('old');
  await c.close();
  await vi.waitFor(() => expect([a, b].some(({ peers }) => peers.isAlive('c'))).toBe(false), WAIT);
  if (losesHints) for (const { hints } of [a, b]) vi.spyOn(hints, 'keep').mockResolvedValue();
  await put(a, 'k', 'new', 'QUORUM');
  expect(await get(b, 'k', 'QUORUM')).toBe('new');
  await vi.waitFor(() => expect([...a.hints.targets, ...b.hints.targets]).toEqual(losesHints ? [] : ['c']), WAIT);
  return { a, c: await start('c') };
}

test('a replica that missed a write receives its hint', async () => {
  const { a, c } = await withMissedWrite(NO_ANTI_ENTROPY);
  await vi.waitFor(() => expect(rootOf(c)).toBe(rootOf(a)), WAIT);
});

test('without hints, a read repairs the replica', async () => {
  const { a, c } = await withMissedWrite({ losesHints: true, ...NO_ANTI_ENTROPY });
  expect(rootOf(c)).not.toBe(rootOf(a));
  expect(await vi.waitFor(() => get(a, 'k', 'ALL'), WAIT)).toBe('new');
  expect(rootOf(c)).toBe(rootOf(a));
});

test('without hints or reads, anti-entropy repairs the replica', async () => {
  const { a, c } = await withMissedWrite({ losesHints: true });
  await vi.waitFor(() => expect(rootOf(c)).toBe(rootOf(a)), WAIT);
});

test('the calls of extensions are refused', async () => {
  const start = await bareCluster({});
  const [a] = await Promise.all(['a', 'b'].map(start));
  await expect(a.records.appendOnce({ partition: 'p', key: 'k', values: [] })).rejects.toThrow(
    'no idempotency keys',
  );
  await expect(a.peers.connectionTo('b').call.peer.names.query({ wildcards: [] })).rejects.toThrow(
    'unknown query',
  );
});
