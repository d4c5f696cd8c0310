// Fake write ports. Requests are held until a test responds, in any order.

import type { ErrorCode } from '../../src/errors/codes-statuses-and-retryability.ts';
import { MendlogError } from '../../src/errors/mendlog-error.ts';
import type { ApplyResult, HintBatch } from '../../src/ports/store.ts';
import { itemsOf, type PackedGroup } from '../../src/protocol/packed.ts';
import type { HeadsRequest } from '../../src/quorum/writes/counter-round.ts';
import type { WriteCoordinator } from '../../src/quorum/writes/write-coordinator.ts';
import type { WritePorts } from '../../src/quorum/writes/write-ports.ts';
import { decodeFrame } from '../../src/record/record.ts';
import { readVersion, VERSION_BYTES, type Version } from '../../src/record/versions-and-ids.ts';
import { version } from '../support/bytes.ts';

export const INCARNATION = version(1, 7).origin;

export interface HeldRequest {
  readonly commit: number;
  readonly question: HeadsRequest;
  readonly deadlineMs: number;
}

export interface HeldStore {
  readonly commit: number;
  readonly node: string;
  readonly groups: readonly PackedGroup[];
  readonly hints: readonly HintBatch[];
  readonly isProposal: boolean;
}

export class HeldWritePorts implements WritePorts {
  readonly self = 'a';
  readonly incarnation = INCARNATION;
  readonly down = new Set<string>();
  /** Nodes that are recovering. */
  readonly newStores = new Set<string>();
  readonly storedHeads = new Map<string, number>();
  readonly questions: HeldRequest[] = [];
  readonly stores: HeldStore[] = [];
  readonly keptHints: HintBatch[] = [];
  /** Partitions whose replicas may differ. */
  readonly inDoubt: string[] = [];
  readonly trims: ApplyResult['trimmed'][number][] = [];
  readonly timers = new Map<number, Set<'slow' | 'time-up'>>();
  isScheduled = false;
  readonly #primaries: ReadonlyMap<string, readonly string[]>;

  /** Partitions whose replicas are not a, b and c. */
  constructor(primaries: Readonly<Record<string, readonly string[]>> = {}) {
    this.#primaries = new Map(Object.entries(primaries));
  }

  replicaSet(partition: string): readonly string[] {
    return this.#primaries.get(partition) ?? ABC;
  }

  isAlive(node: string): boolean {
    return !this.down.has(node);
  }

  isInSyncOn(_partition: string, node: string): boolean {
    return !this.newStores.has(node);
  }

  storedHead(partition: string): number {
    return this.storedHeads.get(partition) ?? 0;
  }

  nowMs(): number {
    return 1000;
  }

  elapsed = 0;

  elapsedMs(): number {
    return this.elapsed;
  }

  schedule(): void {
    this.isScheduled = true;
  }

  startTimer(commit: number, what: 'slow' | 'time-up'): void {
    this.timers.set(commit, (this.timers.get(commit) ?? new Set()).add(what));
  }

  stopTimers(commit: number): void {
    this.timers.delete(commit);
  }

  askHeads(commit: number, question: HeadsRequest, deadlineMs: number): void {
    this.questions.push({ commit, question, deadlineMs });
  }

  storeHere(commit: number, groups: readonly PackedGroup[], hints: readonly HintBatch[]): void {
    this.stores.push({ commit, node: this.self, groups, hints, isProposal: false });
  }

  storeAt(commit: number, node: string, groups: readonly PackedGroup[]): void {
    this.stores.push({ commit, node, groups, hints: [], isProposal: false });
  }

  sendFastPath(commit: number, node: string, groups: readonly PackedGroup[]): void {
    this.stores.push({ commit, node, groups, hints: [], isProposal: true });
  }

  mayDiffer(partitions: readonly string[]): void {
    this.inDoubt.push(...partitions);
  }

