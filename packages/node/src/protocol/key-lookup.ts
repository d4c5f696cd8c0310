/** Looks up keys in the local store, and defines the wire format of the responses. */
import {
  APPEND_NAMESPACE,
  KEY_CLAIM_BYTES,
  type KeyRange,
  type KeyScanPage,
  type KeyState,
  LIMITS,
  MendlogError,
  type PackedGroup,
  packKeyStates,
  putKey,
  type RecordKey,
  type Store,
  unpackKeyStates,
} from '@mendlog/core';
import type { KeyQuery, KeyResponses, ScanRequest } from '@mendlog/core/quorum';

/**
 * The wire format of a replica's response to a key read. States and frames are per key, and watermarks are per group of
 * keys. A missing record is an empty frame.
 */
export interface PackedKeyResponses {
  readonly states: Uint8Array;
  readonly trimmedTo: readonly number[];
  readonly purgedTo: readonly number[];
  readonly frames: readonly Uint8Array[];
}

/**
 * Looks up keys that are grouped by partition. The keys of a partition on which this replica is not in sync get the
 * state `no vote`: a recovering replica may lack acknowledged writes, so its response must not count toward a quorum.
 */
export function lookUpKeys(
  {
    store,
    isInSyncOn,
  }: { readonly store: Store; readonly isInSyncOn: (partition: string, group: number) => boolean },
  groups: readonly PackedGroup[],
  withRecords: boolean,
): PackedKeyResponses {
  const keyCount = groups.reduce((sum, { ends }) => sum + ends.length, 0);
  if (keyCount > LIMITS.rangesMax)
    throw new MendlogError('TOO_LARGE', `${keyCount} keys are over the limit of ${LIMITS.rangesMax}`);
  const trimmedTo = groups.map(({ partition }) => store.trimmedTo(partition));
  const purgedTo = groups.map(({ partition }) => store.purgedTo(partition));
  const bytesMax = withRecords ? FRAMES_BYTES_MAX : 0;
  const inSync = groups.map(({ partition }, g) => isInSyncOn(partition, g));
  if (inSync.every(Boolean)) {
    const { states, frames } = store.keyHoldings(groups, bytesMax);
    return { states, trimmedTo, purgedTo, frames: frames.map((frame) => frame ?? NO_FRAME) };
  }
  const held = store.keyHoldings(
    groups.filter((_, g) => inSync[g]),
    bytesMax,
  );
  const states: Uint8Array[] = [];
  const frames: Uint8Array[] = [];
  let at = 0;
  for (const [g, { ends }] of groups.entries()) {
    if (inSync[g] !== true) states.push(packKeyStates(Array.from(ends, (): KeyState => 'no vote')));
    else states.push(held.states.subarray(at * KEY_CLAIM_BYTES, (at + ends.length) * KEY_CLAIM_BYTES));
    for (let i = 0; withRecords && i < ends.length; i++)
      frames.push((inSync[g] === true ? held.frames[at + i] : undefined) ?? NO_FRAME);
    if (inSync[g] === true) at += ends.length;
  }
  return { states: Buffer.concat(states), trimmedTo, purgedTo, frames };
}

/**
 * Lets the store finish the writes that it has begun, if the keys are those of appends. A writer asks for them right after
 * its connection has broken, and would store a second version of what is still being flushed. Returns undefined otherwise.
 */
export function beforeLookup(store: Store, groups: readonly PackedGroup[]): Promise<unknown> | undefined {
  if (!groups.some(({ bytes }) => bytes[0] === APPEND_NAMESPACE)) return undefined;
  // Writes are applied in order. A store that refuses them has none under way.
  return store.apply([], []).catch(() => undefined);
}

const NO_FRAME = new Uint8Array(0);
/** The maximum record bytes in a response. Further records are omitted, and the coordinator requests them again. */
const FRAMES_BYTES_MAX = LIMITS.messageBytesMax / 4;

/** Decodes a replica's response into one result per query. Throws MALFORMED if it does not match the queries. */
export function unpackKeyResponses(queries: readonly KeyQuery[], packed: PackedKeyResponses): KeyResponses {
  const states = unpackKeyStates(packed.states, queries.length);
  let group = -1;
  const groupOf = queries.map(({ partition }, i) => {
    if (i === 0 || queries[i - 1]?.partition !== partition) group++;
    return group;
  });
  const trimmedTo = groupOf.map((of) => packed.trimmedTo[of] ?? 0);
  const purgedTo = groupOf.map((of) => packed.purgedTo[of] ?? 0);
  const frames = queries.map((_, i) => {
    const frame = packed.frames[i];
    return frame === undefined || frame.length === 0 ? undefined : frame;
  });
  return { states, trimmedTo, purgedTo, frames };
}

/** A replica's response to a key listing. It has no `runs` if the replica has not scanned. */
export type ListedKeys = KeyScanPage | { readonly keys: readonly RecordKey[] };

export function listKeys(
  store: Store,
  { partition, range, scan }: { partition: string; range: KeyRange; scan?: ScanRequest },
): ListedKeys {
  const page = scan && store.scanKeys(partition, { ...range, ...scan });
  return page ?? { keys: store.listKeys(partition, range) };
}

/** For each prefix, whether a put key of the partition begins with it. */
export function hasPrefixes(store: Store, partition: string, prefixes: readonly string[]): boolean[] {
  return prefixes.map((prefix) => store.listKeys(partition, { prefix: putKey(prefix), limit: 1 }).length > 0);
}
