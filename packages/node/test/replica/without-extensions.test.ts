// Quorums, read repair, hints and Merkle repair need no extension. This runs three replicas with real stores and
// sockets, which serve nothing but the replica's own peer calls.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeFrame, draftOf, putKey } from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import { loadKernel } from '@mendlog/merkle';
import { tasksOf } from '@mendlog/transport/tasks';
import { systemNetwork } from '@mendlog/transport/websocket';
import { assert, expect, onTestFinished, test, vi } from 'vitest';
import { t } from '../../src/api/calls/call-pipeline.ts';
import { declarationsOf } from '../../src/api/calls/handler-table.ts';
import { OriginGuard } from '../../src/api/http/block-cross-site-requests.ts';
import { RouteTable } from '../../src/api/http/find-route.ts';
import { createHttpServer } from '../../src/api/http/server.ts';
import { ViewerConnections } from '../../src/api/http/viewer-connections.ts';
import { AdmissionControl } from '../../src/api/overload/admission-control.ts';
import { parseListen } from '../../src/common/parse-addresses.ts';
import type { NodeOptions } from '../../src/process/config/node-options.ts';
import { openNodeStore } from '../../src/process/lifecycle/node-store.ts';
import { openReplica } from '../../src/process/lifecycle/open-replica.ts';
import { freePorts } from '../../src/process/startup/free-ports.ts';
import { peer } from '../../src/protocol/peer-procedures.ts';
import { LOCAL_CALLER } from '../../src/protocol/request-caller.ts';
import { GroupWriter } from '../../src/quorum/group-writer.ts';
import { peerHandlers } from '../../src/replica/peer-handlers/all-handlers.ts';
import {
  drainWrites,
  joinCluster,
  type Replica,
  stopReplica,
  syncMetadata,
} from '../../src/replica/replica-lifecycle.ts';

const API = {
  declarations: declarationsOf({ peer }),
  procedures: new Map(),
  router: t.router({}),
  rest: new RouteTable([], []),
};
const WAIT = { timeout: 20_000, interval: 20 };

async function startBareReplica(options: NodeOptions) {
  const { replica, storage, credentials, log } = await openReplica(
    options,
    {
      ...systemNetwork,
      isStrict: true,
      hostname: 'test',
      kernel: loadKernel(),
      openStorage: (context) => openNodeStore(options, context),
    },
    {},
  );
  const reports = {
    announcedAccess: () => ({}),
    totals: () => expect.unreachable(),
    activity: () => expect.unreachable(),
  };
  const server = createHttpServer(API, {
    runtime: replica.runtime,
    answers: { peer: peerHandlers(replica, reports, {}) } as never,
    readiness: () => expect.unreachable(),
    gate: new AdmissionControl({}),
    sites: new OriginGuard({}, []),
    viewers: new ViewerConnections({ log }),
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

function temporaryFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-bare-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Returns a function that starts or restarts the replica `a`, `b` or `c`. */
async function bareCluster(settings: Partial<NodeOptions>) {
  const folder = temporaryFolder();
  const [a, b, c] = await freePorts(3);
  const ports = { a, b, c };
  const peers = Object.fromEntries(
    Object.entries(ports).map(([id, port]) => [id, `http://127.0.0.1:${port}`]),
  );
  return (id: keyof typeof ports) =>
    startBareReplica({ ...settings, id, peers, listen: `127.0.0.1:${ports[id]}`, dataDir: join(folder, id) });
}

function put({ runtime, records }: Replica, value: string, level: Level) {
  const drafts = [draftOf({ key: 'k', value: Buffer.from(value) })];
  return new GroupWriter(runtime, records).write(drafts, { partition: 'p', level, caller: LOCAL_CALLER });
}

async function get({ records }: Replica, level: Level) {
  const [outcome] = await records.readKeys([{ partition: 'p', key: putKey('k') }], level);
  assert(outcome?.ok && outcome.frame);
  return Buffer.from(decodeFrame(outcome.frame).value).toString();
}

const rootOf = ({ store }: Replica) => Buffer.from(store.summary('p')?.root ?? []).toString('hex');

/** Writes a key on all replicas, and then overwrites it while `c` is down. Resolves once `c` is back. */
async function withMissedWrite({ hasHints, hasAntiEntropy }: Record<'hasHints' | 'hasAntiEntropy', boolean>) {
  const start = await bareCluster(hasAntiEntropy ? {} : { reconciliation: { intervalMs: 0 } });
  const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);
  await vi.waitFor(() => put(a, 'old', 'ALL'), WAIT);
  expect(await get(c, 'QUORUM')).toBe('old');
  await c.close();
  await vi.waitFor(() => expect([a, b].some(({ peers }) => peers.isAlive('c'))).toBe(false), WAIT);
  await put(a, 'new', 'QUORUM');
  expect(await get(b, 'QUORUM')).toBe('new');
  await vi.waitFor(() => expect([...a.hints.counts.targets, ...b.hints.counts.targets]).toEqual(['c']), WAIT);
  if (!hasHints) await Promise.all([a, b].map(({ hints }) => hints.drop('c', 1)));
  return { a, c: await start('c') };
}

test('a replica that missed a write receives its hint', async () => {
  const { a, c } = await withMissedWrite({ hasHints: true, hasAntiEntropy: false });
  await vi.waitFor(() => expect(rootOf(c)).toBe(rootOf(a)), WAIT);
});

test('without the hint, a read repairs the replica', async () => {
  const { a, c } = await withMissedWrite({ hasHints: false, hasAntiEntropy: false });
  expect(rootOf(c)).not.toBe(rootOf(a));
  expect(await vi.waitFor(() => get(a, 'ALL'), WAIT)).toBe('new');
  expect(rootOf(c)).toBe(rootOf(a));
});

test('without the hint or a read, anti-entropy repairs the replica', async () => {
  const { a, c } = await withMissedWrite({ hasHints: false, hasAntiEntropy: true });
  await vi.waitFor(() => expect(rootOf(c)).toBe(rootOf(a)), WAIT);
});

test('an append with an idempotency key is refused, since that is an extension', async () => {
  const { records } = await startBareReplica({ id: 'a', listen: '127.0.0.1:0', dataDir: temporaryFolder() });
  await expect(records.appendOnce({ partition: 'p', key: 'k', values: [] })).rejects.toThrow(
    'no idempotency keys',
  );
});
