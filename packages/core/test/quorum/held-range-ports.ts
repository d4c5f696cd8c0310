// Fake range read ports over three stores. Requests are held until a test releases them.

import { MemoryStore } from '@mendlog/engine/memory-store';
import { compareHoldings, type KeyHolding } from '../../src/protocol/key-claims.ts';
import { type PackedGroup, packItems } from '../../src/protocol/packed.ts';
import type { Level } from '../../src/quorum/consistency-levels.ts';
import type { KeyOutcome, KeyReadRequest } from '../../src/quorum/key-reads/key-read-request.ts';
import type { RangeRequest, RangeResponse } from '../../src/quorum/range-reads/range-messages.ts';
import type { RangeQuery, RangeReadPorts } from '../../src/quorum/range-reads/range-read-ports.ts';
import type { RangeReadResult } from '../../src/quorum/range-reads/range-read-state.ts';
import {
  RangeReadCoordinator,
  type RangeReadRequest,
} from '../../src/quorum/range-reads/read-and-repair-ranges.ts';
import { type RangeStore, serveRangeRequest } from '../../src/quorum/range-reads/serve-range-request.ts';
import { frameVersion } from '../../src/record/record.ts';
import { formatVersion, VERSION_HIGHEST, VERSION_LOWEST } from '../../src/record/versions-and-ids.ts';
import { oracleKernel } from '../support/oracle-kernel.ts';

export const NODES = ['a', 'b', 'c'] as const;
export const EVERYTHING = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 100 };

type Held = { readonly id: number; readonly node: string } & (
  | { readonly question: RangeRequest }
  | { readonly groups: readonly PackedGroup[] }
);

const tagKey = new Uint8Array(32).fill(3);

class HeldRangePorts implements RangeReadPorts {
  self = 'a';
  readonly down = new Set<string>();
  readonly voteless = new Set<string>();
  readonly held: Held[] = [];
  readonly timers = new Set<number>();
  readonly dropped: number[] = [];
  repairsCounted = 0;
  isDrawn = false;

  replicaSet(): readonly string[] {
    return NODES;
  }

  isAlive(node: string): boolean {
    return !this.down.has(node);
  }

  isInSyncOn(_partition: string, node: string): boolean {
    return !this.voteless.has(node);
  }

  startTimers(read: number): void {
    this.timers.add(read);
  }

  stopTimers(read: number): void {
    this.timers.delete(read);
  }

  sendRead(id: number, node: string, { question }: RangeQuery): void {
    this.held.push({ id, node, question });
  }

  sendRepair(id: number, node: string, groups: readonly PackedGroup[]): void {
    this.held.push({ id, node, groups });
  }

  drop(id: number): void {
    this.dropped.push(id);
    const place = this.held.findIndex((one) => one.id === id);
    if (place !== -1) this.held.splice(place, 1);
  }

  repairs(): void {
    this.repairsCounted++;
  }

  comparesAll(): boolean {
    return this.isDrawn;
  }
}

/** Three replicas, and the machine on one of them. */
export class RangeCluster {
  readonly ports = new HeldRangePorts();
  readonly reads: RangeReadCoordinator;
  readonly stores = new Map(
    NODES.map((node) => [
      node as string,
      new MemoryStore({ storeId: node, kernel: oracleKernel, tagKeyOf: () => tagKey }),
    ]),
  );
  /** Corrupt records, by node and version. */
  readonly damaged = new Set<string>();
  /** What was asked, in order: `a pages`, `b repair`. */
  readonly log: string[] = [];
  readonly keysAsked: Uint8Array[] = [];
  readonly keyLevels: Level[] = [];
  keyFailure: KeyOutcome | undefined;

  constructor() {
    this.reads = new RangeReadCoordinator(this.ports, {
      submit: (request, answer) => this.#lookUp(request, answer),
    });
  }

  store(node: string): MemoryStore {
    return this.stores.get(node) as MemoryStore;
  }