  keepHint(hint: HintBatch): void {
    this.keptHints.push(hint);
  }

  takeOverTrim(trimmed: ApplyResult['trimmed'][number]): void {
    this.trims.push(trimmed);
  }
}

const ABC = ['a', 'b', 'c'];

/** Responds to held requests, once each. */
export class WriteEvents {
  readonly #ports: HeldWritePorts;
  readonly #writes: WriteCoordinator;

  constructor(ports: HeldWritePorts, writes: WriteCoordinator) {
    this.#ports = ports;
    this.#writes = writes;
  }

  /** Ends the event-loop iteration. */
  turn(): void {
    if (!this.#ports.isScheduled) return;
    this.#ports.isScheduled = false;
    this.#writes.pump();
  }

  /** Responds to this peer's oldest heads request with the same head for every partition. */
  tell(node: string, head = 0): void {
    const { commit, question } = this.#takeQuestion(node);
    this.#writes.onHeads(
      commit,
      question,
      question.partitions.map(() => head),
    );
  }

  failHeads(node: string): void {
    const { commit, question } = this.#takeQuestion(node);
    this.#writes.onHeadsFailure(commit, question);
  }

  store(
    node: string,
    { trimmed = [], fenced = [] }: Partial<Pick<ApplyResult, 'trimmed' | 'fenced'>> = {},
  ): HeldStore {
    const held = this.#takeStore(node);
    this.#writes.onStored(held.commit, node, { trimmed, fenced });
    return held;
  }

  failStore(node: string, code: ErrorCode = 'CONNECTION_LOST'): HeldStore {
    const held = this.#takeStore(node);
    this.#writes.onNotStored(held.commit, node, new MendlogError(code, `${node} says ${code}`));
    return held;
  }

  refuseProposal(node: string): HeldStore {
    const held = this.#takeStore(node);
    this.#writes.onFastPathRefused(held.commit, node);
    return held;
  }

  /** The timer of the oldest commit that has one fires. */
  fire(what: 'slow' | 'time-up'): void {
    const [commit] = [...this.#ports.timers].find(([, set]) => set.has(what)) ?? [];
    if (commit === undefined) throw new Error(`no timer is set for ${what}`);
    this.#ports.timers.get(commit)?.delete(what);
    if (what === 'slow') this.#writes.onSlow(commit);
    else this.#writes.onTimeout(commit);
  }

  #takeQuestion(node: string): HeldRequest {
    return taken(this.#ports.questions, (held) => held.question.node === node);
  }

  #takeStore(node: string): HeldStore {
    return taken(this.#ports.stores, (held) => held.node === node);
  }
}

/** Removes and returns the first match. */
function taken<Held>(held: Held[], isWanted: (one: Held) => boolean): Held {
  const place = held.findIndex(isWanted);
  const [found] = place === -1 ? [] : held.splice(place, 1);
  if (found === undefined) throw new Error('nothing of the kind is held');
  return found;
}

/** Versions and values of groups, by partition. */
export function recordsOf(groups: readonly PackedGroup[]): [string, number, string][] {
  return groups.flatMap((group) =>
    [...itemsOf(group)].map((frame): [string, number, string] => {
      const record = decodeFrame(frame);
      return [group.partition, record.version.counter, new TextDecoder().decode(record.value)];
    }),
  );
}

/** The records that a hint refers to. */
export function hintOf({ target, groups }: HintBatch): {
  target: string;
  versions: [string, number, string][];
} {
  const versions = groups.flatMap(({ partition, versions }) =>
    unpacked(versions).map(({ counter, origin }): [string, number, string] => [partition, counter, origin]),
  );
  return { target, versions };
}

function unpacked(versions: Uint8Array): Version[] {
  const view = new DataView(versions.buffer, versions.byteOffset, versions.length);
  return Array.from({ length: versions.length / VERSION_BYTES }, (_, i) =>
    readVersion(view, i * VERSION_BYTES),
  );
}
