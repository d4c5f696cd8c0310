/** The record service for a token: applies its partition prefix and enforces its grants. */

import {
  type ErrorShape,
  frameAppendKeyAt,
  frameHasKey,
  frameIsTombstone,
  type PackedGroup,
  toMendlogError,
} from '@mendlog/core';
import { allowsPartition } from '@mendlog/core/cluster';
import { expectSerialPartition, type SerialOutcome } from '@mendlog/core/extensions';
import type { Runtime } from '@mendlog/transport/runtime';
import type { AppendKeyBinding } from '../../../cluster/tokens/append-key-binding.ts';
import { expectPartition, forbidden, type Identity } from '../../../protocol/identity.ts';
import type { RecordService } from '../../../protocol/record-service.ts';
import { authorizedTails } from './authorized-tails.ts';
import { fullName } from './tenant-names.ts';

const WRITES = { append: 1, put: 2, delete: 4 } as const;
const ALL_WRITES = 7;
/** Maximum number of partitions with cached write permissions, per token. */
const CACHED_PARTITIONS_MAX = 10_000;

export interface RecordParts {
  readonly runtime: Runtime;
  readonly records: RecordService;
  readonly appendKeys: AppendKeyBinding;
}

export function authorizedRecords(
  identity: Identity,
  { records: service, appendKeys }: RecordParts,
): RecordService {
  const readable = (partition: string) => {
    expectPartition(identity, 'read', partition);
    return fullName(identity, partition);
  };

  return {
    get isStandalone() {
      return service.isStandalone;
    },
    write: (groups, options, caller) =>
      authorizeEach(
        groups,
        (group) => {
          checkDrafts(identity, group);
          const partition = fullName(identity, group.partition);
          return partition === group.partition ? group : { ...group, partition };
        },
        (allowed) => {
          // Check the token again: retries, and the later batches of a request body, can begin long after the call was
          // admitted.
          identity.expectServed?.();
          appendKeys.bind(allowed);
          return service.write(allowed, { ...options, byToken: true }, caller);
        },
      ),
    async appendOnce(append, caller) {
      expectPartition(identity, 'append', append.partition);
      const partition = fullName(identity, append.partition);
      return await service.appendOnce({ ...append, partition, token: keyScopeOf(identity) }, caller);
    },
    async writeAll(writes, caller) {
      const outcomes = await authorizeEach(
        writes,
        (write) => {
          checkDrafts(identity, write);
          expectSerialPartition(write.partition, 'a conditional or atomic write');
          return { ...write, partition: fullName(identity, write.partition), token: keyScopeOf(identity) };
        },
        (allowed) => {
          identity.expectServed?.();
          appendKeys.bind(allowed);
          return service.writeAll(allowed, caller);
        },
      );
      return writes.map(({ partition }, i) => {
        const outcome = outcomes[i] as SerialOutcome;
        const isConflict = !outcome.ok && outcome.error.code === 'CONFLICT';
        return isConflict && !allowsPartition(identity.grants, 'read', partition) ? BARE_CONFLICT : outcome;
      });
    },
    async head(partition, caller) {
      const name = readable(partition);
      expectSerialPartition(partition, 'head');
      return await service.head(name, caller);
    },
    readKeys: (requests, level, caller) =>
      authorizeEach(
        requests,
        ({ partition, key }) => ({ partition: readable(partition), key }),
        (allowed) => service.readKeys(allowed, level, caller),
      ),
    read: async (partition, ids, level, caller) =>
      await service.read(readable(partition), ids, level, caller),
    scan: async (partition, range, level, caller) =>
      await service.scan(readable(partition), range, level, caller),
    entries: async (partition, range, level, caller) =>
      await service.entries(readable(partition), range, level, caller),
    snapshotPage: async (request, caller) =>
      await service.snapshotPage({ ...request, partition: readable(request.partition) }, caller),
    readingOptions: async (partition) => await service.readingOptions(readable(partition)),
    tails: authorizedTails(identity, service.tails),
  };
}

/** The conflict that a token sees if it may not read the partition. It names neither the condition nor the state. */
const BARE_CONFLICT: SerialOutcome = {
  ok: false,
  error: { code: 'CONFLICT', message: 'a condition is false: nothing was written', details: {} },
};

/**
 * The name under which the caller has its own idempotency keys. For a login, that is its prefix and name, because its ID
 * depends on the cluster secret, which a restore may change.
 */
function keyScopeOf({ isLogin, token, name }: Identity): string {
  return isLogin ? `login ${token?.prefix} ${token?.name}` : (token?.id ?? name);
}

type Refused = { readonly ok: false; readonly error: ErrorShape };

/**
 * Authorizes each item, executes the allowed ones, and returns one outcome per item, in order. A batch combines the
 * requests of several callers, so a rejected item must not fail the rest.
 */
async function authorizeEach<Item, Outcome>(
  items: readonly Item[],
  allow: (item: Item) => Item,
  execute: (allowed: Item[]) => Promise<Outcome[]>,
): Promise<(Outcome | Refused)[]> {
  const outcomes: (Outcome | Refused)[] = [];
  const allowed: Item[] = [];
  const indexes: number[] = [];
  for (const [i, item] of items.entries()) {
    try {
      allowed.push(allow(item));
      indexes.push(i);
    } catch (thrown) {
      outcomes[i] = { ok: false, error: toMendlogError(thrown).toShape() };
    }
  }
  const results = allowed.length === 0 ? [] : await execute(allowed);
  for (const [i, outcome] of results.entries()) outcomes[indexes[i] as number] = outcome;
  return outcomes;
}

/**
 * Throws FORBIDDEN unless the token may perform every write (append, put or delete) in the group. Permissions are
 * cached per partition, so each record costs only a bit test.
 */
function checkDrafts(identity: Identity, { partition, bytes, ends }: PackedGroup): void {
  const allowed = allowedWrites(identity, partition);
  if (allowed === ALL_WRITES) return;
  let start = 0;
  for (let item = 0; item < ends.length; item++) {
    const operation = operationOf(bytes, start);
    if ((allowed & WRITES[operation]) === 0) throw forbidden(identity, operation, partition);
    start = ends[item] as number;
  }
}

function allowedWrites(identity: Identity, partition: string): number {
  const { writes } = identity;
  let allowed = writes.get(partition);
  if (allowed === undefined) {
    allowed = 0;
    for (const operation of ['append', 'put', 'delete'] as const)
      if (allowsPartition(identity.grants, operation, partition)) allowed |= WRITES[operation];
    if (writes.size >= CACHED_PARTITIONS_MAX) writes.clear();
    writes.set(partition, allowed);
  }
  return allowed;
}

function operationOf(bytes: Uint8Array, start: number): keyof typeof WRITES {
  if (!frameHasKey(bytes, start) || frameAppendKeyAt(bytes, start) > 0) return 'append';
  return frameIsTombstone(bytes, start) ? 'delete' : 'put';
}