  put(nodes: Iterable<string>, ...frames: readonly Uint8Array[]): void {
    for (const node of nodes) this.store(node).applyNow([packItems('p', frames)], []);
  }

  damage(node: string, frame: Uint8Array): void {
    this.damaged.add(`${node} ${formatVersion(frameVersion(frame))}`);
  }

  submit(request: Partial<RangeReadRequest> = {}): { result?: RangeReadResult; id: number } {
    const read: { result?: RangeReadResult; id: number } = { id: 0 };
    read.id = this.reads.submit(
      { partition: 'p', ranges: [EVERYTHING], level: 'QUORUM', repair: 'blocking', ...request },
      (result) => {
        if (read.result !== undefined) throw new Error('it was answered twice');
        read.result = result;
      },
    );
    return read;
  }

  /** Completes or fails a node's oldest request, or the oldest overall. */
  next(node?: string, what: 'answer' | 'fail' = 'answer'): void {
    const place = this.ports.held.findIndex((one) => node === undefined || one.node === node);
    const [one] = place === -1 ? [] : this.ports.held.splice(place, 1);
    if (one === undefined) throw new Error(`nothing is asked of ${node ?? 'anybody'}`);
    this.log.push(
      `${one.node} ${'question' in one ? one.question.ask : 'repair'}${what === 'fail' ? ' fails' : ''}`,
    );
    if (what === 'fail') this.reads.onFailure(one.id);
    else if ('question' in one && one.question.ask !== 'frames' && this.ports.voteless.has(one.node))
      this.reads.onFailure(one.id, 'no vote');
    else if ('question' in one) this.reads.onResponse(one.id, this.answerOf(one.node, one.question));
    else {
      this.store(one.node).applyNow(one.groups, []);
      this.reads.onRepairStored(one.id);
    }
  }

  answerOf(node: string, question: RangeRequest): RangeResponse {
    return serveRangeRequest(this.#readable(node), oracleKernel, question);
  }

  /** Completes all pending requests. */
  settle(): void {
    while (this.ports.held.length > 0) this.next();
  }

  read(request: Partial<RangeReadRequest> = {}): RangeReadResult {
    const read = this.submit(request);
    this.settle();
    if (read.result === undefined) throw new Error('nothing is asked, and nothing answered');
    return read.result;
  }

  /** Like a disk store, it lists corrupt records but does not return them. */
  #readable(node: string): RangeStore {
    const store = this.store(node);
    const isSound = (frame: Uint8Array) => !this.damaged.has(`${node} ${formatVersion(frameVersion(frame))}`);
    return {
      list: (partition, range) => store.list(partition, range),
      readVersions: (partition, versions, bytesMax) =>
        store.readVersions(partition, versions, bytesMax).filter(isSound),
      readRange(partition, range, bytesMax) {
        const { frames, truncated } = store.readRange(partition, range, bytesMax);
        return { frames: frames.filter(isSound), truncated: truncated && frames.some(isSound) };
      },
    };
  }

  /** The winner of all replicas. */
  #lookUp({ questions, levelOf }: KeyReadRequest, answer: (outcomes: KeyOutcome[]) => void): void {
    const outcomes = questions.map(({ partition, key }): KeyOutcome => {
      this.keysAsked.push(key);
      this.keyLevels.push(levelOf(partition));
      if (this.keyFailure !== undefined) return this.keyFailure;
      let best: { readonly holding: KeyHolding; readonly store: MemoryStore } | undefined;
      for (const store of this.stores.values()) {
        const [state] = store.keyStates(partition, [key]);
        if (state === undefined || typeof state === 'string') continue;
        if (best === undefined || compareHoldings(state, best.holding) > 0) best = { holding: state, store };
      }
      const frame = best?.store.readVersions(partition, [best.holding.version], 1)[0];
      return { ok: true, frame, repaired: false };
    });
    answer(outcomes);
  }
}
