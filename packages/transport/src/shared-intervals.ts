/**
 * Runs lasting intervals of the same length on one timer. An idle node has some thirty, and waking the process costs more
 * than most of them do. An interval begins on a timer of its own, so that a short-lived one keeps its exact times.
 */
import type { Clock, Timer } from './runtime.js';

interface SystemTimers extends Clock {
  setInterval(callback: () => void, delayMs: number): NodeJS.Timeout;
  clearInterval(timer: NodeJS.Timeout): void;
}

export interface Interval extends Timer {
  clear(): void;
}

interface Member {
  readonly tick: () => void;
  keepsAlive: boolean;
  /** The time before which the shared timer skips this interval, because its own timer has only just run it. */
  notBeforeMs: number;
}

interface Group {
  readonly members: Set<Member>;
  readonly timer: NodeJS.Timeout;
}

const OWN_TICKS = 8;

export function sharedIntervals(system: SystemTimers): (callback: () => void, delayMs: number) => Interval {
  const shared = new Map<number, Group>();

  const runAll = (members: Iterator<Member>): void => {
    for (let next = members.next(); next.done !== true; next = members.next())
      try {
        if (system.now() >= next.value.notBeforeMs) next.value.tick();
      } catch (thrown) {
        runAll(members);
        throw thrown;
      }
  };

  const newGroup = (delayMs: number): Group => {
    const members = new Set<Member>();
    return { members, timer: system.setInterval(() => runAll(members.values()), delayMs) };
  };

  return (callback, delayMs) => {
    let [group, ticks] = [newGroup(delayMs), 0];
    const member: Member = {
      keepsAlive: true,
      notBeforeMs: Number.NEGATIVE_INFINITY,
      tick() {
        if (++ticks === OWN_TICKS) share();
        callback();
      },
    };
    const clear = (): void => {
      group.members.delete(member);
      updateRef(group);
      if (group.members.size > 0) return;
      system.clearInterval(group.timer);
      if (shared.get(delayMs) === group) shared.delete(delayMs);
    };
    const share = (): void => {
      clear();
      group = shared.get(delayMs) ?? newGroup(delayMs);
      shared.set(delayMs, group);
      member.notBeforeMs = system.now() + delayMs / 2;
      group.members.add(member);
      updateRef(group);
    };
    group.members.add(member);
    return {
      clear,
      unref() {
        member.keepsAlive = false;
        updateRef(group);
        return this;
      },
    };
  };
}

function updateRef({ members, timer }: Group): void {
  if ([...members].some(({ keepsAlive }) => keepsAlive)) timer.ref();
  else timer.unref();
}
