/**
 * Implements the owners' ports on a replica. This node coordinates each step itself, and the steps that owners take at
 * the same time share one call, and so one flush.
 */
import {
  allRows,
  cursorPages,
  type Draft,
  decodePacked,
  draftBytes,
  draftOf,
  encodeDrafts,
  itemsOf,
  LIMITS,
  MendlogError,
  type PackedGroup,
  putKey,
  type RecordKey,
  rangeOfCounters,
  readFrame,
  toMendlogError,
  type Version,
} from '@mendlog/core';
import {
  BALLOTS_PARTITION,
  decodeBatchState,
  expiryOf,
  type IdempotencyState,
  type KeyState,
  keyStateOf,
} from '@mendlog/core/extensions';
import {
  type KeyOutcome,
  type KeyQuery,
  levelText,
  majorityOf,
  type WriteOutcome,
} from '@mendlog/core/quorum';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import { KEYS_BYTES_MAX } from '../../protocol/packed-outcomes.js';
import type { WrittenGroup } from '../../protocol/record-service.js';
import { LOCAL_CALLER } from '../../protocol/request-caller.js';
import { type RegisterStore, stateKeyOf } from '../../quorum/key-register.js';
import type { Uses } from '../../replica/extension-host.js';
import type { OwnerPorts } from './owner-ports.js';

export interface OwnerAdapterOptions
  extends Uses<'runtime' | 'incarnation' | 'writeTimeoutMs' | 'store' | 'catalog' | 'clocks'>,
    Uses<'peers' | 'placement' | 'records' | 'loadFrames' | 'coordinator' | 'survey'> {
  /** The registers of idempotency keys. */
  readonly usedKeys: Pick<RegisterStore, 'put' | 'first'>;
  readonly drops: { droppedTo(partition: string): Promise<number> };
  /** Tells a partition's consumers that records with timestamps up to this time have arrived late. */
  readonly noteImport: (partition: string, untilMs: number) => Promise<void>;
}

/** The states that one request of a clean-up deletes. */
const CLEAN_UP_KEYS = 64;
const NO_VALUE = new Uint8Array(0);
/** Covers no records, for an outline that is read only for its head and watermark. */
const LAST_ROW = { level: 1, range: { from: allRows(1).to, to: allRows(1).to } };

