/** Executes the writes of every kind that reach this node for a serial partition, by handing them to its owner. */
import { hash } from 'node:crypto';
import {
  decodePacked,
  draftFloor,
  encodeDrafts,
  frameCounter,
  frameIsTombstone,
  itemsOf,
  MendlogError,
  newAppendDrafts,
  type PackedGroup,
  packItems,
  readDraft,
  toMendlogError,
} from '@mendlog/core';
import { refusalDuringRestore } from '@mendlog/core/cluster';
import {
  type ConditionalWrite,
  checkConditionalWrite,
  type DraftKey,
  draftKeysOf,
  type KeyUse,
  type SerialOutcome,
  type SerialRequest,
  slotPositionOf,
} from '@mendlog/core/extensions';
import {
  acknowledgementsNeeded,
  majorityOf,
  refusedWrite,
  tooFewReplicas,
  type WriteLevel,
} from '@mendlog/core/quorum';
import type { KeyedAppend, KeyedResult } from '../../protocol/record-service.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { KeyNames } from '../idempotency/key-names.ts';
import type { OwnerPorts } from './owner-ports.ts';
import { outcomeUnknown } from './partition-owner.ts';
import type { PartitionOwners } from './partition-owners.ts';

export interface SerialWritesOptions extends Uses<'peers' | 'placement' | 'catalog' | 'records' | 'levelOf'> {
  readonly owners: PartitionOwners;
  readonly ports: Pick<OwnerPorts, 'runtime' | 'publish'>;
  readonly keyNames: KeyNames;
}

interface WriteExtras {
  /** Whether a token claims the floor in the first draft. By default, that is so if the write names a token. */
  readonly byToken?: boolean | undefined;
  readonly batchHash?: string | undefined;
}

export class SerialWrites {
  readonly #options: SerialWritesOptions;

  constructor(options: SerialWritesOptions) {
    this.#options = options;
  }

  /** Executes a write with conditions. Never rejects. */
  async write(
    write: ConditionalWrite,
    caller: RequestCaller,
    { byToken = write.token !== undefined, batchHash }: WriteExtras = {},
  ): Promise<SerialOutcome> {
    try {
      checkConditionalWrite(write);
      const refusal = refusalDuringRestore(write.partition, this.#options.catalog.optionsOf(write.partition));
      if (refusal !== undefined) throw refusal;
      const { bytes, idempotencyKey: key } = write;
      const lookup = key === undefined ? undefined : this.#options.keyNames.lookUp(write.token);
      if (lookup !== undefined) await lookup;
      const level = this.#levelOf(write);
      const counter = draftFloor(new DataView(bytes.buffer), bytes.byteOffset);
      const request: SerialRequest = {
        write,
        caller,
        keys: draftKeysOf(write),
        floor: { counter, byToken },
        once: key === undefined ? undefined : this.#useOf(write, key, batchHash),
      };
      const outcome = await this.#options.owners.write(request);
      return outcome.ok && level !== 'QUORUM' ? await this.#spread(request, outcome, level) : outcome;
    } catch (thrown) {
      return refusedWrite(toMendlogError(thrown));
    }
  }

  /** Executes a group of erasers. They have their victims' append keys, but must not count as repeats. */
  async writeErasers(write: PackedGroup, caller: RequestCaller): Promise<SerialOutcome> {
    this.#expectAlive(write.partition, 'QUORUM');
    return await this.#options.owners.write({ write, caller, keys: Array.from(write.ends, () => undefined) });
  }

  /** Executes an append with an idempotency key. Rejects like a write. */
  async appendOnce(append: KeyedAppend, caller: RequestCaller): Promise<KeyedResult> {
    const { partition, values, key: idempotencyKey, token, consistency, batchHash } = append;
    const drafts = newAppendDrafts(this.#options.ports.runtime, partition, values);
    const group = decodePacked(encodeDrafts([{ partition, drafts, floor: 0 }]))[0] as PackedGroup;
    const outcome = await this.write({ ...group, idempotencyKey, token, consistency }, caller, { batchHash });
    if (outcome.ok) return outcome;
    throw MendlogError.fromShape(outcome.error);
  }

  #useOf(write: ConditionalWrite, key: string, batchHash: string | undefined): KeyUse {
    const [{ partition, token }, { keyNames }] = [write, this.#options];
    const nameOf = (one: string) => keyNames.byToken({ partition, token, key: one });
    const given = slotPositionOf(key);
    if (given === undefined)
      return { ...keyNames.of({ partition, token, key }), hash: hashOf(write), batchHash };
    // Such a key is stored only in its slot, which saves two hashes.
    const position = { slot: nameOf(given.slot), sequence: given.sequence, ownName: () => nameOf(key) };
    return { name: `${position.slot}:${position.sequence}`, hash: '', position };
  }

  /**
   * Returns the write's level, raised to QUORUM. Throws UNAVAILABLE or TOO_FEW_NODES if it cannot be met now, because a
   * failure after the proposal would leave the outcome unknown.
   */
  #levelOf({ partition, consistency }: ConditionalWrite): WriteLevel {
    const requested = this.#options.levelOf(partition, consistency);
    const replicas = this.#options.placement.replicaSet(partition);
    const level = acknowledgementsNeeded(requested, replicas) > majorityOf(replicas) ? requested : 'QUORUM';
    this.#expectAlive(partition, level);
    return level;
  }

  #expectAlive(partition: string, level: WriteLevel): void {
    const { peers, placement } = this.#options;
    const replicas = placement.replicaSet(partition);
    const needed = acknowledgementsNeeded(level, replicas);
    if (replicas.filter((node) => peers.isAlive(node)).length < needed)
      throw tooFewReplicas(peers, replicas, needed);
  }

