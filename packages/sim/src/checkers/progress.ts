/**
 * Checks I24, progress during a lasting fault of one node, from the timings of client calls. From the start of the
 * fault until the node has recovered:
 *
 *   - every call succeeds, except that a put sent before the failover may have an unknown outcome, or be refused
 *     after it has waited for the faulty node
 *   - no call takes over a second longer than the slowest one before the fault, or two while a link collapses. Those
 *     puts may wait for their timeout instead, and later puts of their keys for as long as it takes to give them up
 *   - coordination does not flap
 *   - with one distant replica, each median latency stays within 1.5 times its value before the fault, plus 5 ms
 *
 * Also checks I32, that short pauses of a node fail no call.
 */
import type { Outcome } from '../history/history-line.ts';
import { namedGroupsOf } from './groups.ts';

export interface TimedCall {
  readonly client: string;
  readonly op: 'append' | 'put' | 'get' | 'scan';
  readonly partition: string;
  /** The key of a put. */
  readonly key?: string | undefined;
  /** A written value, which identifies the call in the trace. */
  readonly value?: string | undefined;
  readonly startMs: number;
  /** When the call ended, or Infinity while it is in flight. */
  endMs: number;
  outcome: Outcome;
  error?: string;
  /** The counter of an acknowledged write's version. */
  counter?: number | undefined;
  /** The node that gave an acknowledged write its version. */
  coordinator?: string | undefined;
}

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Timeline {
  readonly baseline: Period;
  readonly fault: Period;
  /** How long calls may take to leave the faulty node. Defaults to a second. */
  readonly failoverMs?: number | undefined;
}

export interface Finding {
  readonly atMs: number;
  readonly text: string;
  readonly partition?: string;
}

const FAILOVER_MS = 1000;
/** The client's timeout, for which a put in flight may wait. */
const TIMEOUT_MS = 5000;
/** How much longer a put may wait for an earlier one of its key, until that one's node counts as down. */
const HELD_MS = 1500;
/**
 * How often a partition's coordinator may change during the fault, and again after it. Nodes learn of a change at
 * different times, so a client may pass through a second coordinator.
 */
const MOVES_MAX = 2;
const MOVES_SHOWN = 8;
/**
 * Limits for the comparison of median latencies. The first `settlingMs` of the fault are skipped, because latency has
 * to be measured before calls can avoid a slow replica. The median of fewer than `callsMin` calls is noise.
 */
const MEDIAN = { factor: 1.5, extraMs: 5, settlingMs: 3000, callsMin: 12 };

/** Finds calls that failed or took too long. Like the other checks in this file, it expects `calls` in start order. */
export function checkCalls(calls: readonly TimedCall[], timeline: Timeline): Finding[] {
  const { baseline, fault, failoverMs = FAILOVER_MS } = timeline;
  const usual = within(calls, baseline);
  if (usual.length === 0) return [{ atMs: baseline.toMs, text: 'no call has ended before the fault' }];
  const limitMs = Math.max(...usual.map(durationOf)) + failoverMs;
  const judged = [...usual, ...calls.filter(({ endMs }) => endMs > fault.fromMs)];
  const mayBeUnknown = ({ op, startMs, endMs }: TimedCall): boolean =>
    op === 'put' && endMs > fault.fromMs && startMs <= fault.fromMs + failoverMs;
  const waiting = judged.filter(mayBeUnknown);
  const limitOf = (call: TimedCall): number => {
    if (mayBeUnknown(call)) return limitMs - failoverMs + TIMEOUT_MS;
    const isHeld = waiting.some((put) => isSameKey(put, call) && put.endMs > call.startMs);
    return isHeld ? limitMs + HELD_MS : limitMs;
  };
  const mayFail = (call: TimedCall): boolean =>
    mayBeUnknown(call) && (call.outcome === 'unknown' || durationOf(call) > FAILOVER_MS);
  const summarize = (what: string, isWrong: (call: TimedCall) => boolean): Finding[] =>
    namedGroupsOf(judged.filter(isWrong), ({ client }) => client).map(([client, wrong]) => {
      const [first] = wrong;
      const counts = namedGroupsOf(wrong, ({ op }) => op).map(([op, { length }]) => `${length} ${op}`);
      const last = wrong
        .slice(1)
        .slice(-1)
        .map((call) => `\n  last:  ${describe(call, fault)}`);
      return {
        atMs: Math.min(first.endMs, first.startMs + limitMs),
        partition: first.partition,
        text: `${client}: calls ${what} (${counts.join(', ')})\n  first: ${describe(first, fault)}${last}`,
      };
    });
  return [
    ...summarize('fail', (call) => call.outcome !== 'ok' && !mayFail(call)),
    ...summarize(`take over ${ms(limitMs)}`, (call) => durationOf(call) > limitOf(call)),
  ];
}

