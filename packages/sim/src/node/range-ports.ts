/** What core's reads of ranges ask of the node around them, on virtual time. */
import {
  type ApplyResult,
  MendlogError,
  type RangeReadPorts,
  type RangeRequest,
  type RangeResponse,
  serveRangeRequest,
} from '@mendlog/core';
import type { Answer } from '../world/network.js';
import type { SimulatedNode } from './cluster-context.js';
import { callPeer, sendReadRepair } from './peer-call.js';
import { groupsText } from './write-ports.js';

/** How many reads compare all replicas behind the answer. */
const COMPARES_RATE = 0.03;

export function rangePorts(node: SimulatedNode): RangeReadPorts {
  const { scenario, scheduler, trace, random, kernel } = node.context;
  const timers = new Map<number, { cancel(): void }[]>();
  const reads = () => node.process.ranges;
  const answerOf = (
    replica: SimulatedNode,
    question: RangeRequest,
    counted: number,
  ): Answer<RangeResponse> => {
    const { ask, partition } = question;
    if (ask !== 'frames' && !replica.isInSyncHere(partition, counted))
      return { ok: false, error: new MendlogError('NO_VOTE', `it has no vote on ${partition}`) };
    return { ok: true, value: serveRangeRequest(replica.disk.ranges, kernel, question) };
  };
  return {
    self: node.id,
    replicaSet: (partition) => node.replicaSet(partition),
    isAlive: (nodeId) => node.isAlive(nodeId),
    isInSyncOn: (partition, nodeId) => node.isInSyncOn(partition, nodeId),
    startTimers(read, deadlineMs) {
      const leftUs = Math.max(0, deadlineMs * 1000 - scheduler.nowUs);
      const end = node.after(Math.min(scenario.readTimeoutUs, leftUs), () => reads().timeUp(read));
      const slow = () => {
        timers.set(read, [end, node.after(scenario.slowAfterUs, slow)]);
        reads().isSlow(read);
      };
      timers.set(read, [end, node.after(scenario.slowAfterUs, slow)]);
    },
    stopTimers(read) {
      for (const timer of timers.get(read) ?? []) timer.cancel();
      timers.delete(read);
    },
    ask(ask, to, { question, replicas, deadlineMs }) {
      const done = (answer: Answer<RangeResponse>) => {
        if (trace.isOn) trace.note(node.id, `range ask ${ask}: ${to} ${answerText(question, answer)}`);
        if (answer.ok) reads().answered(ask, answer.value);
        else reads().failed(ask, answer.error.code === 'NO_VOTE' ? 'no vote' : 'failed');
      };
      const counted = node.counted(replicas);
      if (to === node.id) node.soon(() => done(answerOf(node, question, counted)));
      else
        callPeer(node, {
          to,
          timeoutUs: Math.min(scenario.readTimeoutUs, deadlineMs * 1000 - scheduler.nowUs),
          serve: (peer, answer) => answer(answerOf(peer, question, counted)),
          done,
        });
    },
    give(ask, to, groups) {
      if (trace.isOn) trace.note(node.id, `range ask ${ask}: gives ${to} ${groupsText(groups)}`);
      const done = (answer: Answer<ApplyResult>) => {
        if (answer.ok) reads().given(ask);
        else reads().failed(ask);
      };
      sendReadRepair(node, { to, groups }, done);
    },
    // Its answer comes to nobody.
    drop() {},
    repairs() {},
    comparesAll: () => random.chance(COMPARES_RATE),
  };
}

function answerText({ partition, ask }: RangeRequest, answer: Answer<RangeResponse>): string {
  if (!answer.ok) return `does not tell ${ask} of ${partition}/: ${answer.error.code}`;
  const told = answer.value;
  switch (told.ask) {
    case 'pages':
      return `has pages of ${partition}/: ${told.pages.map(({ frames, truncated }) => `${frames.length}${truncated ? '+' : ''}`)}`;
    case 'digests':
      return `has digests of ${partition}/: ${told.digests.map(({ row }) => Buffer.from(row).toString('hex', 0, 4))}`;
    case 'listings':
      return `lists ${partition}/: ${told.listings.map(({ entries }) => entries.length / 32)}`;
    case 'frames':
      return `gives ${told.frames.length} records of ${partition}/`;
  }
}
