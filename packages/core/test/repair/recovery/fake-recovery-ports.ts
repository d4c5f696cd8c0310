// Fake recovery ports. Requests are held until a test responds.

import type { VoteNote } from '../../../src/ports/stored/recovery.ts';
import { type RecoveryPorts, RecoveryState } from '../../../src/repair/recovery/in-sync-state.ts';

interface Options {
  readonly self?: string;
  readonly storeId?: string;
  readonly nodes?: readonly string[];
  readonly wasEmpty?: boolean;
  readonly note?: VoteNote;
  /** Partitions that are not replicated on all nodes. */
  readonly primaries?: Record<string, readonly string[]>;
}

export class HeldVotesPorts implements RecoveryPorts {
  readonly self: string;
  readonly storeId: string;
  readonly others: readonly string[];
  readonly wasEmpty: boolean;
  readonly down = new Set<string>();
  readonly notes: VoteNote[] = [];
  readonly comparisons: { readonly node: string; readonly tick: number; readonly after: string }[] = [];
  readonly replaced: string[] = [];
  /** Nodes with a pending catalog request; undefined if each responds immediately. */
  learning: string[] | undefined;
  onLearn: (node: string) => void = () => {};
  readonly #options: Options;

  constructor(options: Options) {
    const { self = 'a', storeId = `${self}1`, nodes = ['a', 'b', 'c'], wasEmpty = true } = options;
    this.self = self;
    this.storeId = storeId;
    this.others = nodes.filter((node) => node !== self);
    this.wasEmpty = wasEmpty;
    this.#options = options;
  }

  replicaSet(partition: string): readonly string[] {
    return this.#options.primaries?.[partition] ?? [this.self, ...this.others];
  }

  isAlive(node: string): boolean {
    return !this.down.has(node);
  }

  saveMarker(note: VoteNote): void {
    this.notes.push(note);
  }

  fetchCatalog(node: string): void {
    if (this.learning === undefined) this.onLearn(node);
    else this.learning.push(node);
  }

  compare(node: string, work: { tick: number; after: string }): void {
    this.comparisons.push({ node, ...work });
  }

  storeReplaced(node: string): void {
    this.replaced.push(node);
  }
}

export class HeldRecovery {
  readonly ports: HeldVotesPorts;
  readonly votes: RecoveryState;

  constructor(options: Options = {}) {
    this.ports = new HeldVotesPorts(options);
    this.votes = new RecoveryState(this.ports, options.note);
    this.ports.onLearn = (node) => this.votes.onCatalogFetched(node);
  }

  get node(): string {
    return this.ports.self;
  }

  /** Performs a handshake with a peer, as a heartbeat does. */
  greets(other: HeldRecovery): void {
    const welcome = other.votes.onHandshakeRequest(this.node, {
      storeId: this.ports.storeId,
      votes: this.votes.isInSync,
    });
    this.votes.onHandshakeResponse(other.node, welcome);
  }

  /** Flushes the oldest pending recovery marker. */
  flush(): void {
    const note = this.ports.notes.shift();
    if (note === undefined) throw new Error('no note is to be kept');
    this.votes.onMarkerSaved(note);
  }

  /** Finishes the oldest comparison with this node, by default with its last page. */
  compared(node: string, differing: readonly string[], page: { last?: string; isLast?: boolean } = {}): void {
    const { comparisons } = this.ports;
    const place = comparisons.findIndex((one) => one.node === node);
    const [work] = place === -1 ? [] : comparisons.splice(place, 1);
    if (work === undefined) throw new Error(`nothing is to be compared with ${node}`);
    const { last = differing.at(-1) ?? '', isLast = true } = page;
    this.votes.onCompared(node, work.tick, { differing, last, isLast });
  }

  /** Completes a session that started at the current tick. */
  brings(partition: string, node: string): void {
    this.votes.onFetched(partition, node, this.votes.tick);
  }
}
