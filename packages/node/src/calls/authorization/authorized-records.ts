/** Records as a token may use them: by the names that it gives partitions, and no operation that it has not. */
import {
  allowsPartition,
  checkPartitionName,
  type ErrorShape,
  frameAppendKeyAt,
  frameHasKey,
  frameIsTombstone,
  type PackedGroup,
  toMendlogError,
} from '@mendlog/core';
import { expectPartition, forbidden, type Identity } from '../../replication/protocol/identity.js';
import type { RecordService } from '../../replication/protocol/record-service.js';

const WRITES = { append: 1, put: 2, delete: 4 } as const;
const ALL_WRITES = 7;
/** Partitions of which a token's writes are remembered. */
const KNOWN_MAX = 10_000;

export function authorizedRecords(identity: Identity, service: RecordService): RecordService {
  const readable = (partition: string) => {
    expectPartition(identity, 'read', partition);
    return fullName(identity, partition);
  };

  return {
    write: (groups, options, caller) =>
      eachOrRefusal(
        groups,
        (group) => {
          checkDrafts(identity, group);
          return identity.prefix === ''
            ? group
            : { ...group, partition: fullName(identity, group.partition) };
        },
        (allowed) => service.write(allowed, options, caller),
      ),
    readKeys: (questions, level, caller) =>
      eachOrRefusal(
        questions,
        ({ partition, key }) => ({ partition: readable(partition), key }),
        (allowed) => service.readKeys(allowed, level, caller),
      ),
    read: async (partition, ids, level, caller) =>
      await service.read(readable(partition), ids, level, caller),
    scan: async (partition, range, level, caller) =>
      await service.scan(readable(partition), range, level, caller),
    async *tail(query, signal) {
      yield* service.tail({ ...query, partition: readable(query.partition) }, signal);
    },
    tailEnd: async (partition, after) => await service.tailEnd(readable(partition), after),
  };
}

type Refused = { readonly ok: false; readonly error: ErrorShape };

/** One outcome for each, in order: a request brings what many callers ask for, and one of them costs the others nothing. */
async function eachOrRefusal<Asked, Outcome>(
  asked: readonly Asked[],
  allow: (one: Asked) => Asked,
  ask: (allowed: Asked[]) => Promise<Outcome[]>,
): Promise<(Outcome | Refused)[]> {
  const outcomes: (Outcome | Refused)[] = [];
  const allowed: Asked[] = [];
  const places: number[] = [];
  for (const [i, one] of asked.entries()) {
    try {
      allowed.push(allow(one));
      places.push(i);
    } catch (thrown) {
      outcomes[i] = { ok: false, error: toMendlogError(thrown).toShape() };
    }
  }
  const answered = allowed.length === 0 ? [] : await ask(allowed);
  for (const [i, outcome] of answered.entries()) outcomes[places[i] as number] = outcome;
  return outcomes;
}

/** The name that the cluster has for a partition. Throws BAD_REQUEST where it is too long. */
export function fullName({ prefix }: Identity, partition: string): string {
  const name = prefix + partition;
  if (prefix !== '') checkPartitionName(name);
  return name;
}

/**
 * Throws FORBIDDEN. What a token may write to a partition is worked out once, and looked at for each record: of as many as
 * come, that is the only cost.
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
    if (writes.size >= KNOWN_MAX) writes.clear();
    writes.set(partition, allowed);
  }
  return allowed;
}

function operationOf(bytes: Uint8Array, start: number): keyof typeof WRITES {
  if (!frameHasKey(bytes, start) || frameAppendKeyAt(bytes, start) > 0) return 'append';
  return frameIsTombstone(bytes, start) ? 'delete' : 'put';
}
