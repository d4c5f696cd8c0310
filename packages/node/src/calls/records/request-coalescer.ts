/**
 * What callers ask one by one within a turn of the event loop, of one partition and at one level, is asked together: one
 * message to its coordinator, one commit, one count. Other partitions keep nobody waiting.
 */

import { callerGone, LIMITS, MendlogError, toMendlogError, type WriteLevel } from '@mendlog/core';
import type { Clock, Runtime } from '@mendlog/transport/runtime';
import { RequestCaller } from '../../replication/protocol/request-caller.js';

export interface CoalescingKey<Level extends WriteLevel> {
  readonly partition: string;
  readonly level: Level | undefined;
}

interface Asked<Item, Answer> {
  readonly item: Item;
  readonly caller: RequestCaller;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: MendlogError) => void;
}

interface Lane<Level extends WriteLevel, Item, Answer> {
  readonly of: CoalescingKey<Level>;
  readonly asked: Asked<Item, Answer>[];
}

export interface CoalescerOptions<Level extends WriteLevel, Item, Answer> {
  readonly runtime: Runtime;
  /** One answer for each item, in order. */
  readonly ask: (
    of: CoalescingKey<Level>,
    items: Item[],
    caller: RequestCaller,
  ) => Promise<readonly Answer[]>;
  readonly bytesOf: (item: Item) => number;
}

export class RequestCoalescer<Level extends WriteLevel, Item, Answer> {
  readonly #options: CoalescerOptions<Level, Item, Answer>;
  readonly #lanes = new Map<string, Lane<Level, Item, Answer>>();

  constructor(options: CoalescerOptions<Level, Item, Answer>) {
    this.#options = options;
  }

  ask(of: CoalescingKey<Level>, item: Item, caller: RequestCaller): Promise<Answer> {
    return new Promise((resolve, reject) => {
      if (this.#lanes.size === 0) this.#options.runtime.setImmediate(() => this.#proceed());
      const name = `${String(of.level)} ${of.partition}`;
      let lane = this.#lanes.get(name);
      if (lane === undefined) {
        lane = { of, asked: [] };
        this.#lanes.set(name, lane);
      }
      lane.asked.push({ item, caller, resolve, reject });
    });
  }

  #proceed(): void {
    const lanes = [...this.#lanes.values()];
    this.#lanes.clear();
    for (const { of, asked } of lanes) {
      const waited = asked.filter(isWaitedFor);
      for (const part of this.#parts(waited)) void this.#send(of, part);
    }
  }

  /** As many as one message has room for. */
  *#parts(asked: readonly Asked<Item, Answer>[]): Generator<Asked<Item, Answer>[]> {
    let part: Asked<Item, Answer>[] = [];
    let bytes = 0;
    for (const one of asked) {
      const more = this.#options.bytesOf(one.item);
      if (part.length > 0 && (bytes + more > LIMITS.batchBytesTarget || part.length === LIMITS.rangesMax)) {
        yield part;
        part = [];
        bytes = 0;
      }
      part.push(one);
      bytes += more;
    }
    if (part.length > 0) yield part;
  }

  async #send(of: CoalescingKey<Level>, part: readonly Asked<Item, Answer>[]): Promise<void> {
    try {
      const items = part.map(({ item }) => item);
      const answers = await this.#options.ask(of, items, callerOf(this.#options.runtime, part));
      for (const [i, { resolve, reject }] of part.entries()) {
        const answer = answers[i];
        if (answer === undefined) reject(new MendlogError('INTERNAL', 'a call was left without an answer'));
        else resolve(answer);
      }
    } catch (thrown) {
      const error = toMendlogError(thrown);
      // One by one they may fit, and those can be had that do not lie beside one that no replica can read.
      const isShared = error.code === 'TOO_LARGE' || error.code === 'READ_TIMEOUT';
      if (isShared && part.length > 1) for (const one of part) void this.#send(of, [one]);
      else for (const { reject } of part) reject(error);
    }
  }
}

/** Nothing is asked for callers that have gone. */
function isWaitedFor({ caller, reject }: Asked<unknown, never>): boolean {
  if (caller.isCancelled) reject(callerGone());
  return !caller.isCancelled;
}

/** One that leaves takes nothing away from the others. */
function callerOf(clock: Clock, part: readonly { readonly caller: RequestCaller }[]): RequestCaller {
  const [first, second] = part;
  if (first !== undefined && second === undefined) return first.caller;
  const all = {
    get isAbandoned() {
      return part.every(({ caller }) => caller.isCancelled);
    },
    signal: undefined,
  };
  return new RequestCaller(all, Math.max(...part.map(({ caller }) => caller.deadlineMs)), { clock });
}
