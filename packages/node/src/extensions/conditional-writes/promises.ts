/** Finds the state that a takeover must adopt: the highest one in a majority of replicas that have its ballot. */
import { compareVersions, frameVersion, MendlogError, readFrame, type Version } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import { isUnknownCall } from '@mendlog/transport/previous-release';
import { endsWithin } from '@mendlog/transport/timed-waits';
import { isReplaced } from '../../quorum/compare-and-set-register.ts';
import { callHedged, METADATA_LATE_MS } from '../../quorum/hedged-calls.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { Acceptor, Promised } from './acceptor.ts';
import type { ConditionPeers } from './peer-calls.ts';

export interface PromiseParts extends Uses<'runtime' | 'placement' | 'writeTimeoutMs'> {
  readonly peers: ConditionPeers;
  readonly acceptor: Acceptor;
}

/**
 * The ballot must be on a majority. Resolves to undefined if a read at QUORUM must find the state instead. That is as
 * good while a replica runs the previous release, and if all have the ballot but too few can read their state.
 */
export function collectPromises(
  parts: PromiseParts,
  home: string,
  ballot: Version,
): Promise<Promised | undefined> {
  const { runtime, peers, placement, acceptor, writeTimeoutMs: timeoutMs } = parts;
  return peers.view.retried(async (epoch) => {
    const replicas = placement.replicaSet(home);
    const [needed, claim] = [majorityOf(replicas), { ballot, replicas: placement.replicasCounted(home) }];
    const ranked = peers.nearestFirst(replicas);
    let errors: MendlogError[] = [];
    const responses = await callHedged<Promised>(runtime, {
      lateMs: METADATA_LATE_MS,
      choose(failures) {
        peers.view.expect(epoch);
        errors = [...failures.values()];
        const refusal = errors.find(isReplaced);
        if (refusal !== undefined) throw refusal;
        return { nodes: ranked.filter((node) => peers.isAlive(node) && !failures.has(node)), needed };
      },
      async send(node) {
        if (node !== peers.self)
          return await peers.connectionTo(node).call.peer.promise.query({ home, ...claim }, { timeoutMs });
        const promised = acceptor.promise(home, claim);
        if (await endsWithin(runtime, timeoutMs, promised)) return await promised;
        throw new MendlogError('READ_TIMEOUT', `the disk of ${node} is slow`);
      },
    });
    if (responses.size >= needed) return [...responses.values()].reduce(higher);
    const corrupt = errors.filter(({ details }) => details.isCorrupt);
    if (errors.some(isUnknownCall) || responses.size + corrupt.length === replicas.length) return undefined;
    throw new MendlogError('UNAVAILABLE', `too few replicas of ${home} have responded: nothing was written`);
  });
}

function higher(a: Promised, b: Promised): Promised {
  const trimmedTo = Math.max(a.trimmedTo, b.trimmedTo);
  if (a.frame === undefined || b.frame === undefined) return { frame: a.frame ?? b.frame, trimmedTo };
  // Higher ballots sort first.
  const [keyA = '', keyB = ''] = [readFrame(a.frame).key, readFrame(b.frame).key];
  const isA = keyA === keyB ? compareVersions(frameVersion(a.frame), frameVersion(b.frame)) > 0 : keyA < keyB;
  return { frame: isA ? a.frame : b.frame, trimmedTo };
}
