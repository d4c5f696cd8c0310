/** Steps that the scripts of serial partitions share. */
import { serialize } from 'node:v8';
import { MendlogError } from '@mendlog/core';
import { BALLOTS_PARTITION, ballotsOf } from '@mendlog/core/extensions';
import type { SerialCall, SerialRequest } from '../invariants/serial-call.ts';
import { SerialClient } from '../workloads/serial-client.ts';
import type { World } from '../world/world.ts';
import { HEALING_CALLS } from './replica-steps.ts';
import {
  type CallName,
  type HeldCalls,
  NO_HEALING,
  required,
  ScriptedCluster,
  type Settings,
} from './scripted-cluster.ts';

/** The preference list of both is a, b, c. */
export const SERIAL = 'strict-3@serial';
export const TRIMMED_SERIAL = 'trimmed-2@serial';
export const STORES: readonly CallName[] = ['peer.store', 'peer.propose', 'peer.accept'];
export const TIMEOUT_MS = 2000;
/** Longer than an owner is idle before it cleans up its register. */
export const IDLE_MS = 1300;

export function put(key: string, value: string | null): SerialRequest {
  return { writes: [{ key, value }] };
}

export function append(value: string): SerialRequest {
  return { writes: [{ key: null, value }] };
}

export async function expectOk(call: Promise<SerialCall>): Promise<void> {
  const { outcome, writes } = await call;
  required(outcome === 'ok', `the outcome of ${JSON.stringify(writes)} is ${outcome}`);
}

export function clientOf(s: ScriptedCluster, number: number, ids?: string): SerialClient {
  const [name = ''] = s.cluster.scenario.partitions;
  return new SerialClient(number, { client: s.connect(`client${number}`, ids), name }, s);
}

export async function startSerial(
  world: World,
  settings: Settings = {},
): Promise<{ s: ScriptedCluster; client: SerialClient }> {
  const s = await ScriptedCluster.start(world, 'abc', {
    partitions: [SERIAL],
    clientTimeoutMs: TIMEOUT_MS,
    ...settings,
  });
  const client = clientOf(s, 1);
  await expectOk(client.write(append('first')));
  return { s, client };
}

interface Rivals {
  readonly s: ScriptedCluster;
  readonly atA: SerialClient;
  readonly atB: SerialClient;
  /** Lets b connect to a, and the replicas heal. */
  endFaults(): void;
  /** Has a take the partition over, heals the replicas, and checks everything. */
  end(): Promise<void>;
}

/** Starts three nodes of which b cannot connect to a, so that each owns the partition for its clients. a has just written. */
export async function startRivals(world: World, settings: Settings = {}): Promise<Rivals> {
  const s = await ScriptedCluster.start(world, 'abc', {
    partitions: [SERIAL],
    node: NO_HEALING,
    blocked: [['b', 'a']],
    ...settings,
  });
  const endSplit = s.cluster.network.refuse(['b=>a']);
  const endRefusal = s.refuse('abc', ...HEALING_CALLS);
  const [atA, atB] = [clientOf(s, 1, 'a'), clientOf(s, 2, 'b')];
  await s.sleep(4000);
  required(await atB.get('key'), 'b does not answer');
  await expectOk(atA.write(append('at a')));
  const endFaults = (): void => {
    endSplit();
    endRefusal();
  };
  const end = async (): Promise<void> => {
    required(await atA.head(), 'a has not taken over');
    endFaults();
    await s.sleep(3000);
    await s.repair('a', atA.partition.name);
    await s.checkAll();
  };
  return { s, atA, atB, endFaults, end };
}

export function mentions(input: unknown, text: string): boolean {
  return serialize(input).includes(text);
}

/** Makes the nodes refuse the records that contain a text, except in a register. Returns a function that ends it. */
export function refusePublishing(s: ScriptedCluster, ids: string, text: string): () => void {
  return s.intercept(ids, STORES, async (serve, input: { first?: unknown }) => {
    if (!mentions(input, text)) return await serve();
    if (!mentions(input, BALLOTS_PARTITION)) throw new MendlogError('OVERLOADED', 'refused by a script');
    input.first = undefined;
    return await serve();
  });
}

/** Makes the nodes take each other for the previous release, whose replicas store the proposals of any ballot. */
export async function pretendPreviousRelease(s: ScriptedCluster): Promise<void> {
  s.intercept('abc', ['peer.heartbeat'], async (serve) => Object.assign({}, await serve(), { release: 8 }));
  s.intercept('abc', ['peer.accept', 'peer.promise'], () =>
    Promise.reject(new MendlogError('NOT_FOUND', 'no such call')),
  );
  await s.until('the nodes have noticed', () =>
    [...'abc'].every((id) => !s.node(id).replica.peers.areAllUpgraded),
  );
}

/** Has a propose a put that only c accepts. Once b has taken over, `release` tells a that it was replaced. */
export async function proposeToC({
  s,
  atA,
}: Rivals): Promise<{ proposed: Promise<SerialCall>; release(): void }> {
  const isProposal = (input: unknown) => mentions(input, 'proposed');
  const held = [
    s.holdIf('b', 'requests', STORES, isProposal),
    s.holdIf('c', 'responses', STORES, isProposal),
  ] as const;
  const proposed = atA.write(put('key', 'proposed')).finally(held[1].release);
  await s.until('c has the proposal', () => held.every(({ count }) => count > 0));
  s.intercept('bc', STORES, (serve) => serve());
  return { proposed, release: held[0].release };
}

/** Lets a held evaluation go on, and waits until a register has its proposal, which contains a text. */
export async function releaseToPropose(s: ScriptedCluster, held: HeldCalls, text: string): Promise<void> {
  const register = ballotsOf(s.cluster.scenario.partitions[0] ?? '');
  held.release();
  await s.until('the write is proposed', () =>
    s.monitors.ledger.all(register).some(({ frame }) => Buffer.from(frame).includes(text)),
  );
}

/** Holds the calls to b and c that contain a text, until they are released. */
export function holdMentions(
  s: ScriptedCluster,
  what: 'requests' | 'responses',
  calls: readonly CallName[],
  text: string,
): HeldCalls {
  return s.holdIf('bc', what, calls, (input) => mentions(input, text));
}
