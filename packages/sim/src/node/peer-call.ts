/** A call of one node to another: as in production it is not even sent to a peer that is not alive. */
import {
  type ApplyResult,
  type HintBatch,
  MendlogError,
  type PackedGroup,
  placedGroups,
  type RecordSource,
} from '@mendlog/core';
import type { Answer } from '../world/network.js';
import { nodeOf, type SimulatedNode } from './cluster-context.js';

export interface PeerCall<Value> {
  readonly to: string;
  readonly isIdempotent?: boolean;
  /** As long as the write time-out where nothing else is said. */
  readonly timeoutUs?: number;
  readonly serve: (peer: SimulatedNode, answer: (answer: Answer<Value>) => void) => void;
  readonly done: (answer: Answer<Value>) => void;
}

export function callPeer<Value>(from: SimulatedNode, call: PeerCall<Value>): void {
  const { context } = from;
  const { to, serve, done, isIdempotent = false, timeoutUs = context.scenario.writeTimeoutUs } = call;
  if (!from.isAlive(to)) {
    const error = new MendlogError('UNREACHABLE', `node ${to} is not alive`);
    from.soon(() => done({ ok: false, error }));
    return;
  }
  context.network.call({ from, to: nodeOf(context, to), timeoutUs, isIdempotent, serve, done });
}

/** Serves what is known at once. */
export function answerWith<Value>(told: (peer: SimulatedNode) => Value): PeerCall<Value>['serve'] {
  return (peer, answer) => answer({ ok: true, value: told(peer) });
}

/** Asks those nodes that are alive, perhaps this one too: what those said that answered, when no answer is to come any more. */
export function askLive<Value>(
  from: SimulatedNode,
  nodeIds: readonly string[],
  serve: PeerCall<Value>['serve'],
  done: (answers: Map<string, Value>) => void,
): void {
  const live = nodeIds.filter((nodeId) => from.isAlive(nodeId));
  const answers = new Map<string, Value>();
  let open = live.length;
  if (open === 0) from.soon(() => done(answers));
  for (const to of live) {
    const take = (answer: Answer<Value>) => {
      if (answer.ok) answers.set(to, answer.value);
      if (--open === 0) done(answers);
    };
    if (to === from.id) from.soon(() => serve(from, take));
    else callPeer<Value>(from, { to, serve, isIdempotent: true, done: take });
  }
}

export interface PlacedWrite {
  readonly groups: readonly PackedGroup[];
  readonly hints?: readonly HintBatch[];
  /** Of each group, how many its coordinator counts on. */
  readonly replicas?: readonly number[];
}

/** Stores here; the answer comes in this process, if it still runs. */
export function storeOn(
  node: SimulatedNode,
  [groups, hints]: [
    Parameters<SimulatedNode['disk']['apply']>[0],
    Parameters<SimulatedNode['disk']['apply']>[1],
  ],
  done: Parameters<SimulatedNode['disk']['apply']>[2],
  source?: RecordSource,
): void {
  const { epoch } = node;
  node.disk.apply(groups, hints, (answer) => node.run(epoch, () => done(answer)), source);
}

/** What coordinators write is stored where the partition is placed as they think, and refused elsewhere. */
export function storePlaced(
  node: SimulatedNode,
  { groups, hints = [], replicas }: PlacedWrite,
  done: Parameters<typeof storeOn>[2],
): void {
  const { taken, fenced } = placedGroups(groups, node.process.catalog.state, replicas);
  storeOn(node, [taken, hints], (answer) => {
    if (!answer.ok || fenced.length === 0) return done(answer);
    return done({ ok: true, value: { ...answer.value, fenced: [...answer.value.fenced, ...fenced] } });
  });
}

/** Has a replica, perhaps this node, store records that it was found to lack. */
export function sendReadRepair(
  from: SimulatedNode,
  { to, groups }: { readonly to: string; readonly groups: readonly PackedGroup[] },
  done: (answer: Answer<ApplyResult>) => void,
): void {
  if (to === from.id) {
    storeOn(from, [groups, []], done, 'repair');
    return;
  }
  callPeer<ApplyResult>(from, {
    to,
    isIdempotent: true,
    timeoutUs: from.context.scenario.readTimeoutUs,
    serve: (peer, answer) => storeOn(peer, [groups, []], answer, 'repair'),
    done,
  });
}
