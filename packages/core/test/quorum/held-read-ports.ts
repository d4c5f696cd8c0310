// Fake key read ports. Requests are held until a test responds, in any order.

import { TAG_BYTES } from '../../src/digest/kernel.ts';
import type { KeyState } from '../../src/protocol/key-claims.ts';
import type { PackedGroup } from '../../src/protocol/packed.ts';
import type {
  KeyReadPorts,
  KeyRequest,
  KeyResponses,
  RoundTimes,
} from '../../src/quorum/key-reads/key-read-ports.ts';
import type { KeyReadCoordinator } from '../../src/quorum/key-reads/read-and-repair-keys.ts';
import { encodeFrame } from '../../src/record/record.ts';
import { utf8, version } from '../support/bytes.ts';

export interface HeldAsk extends KeyRequest {
  readonly id: number;
  readonly node: string;
}

export interface HeldRepair {
  readonly id: number;
  readonly node: string;
  readonly groups: readonly PackedGroup[];
}

export class HeldReadPorts implements KeyReadPorts {
  readonly self = 'a';
  readonly down = new Set<string>();
  /** Nodes that are recovering. */
  readonly newStores = new Set<string>();
  readonly asks: HeldAsk[] = [];
  readonly repairs: HeldRepair[] = [];
  readonly timers = new Set<number>();
  readonly roundDeadlines: number[] = [];
  /** From the last round. */
  lateAfterMs = 0;
  isScheduled = false;
  /** The replica set of every partition. */
  replicas: readonly string[];

  constructor(primaries: readonly string[] = ['a', 'b', 'c']) {
    this.replicas = primaries;
  }

  replicaSet(): readonly string[] {
    return this.replicas;
  }

  isAlive(node: string): boolean {
    return !this.down.has(node);
  }

  isInSyncOn(_partition: string, node: string): boolean {
    return !this.newStores.has(node);
  }

  elapsed = 0;

  elapsedMs(): number {
    return this.elapsed;
  }

  schedule(): void {
    this.isScheduled = true;
  }

  startTimers(round: number, { lateAfterMs, deadlineMs }: RoundTimes): void {
    this.timers.add(round);
    this.roundDeadlines.push(deadlineMs);
    this.lateAfterMs = lateAfterMs;
  }

  stopTimers(round: number): void {
    this.timers.delete(round);
  }

  sendRead(id: number, node: string, what: KeyRequest): void {
    this.asks.push({ id, node, ...what });
  }

  sendRepair(id: number, node: string, groups: readonly PackedGroup[]): void {
    this.repairs.push({ id, node, groups });
  }
}

/** What a replica holds of one key: nothing, something that it cannot read, or a record. */
export type Held = 'absent' | 'unknown' | 'no vote' | { readonly counter: number; readonly value?: string };

/** The frame of a record that is put under `k`. */
export function putFrame({ counter, value = '' }: { counter: number; value?: string }): Uint8Array {
  return encodeFrame({ version: version(counter), timeMs: 1, key: 'k', value: utf8(value) });
}

export interface AnswerOptions {
  readonly trimmedTo?: number;
  readonly purgedTo?: number;
  /** Indexes of the queries whose records are omitted although requested. */
  readonly withoutFrames?: (place: number) => boolean;
}

/** Responds to held requests, once each. */
export class ReadEvents {
  readonly #ports: HeldReadPorts;
  readonly #reads: KeyReadCoordinator;

  constructor(ports: HeldReadPorts, reads: KeyReadCoordinator) {
    this.#ports = ports;
    this.#reads = reads;
  }

  /** Ends the event-loop iteration. */
  turn(): void {
    if (!this.#ports.isScheduled) return;
    this.#ports.isScheduled = false;
    this.#reads.pump();
  }

  /** Responds to this node's oldest request, with one state for all keys or one per key. */
  answer(node: string, held: Held | ((place: number) => Held), options: AnswerOptions = {}): HeldAsk {
    const ask = this.#takeAsk(node);
    const heldOf = typeof held === 'function' ? held : () => held;
    this.#reads.onResponse(ask.id, answersTo(ask, heldOf, options));
    return ask;
  }

  failAsk(node: string): void {
    this.#reads.onFailure(this.#takeAsk(node).id);
  }

  /** The oldest repair to this node is stored there. */
  accept(node: string): HeldRepair {
    const repair = this.#takeRepair(node);
    this.#reads.onRepairStored(repair.id);
    return repair;
  }

  failRepair(node: string): void {
    this.#reads.onFailure(this.#takeRepair(node).id);
  }

  /** The timers of the oldest round. */
  isSlow(): void {
    this.#reads.onSlow(this.#round());
  }

  timeUp(): void {
    this.#reads.onTimeout(this.#round());
  }

  #round(): number {
    const [round] = this.#ports.timers;
    if (round === undefined) throw new Error('no round is in flight');
    return round;
  }

  #takeAsk(node: string): HeldAsk {
    return taken(this.#ports.asks, node);
  }

  #takeRepair(node: string): HeldRepair {
    return taken(this.#ports.repairs, node);
  }
}

function answersTo(
  { questions, withRecords }: KeyRequest,
  heldOf: (place: number) => Held,
  { trimmedTo = 0, purgedTo = 0, withoutFrames = () => false }: AnswerOptions,
): KeyResponses {
  const held = questions.map((_, place) => heldOf(place));
  return {
    states: held.map((one): KeyState => {
      if (typeof one === 'string') return one;
      return { attempt: 0, version: version(one.counter), tag: new Uint8Array(TAG_BYTES) };
    }),
    trimmedTo: questions.map(() => trimmedTo),
    purgedTo: questions.map(() => purgedTo),
    frames: held.map((one, place) =>
      !withRecords || typeof one === 'string' || withoutFrames(place) ? undefined : putFrame(one),
    ),
  };
}

/** Takes the first of a node. */
function taken<Kept extends { readonly node: string }>(kept: Kept[], node: string): Kept {
  const place = kept.findIndex((one) => one.node === node);
  const [found] = place === -1 ? [] : kept.splice(place, 1);
  if (found === undefined) throw new Error(`nothing is asked of ${node}`);
  return found;
}