/** Finds calls that failed during short pauses, and puts that were ordered after a later one of their client and key. */
export function checkPauses(calls: readonly TimedCall[], { fault }: Timeline): Finding[] {
  const failed = calls.filter(({ outcome }) => outcome !== 'ok');
  const overtaken = calls.filter((call, i) =>
    calls
      .slice(i + 1)
      .some((later) => isSameKey(call, later) && Number(later.counter) < Number(call.counter)),
  );
  const summarize = (what: string, wrong: readonly TimedCall[]): Finding[] =>
    wrong.slice(0, 1).map((first) => ({
      atMs: first.endMs,
      partition: first.partition,
      text: `${wrong.length} ${what}\n  first: ${first.client}: ${describe(first, fault)}`,
    }));
  return [...summarize('calls fail', failed), ...summarize('puts replace a later one', overtaken)];
}

export function checkMedians(calls: readonly TimedCall[], { baseline, fault }: Timeline): Finding[] {
  const settled = { ...fault, fromMs: fault.fromMs + MEDIAN.settlingMs };
  const nameOf = ({ client, op, partition }: TimedCall): string =>
    `${client}: the median ${op} of ${partition}`;
  return namedGroupsOf(calls, nameOf).flatMap(([name, group]) => {
    const [before, during] = [within(group, baseline), within(group, settled)];
    if (Math.min(before.length, during.length) < MEDIAN.callsMin) return [];
    const [beforeMs, duringMs] = [medianOf(before), medianOf(during)];
    if (duringMs <= beforeMs * MEDIAN.factor + MEDIAN.extraMs) return [];
    const text = `${name} rises from ${ms(beforeMs)} (${before.length} calls) to ${ms(duringMs)} (${during.length} calls)`;
    return { atMs: fault.toMs, partition: group[0].partition, text };
  });
}

/**
 * Finds partitions whose coordinator changes back and forth. Only writes that do not overlap are compared, because
 * concurrent ones may be on either side of a single change.
 */
export function checkFlapping(calls: readonly TimedCall[], { fault }: Timeline): Finding[] {
  const writes = calls.filter(({ coordinator }) => coordinator !== undefined);
  const nameOf = ({ client, partition }: TimedCall): string => `${client}: the coordinator of ${partition}`;
  return namedGroupsOf(writes, nameOf).flatMap(([name, group]) => {
    const moves: TimedCall[] = [];
    let [previous] = group;
    for (const call of group) {
      if (call.startMs < previous.endMs) continue;
      if (call.coordinator !== previous.coordinator && call.endMs > fault.fromMs) moves.push(call);
      previous = call;
    }
    return namedGroupsOf(moves, ({ endMs }) => (endMs <= fault.toMs ? 'during' : 'after')).flatMap(
      ([when, some]) => {
        const excess = some[MOVES_MAX];
        if (excess === undefined) return [];
        const shown = some
          .slice(0, MOVES_SHOWN)
          .map(({ coordinator, endMs }) => `to ${coordinator} at ${ms(endMs)}`);
        const text = `${name} moves ${some.length} times ${when} the fault: ${shown.join(', ')}`;
        return { atMs: excess.endMs, partition: excess.partition, text };
      },
    );
  });
}

export function ms(timeMs: number): string {
  return `${Math.round(timeMs)} ms`;
}

function describe(call: TimedCall, fault: Period): string {
  const { op, value, partition, startMs, endMs, outcome, error, coordinator } = call;
  const start = `at ${ms(startMs)} (${ms(startMs - fault.fromMs)} into the fault)`;
  const end = Number.isFinite(endMs) ? `took ${ms(durationOf(call))}: ${outcome}` : 'has not ended';
  return [op, partition, value, start, end, coordinator && `by ${coordinator}`, error]
    .filter(Boolean)
    .join(' ');
}

function isSameKey(a: TimedCall, b: TimedCall): boolean {
  return a.key !== undefined && a.key === b.key && a.partition === b.partition && a.client === b.client;
}

function within(calls: readonly TimedCall[], { fromMs, toMs }: Period): TimedCall[] {
  return calls.filter(({ startMs, endMs }) => startMs >= fromMs && endMs <= toMs);
}

function durationOf({ startMs, endMs }: TimedCall): number {
  return endMs - startMs;
}

function medianOf(calls: readonly TimedCall[]): number {
  return calls.map(durationOf).sort((a, b) => a - b)[calls.length >> 1] ?? 0;
}
