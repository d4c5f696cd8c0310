/** Implements the owners' ports on a replica. */
import {
  chunksOf,
  itemsOf,
  LIMITS,
  type PackedGroup,
  packItems,
  type RecordKey,
  rangeOfCounters,
  readFrame,
} from '@mendlog/core';
import {
  expiryOf,
  IDEMPOTENCY_PARTITION,
  type IdempotencyState,
  type KeyState,
  keyStateOf,
} from '@mendlog/core/extensions';
import { levelText, majorityOf, type WriteOutcome } from '@mendlog/core/quorum';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import { KEYS_BYTES_MAX } from '../../protocol/packed-writes.ts';
import { stateKeyOf } from '../../quorum/compare-and-set-register.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { Idempotency } from '../idempotency/start.ts';
import type { HeldKey, OwnerPorts } from './owner-ports.ts';
import type { PinnedHeads } from './pinned-snapshots.ts';
import { errorOf, type RegisterStores, written } from './register-stores.ts';

export interface OwnerAdapterOptions
  extends Uses<'runtime' | 'incarnation' | 'writeTimeoutMs' | 'store' | 'catalog' | 'clocks' | 'losses'>,
    Uses<'lineage' | 'peers' | 'placement' | 'records' | 'loadFrames' | 'quorumWrites' | 'recovery'>,
    Pick<OwnerPorts, 'registers' | 'proposer'> {
  readonly pins: PinnedHeads;
  readonly stores: RegisterStores;
  readonly idempotency: Pick<Idempotency, 'registersIn' | 'drops'>;
  readonly idempotencyKeysMs: number;
  /** Tells a partition's consumers that records with timestamps up to this time have arrived late. */
  readonly noteImport: (partition: string, untilMs: number) => Promise<void>;
}

export function ownerPorts(options: OwnerAdapterOptions): OwnerPorts {
  const { runtime, store, peers, placement, catalog, quorumWrites, records, stores, idempotency } = options;
  const stampMs = () => options.clocks.stampMs();
  const publications = new SharedCalls<PackedGroup, WriteOutcome>({
    itemsMax: LIMITS.batchGroupsMax,
  });

  const ports: OwnerPorts = {
    runtime,
    origin: options.incarnation,
    stampMs,
    registers: options.registers,
    proposer: options.proposer,
    majorityOf: (partition) => majorityOf(placement.replicaSet(partition)),

    async readKeys(partition, keys) {
      const states: KeyState[] = [];
      while (states.length < keys.length) {
        const part = keys.slice(states.length, states.length + LIMITS.rangesMax);
        const outcomes = await stores.readKeys(part.map((key) => ({ partition, key })));
        const isExpired = expiryOf(options, partition);
        for (const [i, outcome] of outcomes.entries()) {
          // The keys whose records did not fit in the response are read again.
          if (!outcome.ok && outcome.error.code === 'TOO_LARGE' && i > 0) break;
          if (outcome.ok && outcome.frame !== undefined && isExpired(outcome.frame)) states.push('absent');
          else states.push(outcome.ok ? keyStateOf(part[i] as RecordKey, outcome) : errorOf(outcome));
        }
      }
      return states;
    },

    readKeysHere(partition, keys) {
      if (!options.recovery.isInSyncHere(partition)) return [];
      const isExpired = expiryOf(options, partition);
      const readPart = (part: readonly RecordKey[]): (HeldKey | undefined)[] => {
        const { frames } = store.keyHoldings([packItems(partition, part)], KEYS_BYTES_MAX);
        return part.map((key, i) => {
          const frame = frames[i];
          return frame && { frame, state: isExpired(frame) ? 'absent' : keyStateOf(key, { frame }) };
        });
      };
      try {
        return [...chunksOf(keys, LIMITS.rangesMax)].flatMap(readPart);
      } catch {
        return [];
      }
    },

    async readUsedKey(home, name) {
      const frame = await idempotency.registersIn(home).first(`${name}/`);
      if (frame === undefined) return undefined;
      const { key = '', value } = readFrame(frame);
      const state: IdempotencyState | null = JSON.parse(asBuffer(value).toString());
      return state?.step === 'stored' ? { key, state } : undefined;
    },

    // The version names the state, so a late put cannot replace that of a later use of the key.
    putUsedKey: (home, name, state, version) =>
      stores.put(home, stateKeyOf(name, version), JSON.stringify(state)),

    deleteUsedKey: (home, key) => stores.delete(home, key),

    usedKeysMs: () =>
      catalog.optionsOf(IDEMPOTENCY_PARTITION).retention?.maxAgeMs ?? options.idempotencyKeysMs,

    // The watermark needs only the partition's own replicas, and rules out most drops.
    wasDropped: async (partition, counter) =>
      counter <= (await ports.readWatermark(partition)) &&
      counter <= (await idempotency.drops.droppedTo(partition)),

    async publish(run, level) {
      await options.pins.keepReplaced(run);
      const send = (runs: readonly PackedGroup[]) =>
        quorumWrites.write(runs, { level, areDecided: true, isAdmitted: true });
      return written(await publications.submit(levelText(level), run, send));
    },

    publishImported(records) {
      options.pins.end(records.partition);
      return options.loadFrames(records.partition, [...itemsOf(records)]);
    },

    async readPage(partition, counters) {
      const range = { ...rangeOfCounters(counters), withErasers: true };
      const page = await records.scan(partition, range, 'QUORUM').catch(() => undefined);
      return page?.next === undefined ? page?.frames : undefined;
    },

    async readPageDown(partition, to) {
      const range = { ...rangeOfCounters({ from: 1, to }), descending: true, withErasers: true };
      return (await records.scan(partition, range, 'QUORUM')).frames;
    },

    restores: () => options.lineage.cluster?.undone ?? [],

    readHead: async (partition, level) => (await stores.bounds(partition, level)).head,

    async readWatermark(partition) {
      const fenceAt = async (node: string): Promise<number> =>
        node === peers.self
          ? (store.summary(partition)?.fencedTo ?? 0)
          : (await peers.connectionTo(node).call.peer.purgeDigest.query({ partition })).fencedTo;
      const live = peers.worthWaitingFor(placement.replicaSet(partition));
      const [{ trimmedTo }, fences] = await Promise.all([
        stores.bounds(partition),
        Promise.all(live.map((node) => fenceAt(node).catch(() => 0))),
      ]);
      return Math.max(trimmedTo, ...fences);
    },

    reportLoss(cause, partitionId, { fromId = null, ...times }) {
      const partitions = [{ partitionId, records: 0, fromId, toId: null }];
      options.losses.add({ ...times, cause, status: 'lost', partitions, hasMorePartitions: false });
    },

    async notePublished(partition, timeMs) {
      if (stampMs() - timeMs > options.writeTimeoutMs)
        await options.noteImport(partition, Math.ceil(stampMs()));
    },
  };
  return ports;
}
