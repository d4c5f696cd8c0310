/**
 * Keeps this node's list of data losses (core's loss-entry.ts) current, saves it, and warns of each loss once per
 * process. Methods that report losses update the list first, so no report can show a finished recovery without the
 * losses that it has revealed.
 */
import { createHash } from 'node:crypto';
import { type DamagedBlock, type Lineage, messageOf, prefixDigest } from '@mendlog/core';
import {
  isOpenLoss,
  isSharedLoss,
  judgeMissingWrites,
  type LossEntry,
  type LossStorage,
  lossEntry,
  type NodeLoss,
  type RecoveredStore,
  recordsIn,
  unacknowledged,
  withCorruption,
  withLossEntry,
  withoutComplete,
  withPeerLosses,
} from '@mendlog/core/repair';
import { DATA_LOSS_WARNING } from '../../common/log.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { HeartbeatRequest } from '../../protocol/heartbeat-messages.ts';
import type { NodeTotals } from '../../protocol/node-status.ts';
import type { LossWitness } from '../recovery/lineage-checks.ts';
import { lossOfGroup, withFirstPartitions } from './merge-losses.ts';

interface LossParts extends RecoveredParts, CommonParts<'incarnation' | 'log' | 'peers'> {
  readonly recovery: { readonly isInSync: boolean };
  readonly corruptRecords: { isLost(block: DamagedBlock): boolean };
  readonly lossStorage: LossStorage;
}

/** How long a closed loss is still reported by recent(). Live peers close their copies of it well within this time. */
const SPREAD_MS = 10_000;
/** The most missing files that a report names. It names the next ones once those are back. */
const MISSING_FILES_MAX = 1000;

export class LossRecorder implements LossWitness {
  readonly #parts: LossParts;
  readonly #storage: LossStorage;
  /** The peers that this process has seen recovering, and whether each was restored from a backup. */
  readonly #recovering = new Map<string, boolean>();
  #warned = new Set<string>();
  #added = 0;
  /** The ID of the store after whose recovery the entries were last evaluated, so that this happens once per store. */
  #judgedStore: string | undefined;
  #isUnsaved: boolean;
  #isSaving = false;
  #isClosed = false;