  /**
   * Stores a published write's records on more than a majority. This happens after its batch, so that a slow replica
   * holds up only the writes that need it. The record that has replaced one of them is stored in its place. If one is
   * gone, as after a trim, the outcome stays that of a majority.
   */
  async #spread(
    { write: { partition, ends }, keys }: SerialRequest,
    written: KeyedResult,
    level: WriteLevel,
  ): Promise<SerialOutcome> {
    const { records, ports, placement } = this.#options;
    const { firstCounter: counter, origin } = written;
    const range = {
      from: { counter, origin },
      to: { counter: counter + ends.length - 1, origin },
      limit: ends.length,
    };
    try {
      const { frames } = await records.scan(partition, range, 'QUORUM');
      const found = new Map(frames.map((frame) => [frameCounter(frame), frame]));
      const frameOf = async (key: DraftKey | undefined, i: number): Promise<Uint8Array | undefined> => {
        if (found.has(counter + i) || key === undefined) return found.get(counter + i);
        const [read] = await records.readKeys([{ partition, key: key.key }], 'QUORUM');
        if (read?.ok === false) throw MendlogError.fromShape(read.error);
        return read?.frame;
      };
      // @mutation replaced-write-not-spread
      const current = (await Promise.all(keys.map(frameOf))).filter((frame) => frame !== undefined);
      await Promise.all(current.map((frame) => ports.publish(packItems(partition, [frame]), level)));
      if (current.length < keys.length) return written;
      return { ...written, level, acks: acknowledgementsNeeded(level, placement.replicaSet(partition)) };
    } catch (thrown) {
      return refusedWrite(outcomeUnknown(toMendlogError(thrown)));
    }
  }
}

/** Hashes a write's keys and values, but not its conditions. For appends, it equals the hash in append-once-per-key.ts. */
function hashOf(write: PackedGroup): string {
  const parts: Uint8Array[] = [];
  for (const draft of itemsOf(write)) {
    const { key, value } = readDraft(draft);
    const what =
      key === undefined ? '' : `${frameIsTombstone(draft) ? 'delete' : 'put'}${JSON.stringify(key)}`;
    parts.push(Buffer.from(`${what}${value.length}:`), value);
  }
  return hash('sha256', Buffer.concat(parts), 'base64url').slice(0, 24);
}