export function ownerPorts(options: OwnerAdapterOptions): OwnerPorts {
  const { runtime, store, peers, placement, coordinator, survey, records, usedKeys, drops } = options;
  const stampMs = () => options.clocks.stampMs();
  const readKeys = sharedKeyReads(coordinator);
  const putState = sharedStatePuts(options);
  const publications = new SharedCalls<PackedGroup, WriteOutcome>({ itemsMax: LIMITS.batchGroupsMax });
  const upgraded = new Set<string>();
  peers.onHeartbeat((node, { release }) => upgraded[release === undefined ? 'delete' : 'add'](node));
  const outlines = async (partition: string) => [
    ...(await survey.outlines({ partition, ...LAST_ROW }, 'QUORUM', LOCAL_CALLER)).values(),
  ];
  const statePages = (prefix: string, limit: number, start?: string) =>
    cursorPages((after) => records.entries(BALLOTS_PARTITION, { prefix, after, limit }, 'QUORUM'), start);

  return {
    runtime,
    origin: options.incarnation,
    stampMs,
    registers: {
      put: (key, value) =>
        putState(draftOf({ key, value: typeof value === 'string' ? Buffer.from(value) : value })),
      async get(key) {
        const [outcome] = await readKeys([{ partition: BALLOTS_PARTITION, key: putKey(key) }]);
        if (outcome?.ok) return outcome.frame;
        throw errorOf(outcome);
      },
      async first(prefix) {
        for await (const { frames } of statePages(prefix, 1)) if (frames.length > 0) return frames[0];
        return undefined;
      },
    },

    async deleteStatesAfter(partition, key) {
      for await (const { frames } of statePages(`${partition}/`, CLEAN_UP_KEYS, key)) {
        const keys = frames.map((frame) => readFrame(frame).key ?? '');
        await Promise.all(
          keys.map((one) => putState(draftOf({ key: one, tombstone: true, value: NO_VALUE }))),
        );
      }
    },

    async *registersWithRecords() {
      for await (const { frames } of statePages('', LIMITS.rangesMax)) {
        const states = frames.map(readFrame).filter(({ key }) => key?.includes('/'));
        const filled = states.filter(({ value }) => decodeBatchState(value).runs.length > 0);
        yield [...new Set(filled.map(({ key = '' }) => key.slice(0, key.indexOf('/'))))];
      }
    },

    majorityOf: (partition) => majorityOf(placement.replicaSet(partition)),

    async readKeys(partition, keys) {
      const states: KeyState[] = [];
      while (states.length < keys.length) {
        const part = keys.slice(states.length, states.length + LIMITS.rangesMax);
        const outcomes = await readKeys(part.map((key) => ({ partition, key })));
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

    async readUsedKey(name, { isFreedByDrop }) {
      try {
        const frame = await usedKeys.first(`${name}/`);
        const state: IdempotencyState | null = frame
          ? JSON.parse(asBuffer(readFrame(frame).value).toString())
          : null;
        if (state?.step !== 'stored') return undefined;
        const isFreed =
          isFreedByDrop && state.written.firstCounter <= (await drops.droppedTo(state.partition));
        return isFreed ? undefined : state;
      } catch (thrown) {
        return toMendlogError(thrown);
      }
    },

    // The record's version names the state, so a late put cannot replace that of a later use of the key.
    async putUsedKey(name, state, version) {
      const { firstCounter: counter, origin } = state.written;
      await usedKeys.put(stateKeyOf(name, version ?? { counter, origin }), JSON.stringify(state));
    },

    doAllReadSlots: () => peers.nodeIds.every((node) => node === peers.self || upgraded.has(node)),

    async publish(run, level) {
      const send = (runs: readonly PackedGroup[]) => coordinator.write(runs, { level, areDecided: true });
      return written(await publications.submit(levelText(level), run, send));
    },

    publishImported: (records) => options.loadFrames(records.partition, [...itemsOf(records)]),

    async readPage(partition, counters) {
      const range = { ...rangeOfCounters(counters), withErasers: true };
      const page = await records.scan(partition, range, 'QUORUM').catch(() => undefined);
      return page?.next === undefined ? page?.frames : undefined;
    },

    readHead: async (partition) => Math.max(...(await outlines(partition)).map(({ head }) => head)),

    async readWatermark(partition) {
      const fenceAt = async (node: string): Promise<number> =>
        node === peers.self
          ? (store.summary(partition)?.fencedTo ?? 0)
          : (await peers.connectionTo(node).call.peer.purgeDigest.query({ partition })).fencedTo;
      const live = peers.worthWaitingFor(placement.replicaSet(partition));
      const [found, fences] = await Promise.all([
        outlines(partition),
        Promise.all(live.map((node) => fenceAt(node).catch(() => 0))),
      ]);
      return Math.max(...found.map(({ trimmedTo }) => trimmedTo), ...fences);
    },

    async notePublished(partition, timeMs) {
      if (stampMs() - timeMs > options.writeTimeoutMs)
        await options.noteImport(partition, Math.ceil(stampMs()));
    },
  };
}

/** Returns a function that reads keys at QUORUM. Only keys after its first can fail with TOO_LARGE. */
function sharedKeyReads(
  coordinator: OwnerAdapterOptions['coordinator'],
): (queries: readonly KeyQuery[]) => Promise<readonly KeyOutcome[]> {
  const read = (queries: readonly KeyQuery[]) =>
    coordinator.readKeys(queries, 'QUORUM', { repair: 'blocking', bytesMax: KEYS_BYTES_MAX });
  const calls = new SharedCalls<readonly KeyQuery[], KeyOutcome[]>({
    loadOf: ({ length }) => length / LIMITS.rangesMax,
  });
  const readAll = async (lists: readonly (readonly KeyQuery[])[]): Promise<KeyOutcome[][]> => {
    const outcomes = await read(lists.flat());
    let end = 0;
    return lists.map(({ length }) => {
      end += length;
      return outcomes.slice(end - length, end);
    });
  };
  return async (queries) => {
    const outcomes = await calls.submit('', queries, readAll);
    const [first] = outcomes;
    return first?.ok === false && first.error.code === 'TOO_LARGE' ? await read(queries) : outcomes;
  };
}

/** Returns a function that writes a key of a register at QUORUM, and resolves to its version. */
function sharedStatePuts({
  coordinator,
  peers,
  placement,
}: OwnerAdapterOptions): (draft: Draft) => Promise<Version> {
  const calls = new SharedCalls<Draft, Version>({
    loadOf: (draft) => Math.max(draftBytes(draft) / LIMITS.batchBytesTarget, 1 / LIMITS.rangesMax),
  });
  const putAll = async (drafts: readonly Draft[], order: 'causal' | 'real-time'): Promise<Version[]> => {
    const groups = decodePacked(encodeDrafts([{ partition: BALLOTS_PARTITION, drafts, floor: 0 }]));
    const { firstCounter, origin } = written(
      (await coordinator.write(groups, { level: 'QUORUM', order }))[0],
    );
    return drafts.map((_, i) => ({ counter: firstCounter + i, origin }));
  };
  return async (draft) => {
    // A state only has to follow the earlier ones of its ballot, which this node has written, so it needs no counter
    // round. The round does keep a node that is not a replica above the fence.
    const isState = draft.value.length > 0;
    const order =
      isState && placement.replicaSet(BALLOTS_PARTITION).includes(peers.self) ? 'causal' : 'real-time';
    return await calls.submit(order, draft, (drafts) => putAll(drafts, order));
  };
}

function written(outcome: WriteOutcome | undefined): WrittenGroup {
  if (outcome?.ok) return outcome;
  throw errorOf(outcome);
}

function errorOf(outcome: Extract<WriteOutcome, { ok: false }> | undefined): MendlogError {
  return MendlogError.fromShape(
    outcome?.error ?? { code: 'INTERNAL', message: 'a shared call had no outcome' },
  );
}