  constructor(parts: LossParts) {
    this.#parts = parts;
    this.#storage = parts.lossStorage;
    this.#isUnsaved = this.#storage.entries.some(isOpenLoss);
    // Update now, while undamaged partitions still match their digests from the last shutdown. Recovery may change
    // them.
    if (this.#isUnsaved) this.update();
  }

  /** All entries, oldest first. */
  list(): NodeLoss[] {
    this.update();
    return this.#storage.entries.map((entry) => this.#reported(entry));
  }

  /** The losses that await an operator. */
  open(): NodeLoss[] {
    this.update();
    return this.#storage.entries
      .filter(({ status }) => status === 'lost')
      .map((entry) => this.#reported(entry));
  }

  /** The open losses, and those closed so recently that a peer may still report its copy as open. */
  recent(): NodeLoss[] {
    const sinceMs = this.#parts.clocks.commonMs() - SPREAD_MS;
    this.update();
    return this.#storage.entries
      .filter(({ status, closedMs = 0 }) => status === 'lost' || closedMs > sinceMs)
      .map((entry) => this.#reported(entry));
  }

  /** A digest of the loss entries, for heartbeats. Undefined if there is nothing for peers to copy. */
  digest(): string | undefined {
    if (this.#parts.recovery.isInSync && this.#storage.entries.some(({ status }) => status === 'recovering'))
      this.update();
    const states = this.#storage.entries.filter(isSharedLoss).map(({ id, status }) => `${id} ${status}`);
    return states.length === 0
      ? undefined
      : createHash('sha256').update(states.join()).digest('base64url').slice(0, 12);
  }

  adopt(peer: string, losses: readonly NodeLoss[]): void {
    if (!this.#isClosed) this.#change(withPeerLosses(this.#storage.entries, peer, losses));
  }

  /** The damaged blocks, without those whose loss an operator has acknowledged. */
  damaged(): DamagedBlock[] {
    return unacknowledged(this.#storage.entries, this.#parts.store.integrity.damagedBlocks());
  }

  /** Marks a loss as acknowledged by an operator, and resolves when that is flushed. */
  async acknowledge(id: string, closedMs: number): Promise<void> {
    const before = this.#storage.entries.find((entry) => entry.id === id && entry.status === 'lost');
    if (before === undefined) return;
    const replaced = (by: LossEntry) => this.#storage.entries.map((entry) => (entry.id === id ? by : entry));
    try {
      await this.#storage.save(replaced(acknowledged(before, closedMs)));
    } catch (cause) {
      this.#change(replaced(before));
      throw cause;
    }
  }

  add(found: Pick<LossEntry, 'cause'> & Partial<LossEntry>): void {
    const entry = lossEntry({ id: this.#nextId(), foundMs: this.#parts.clocks.commonMs(), ...found });
    this.#change(withLossEntry(this.#storage.entries, entry));
  }

  onMissingWrites(cause: 'outdated files' | 'replaced store'): void {
    const { peers, store } = this.#parts;
    const isJoining =
      peers.view.standing !== 'member' || peers.view.current.move?.stores.includes(store.storeId);
    const isKnown = this.#storage.entries.some(
      (entry) =>
        entry.status === 'recovering' ||
        (cause === 'replaced store' &&
          entry.cause === 'damaged store' &&
          entry.status === 'lost' &&
          entry.node === undefined),
    );
    if (!isJoining && !isKnown) this.add({ cause });
  }

  onPeerState({ node, votes, cluster }: Pick<HeartbeatRequest, 'node' | 'votes' | 'cluster'>): void {
    if (votes || !this.#parts.peers.voters.includes(node)) return;
    // Evaluate the entries before noting the peer: if this node's recovery has just ended, the two did not overlap.
    if (!this.#recovering.has(node)) this.update();
    this.#recovering.set(node, this.#recovering.get(node) === true || cluster?.isRestored === true);
  }

  /** Re-evaluates the entries against the store, and saves any change. Does nothing while the store cannot be read. */
  update(): void {
    if (this.#isClosed) return;
    try {
      this.#change(this.#withCorruption(this.#judged(this.#storage.entries)));
    } catch (error) {
      this.#parts.log.debug('the record of losses cannot be updated now', { error });
    }
  }

  /** Updates the entries for the last time. Call this before closing the store, which waits for the last save. */
  close(): void {
    this.update();
    this.#isClosed = true;
  }

  #judged(entries: readonly LossEntry[]): readonly LossEntry[] {
    if (!entries.some(isOpenLoss)) return entries;
    const { clocks, store, recovery } = this.#parts;
    const places = this.#storage.places();
    const hasRecovered = recovery.isInSync && this.#judgedStore !== store.storeId;
    const judged = entries.flatMap((entry): LossEntry | [] => {
      if (entry.status === 'recovering') {
        const now = recoveredStore(this.#parts);
        const current = withoutComplete(this.#withPeers(entry), now);
        const verdict = recovery.isInSync && isOpenLoss(current) ? judgeMissingWrites(current, now) : current;
        // Drop the entry if a replaced disk lost nothing: that is routine, and the healing history shows the recovery.
        return verdict.status === 'repaired' && verdict.cause === 'replaced store' ? [] : verdict;
      }
      if (entry.status !== 'lost' || entry.node !== undefined) return entry;
      const current = { ...entry, places: entry.places.filter((place) => places.includes(place)) };
      // Removing a store that was set aside is another way to acknowledge its loss.
      if (entry.cause === 'damaged store' && current.places.length < entry.places.length)
        return acknowledged(current, clocks.commonMs());
      return hasRecovered ? withoutComplete(current, recoveredStore(this.#parts)) : current;
    });
    if (hasRecovered) this.#judgedStore = store.storeId;
    return judged;
  }

  /**
   * Adds to an entry's evidence which peers were recovering or restored at the same time. If the cluster was founded
   * again, no node has the old records, so all peers count as recovering.
   */
  #withPeers(entry: LossEntry): LossEntry {
    const { self, peers, lineage } = this.#parts;
    const { founders = [], recovering = [], restored = [] } = entry.evidence ?? {};
    const cluster = lineage.cluster;
    const isFoundedAgain =
      founders.length > 0 &&
      cluster?.origin === 'founded' &&
      !founders.some((one) => cluster.founders.includes(one));
    const seen = isFoundedAgain ? peers.voters.filter((node) => node !== self) : [...this.#recovering.keys()];
    const evidence = {
      ...entry.evidence,
      recovering: [...new Set([...recovering, ...seen])],
      restored: [...new Set([...restored, ...seen.filter((node) => this.#recovering.get(node))])],
    };
    return { ...entry, evidence };
  }

  #withCorruption(entries: readonly LossEntry[]): readonly LossEntry[] {
    const { self, clocks, store, peers, recovery, corruptRecords } = this.#parts;
    const damaged = store.integrity.damagedBlocks();
    if (
      damaged.length === 0 &&
      !entries.some(({ status, accepted }) => status === 'lost' || accepted?.length)
    )
      return entries;
    // A node that is catching up may still hold records that its peers have replaced.
    const isCurrent = recovery.isInSync && !peers.fitness.isBehind(self);
    return withCorruption(entries, {
      nowMs: clocks.commonMs(),
      damaged,
      lost: isCurrent ? damaged.filter((block) => corruptRecords.isLost(block)) : [],
      isChecking: store.integrity.suspectPartitions().length > 0,
      identify: () => ({ id: this.#nextId(), places: this.#storage.places() }),
    });
  }

  #change(entries: readonly LossEntry[]): void {
    const known = this.#storage.entries;
    const isChanged = entries !== known && JSON.stringify(entries) !== JSON.stringify(known);
    if (isChanged || (this.#isUnsaved && !this.#isSaving)) void this.#save(entries);
    const lost = entries.filter(({ status }) => status === 'lost');
    const news = lost.filter(({ id }) => !this.#warned.has(id));
    this.#warned = new Set(lost.map(({ id }) => id));
    for (const entry of news) {
      const { summary, advice } = lossOfGroup([
        { ...this.#reported(entry), node: entry.node ?? this.#parts.self },
      ]);
      this.#parts.log.warn('data is lost', { code: DATA_LOSS_WARNING, what: `${summary} ${advice}` });
    }
  }

  /** Saves the entries. Never rejects. The next update repeats a save that has failed. */
  async #save(entries: readonly LossEntry[]): Promise<void> {
    this.#isSaving = true;
    try {
      await this.#storage.save(entries);
      this.#isUnsaved = false;
    } catch (thrown) {
      if (!this.#isUnsaved)
        this.#parts.log.warn('the record of losses cannot be saved', { error: messageOf(thrown) });
      this.#isUnsaved = true;
    }
    this.#isSaving = false;
  }

  /** Returns an entry as the node reports it, with the damage that remains of corrupt records. */
  #reported(entry: LossEntry): NodeLoss {
    const { store } = this.#parts;
    const ranges = entry.status === 'lost' ? entry.partitions : (entry.accepted ?? []);
    if (entry.cause !== 'corrupt records' || ranges.length === 0) return reported(entry);
    const names = new Set(ranges.map(({ partitionId }) => partitionId));
    const blocks = store.integrity.damagedBlocks().filter(({ partition }) => names.has(partition));
    const unreadable = new Set(blocks.map(({ partition }) => partition));
    const loss = reported(entry);
    return {
      ...loss,
      unreadable: loss.partitions
        .map(({ partitionId }) => partitionId)
        .filter((name) => unreadable.has(name)),
      missingFiles: store.integrity.missingFiles(blocks).slice(0, MISSING_FILES_MAX),
    };
  }

  #nextId(): string {
    return `${this.#parts.incarnation.slice(-7)}${this.#added++}`;
  }
}

function reported({ evidence: _, accepted: __, ...loss }: LossEntry): NodeLoss {
  if (loss.cause !== 'corrupt records' || loss.isExact) return withFirstPartitions(loss);
  // Omit the ID and time bounds while the count is incomplete, since more corrupt records may be outside them.
  const partitions = loss.partitions.map((range) => ({ ...range, fromId: null, toId: null }));
  return withFirstPartitions({ ...loss, partitions, fromMs: null, toMs: null });
}

function acknowledged(entry: LossEntry, closedMs: number): LossEntry {
  const accepted = entry.cause === 'corrupt records' ? entry.partitions : undefined;
  return { ...entry, status: 'acknowledged', closedMs, accepted, evidence: undefined };
}

interface RecoveredParts extends CommonParts<'self' | 'kernel' | 'store' | 'placement'> {
  readonly clocks: { commonMs(): number };
  readonly catalog: { existing(): readonly { readonly partition: string }[] };
  readonly lineage: Lineage;
}

/** Adapts a recovered store to the interface that core's judgeMissingWrites() needs. */
function recoveredStore(parts: RecoveredParts): RecoveredStore {
  const { self, clocks, store, kernel, placement, catalog, lineage } = parts;
  return {
    self,
    nowMs: clocks.commonMs(),
    // Only the verdict at the end of a recovery reads them.
    get partitions() {
      return [...store.summaries(), ...catalog.existing()].map(({ partition }) => partition);
    },
    replicationFactor: placement.replicationFactor,
    members: placement.oldMembers,
    hasData: lineage.hasData,
    replicasOf: (partition) => placement.oldReplicas(partition),
    heldUpTo(partition, upTo) {
      const { head = 0, trimmedTo = 0, records = 0, root: whole } = store.summary(partition) ?? {};
      const root = head <= upTo ? whole : prefixDigest(store, kernel, { partition, upTo });
      return { partition, head, trimmedTo, records, root: Buffer.from(root ?? []).toString('hex') };
    },
  };
}

/** The fields of a node's health that concern damage. */
export function lossTotals(recorder: LossRecorder): Pick<NodeTotals, 'losses' | 'corruptRecords'> {
  const losses = recorder.recent();
  const lost = losses.find(
    ({ cause, status, node }) => cause === 'corrupt records' && status === 'lost' && node === undefined,
  );
  const corruptRecords = recordsIn(recorder.damaged()) - recordsIn(lost?.partitions ?? []);
  return { ...(losses.length > 0 && { losses }), ...(corruptRecords > 0 && { corruptRecords }) };
}
