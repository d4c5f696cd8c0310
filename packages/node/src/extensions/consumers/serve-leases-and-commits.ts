/**
 * Serves consumers: their leases, commits, resets and listing. The coordinator of the consumers' partition does
 * this, one call at a time per consumer.
 */

import { LIMITS, MendlogError, parseRecordId } from '@mendlog/core';
import { CONSUMER_LEASE_MS, CONSUMERS_PARTITION, ConsumerLeases, limitError } from '@mendlog/core/extensions';
import { AT_END, atTime, type Cursor, cursorAt } from '@mendlog/transport/tail';
import { KeyedMutex } from '../../common/keyed-mutex.ts';
import { type OriginalCaller, originalCallerOf } from '../../protocol/identity.ts';
import { LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';
import {
  ConsumerStore,
  consumerId,
  type IdsRequest,
  type KeyedPattern,
  mergePages,
  PATTERN_GENERATION,
  type Progress,
  partitionOf,
  READ_CONSUMERS_MAX,
  type StoredConsumer,
} from './consumer-store.ts';
import { newPosition } from './first-run.ts';
import { LeaseElection } from './lease-election.ts';
import { LeasePolls } from './lease-polls.ts';
import type { ConsumerState, RenewRequest } from './messages.ts';
import { type Heads, partitionHeads } from './partition-heads.ts';
import { PatternConsumers } from './pattern-consumers.ts';
import type { ConsumerPeers } from './peer-calls.ts';
import { committed, isAhead, type Lease, leaseOf, missedOf, refusalOf } from './positions.ts';
import { ReplicaStores } from './replica-stores.ts';
import { selectedIds } from './selected-partitions.ts';

export interface ConsumerRegistryOptions
  extends Uses<'runtime' | 'store' | 'placement' | 'catalog' | 'records' | 'survey' | 'recovery'> {
  readonly peers: ConsumerPeers;
  readonly drops: { droppedTo(partition: string): Promise<number> };
}

interface Named {
  readonly partitionId: string;
  readonly name: string;
}

type Holder = Pick<Progress, 'principal' | 'owner' | 'leaseMs'>;
type Start = RenewRequest['from'];

/** The batch size for removing consumers of dropped partitions. A cleanup stops once it has removed this many. */
export const RECLAIMED_MAX = 256;

export class ConsumerRegistry {
  readonly stored: ConsumerStore;
  readonly polls: LeasePolls;
  readonly election: LeaseElection;
  readonly patterns: PatternConsumers;
  readonly #options: ConsumerRegistryOptions;
  readonly #leases = new ConsumerLeases();
  readonly #mutex = new KeyedMutex();
  #makingRoom: Promise<boolean> | undefined;

  constructor(options: ConsumerRegistryOptions) {
    this.#options = options;
    this.stored = new ConsumerStore(options.records);
    this.polls = new LeasePolls({ ...options, stored: this.stored, leases: this.#leases });
    this.election = new LeaseElection({ ...options, leases: this.#leases });
    this.patterns = new PatternConsumers({
      ...options,
      stored: this.stored,
      stores: new ReplicaStores(options),
      polls: this.polls,
      isChanging: (id) => this.#mutex.count(id) > 0,
      ignoresTime: (positions) => this.#ignoresTime(positions),
      expectRoom: () => this.#expectRoom(),
    });
  }

  /**
   * Acquires, renews or releases a consumer's lease, and stores any commit. Creates the consumer if necessary. Resolves
   * to undefined if the caller does not get the lease.
   */
  renew(renewal: RenewRequest & OriginalCaller, caller: RequestCaller): Promise<Lease | undefined> {
    const { partitionId: partition, name, owner, leaseMs, generation, cursor, release } = renewal;
    const original = originalCallerOf(caller.identity, renewal);
    return this.#with(renewal, caller, async (id, found) => {
      const [tokens] = original.callerToken === null ? [] : await this.stored.restrictions([id], caller);
      const refusal = refusalOf(original, { partition, name, principal: found?.principal, tokens });
      if (refusal !== undefined) throw refusal;
      const isOwner = found?.owner === owner;
      const commit =
        generation === undefined || cursor === undefined
          ? undefined
          : { ...committed(cursor), state: undefined };
      if (generation !== undefined) {
        if (found?.generation !== generation) return undefined;
        // Refuse a commit whose cursor may have skipped imported records because of their time. An import is recorded
        // before it stores anything, so this check cannot miss one.
        if (renewal.hasUsedTime && (await this.#ignoresTime([[id, found.cursor]]))[0]) return undefined;
        // Accept a former owner's commit too, or two processes with slow handlers would repeat one batch for ever.
        if (!isOwner && cursor !== undefined && isAhead(cursor, found))
          await this.stored.write('progress', id, { ...found, ...commit }, caller);
        if (!isOwner) return undefined;
      }
      if (generation === undefined && this.patterns.isHeld(partition, name)) return undefined;
      if (!isOwner && !(await this.#mayGrant(id, found))) return undefined;
      const principal = found?.principal ?? original.callerPrincipal;
      const lease = { leaseMs, principal, owner: release === true ? undefined : owner };
      // A new consumer is stored with its owner, or another coordinator could find its lease free.
      const before = found ?? (await this.#create(renewal, renewal.from, lease, caller));
      const after = { ...before, ...commit, ...lease };
      if (commit !== undefined || after.owner !== before.owner || principal !== before.principal)
        await this.stored.write('progress', id, after, caller);
      const [ignoresTime = false] =
        generation === undefined ? await this.#ignoresTime([[id, after.cursor]]) : [];
      this.#leases.renew(id, this.#options.runtime.now());
      return leaseOf(after, ignoresTime, this.polls.droppedTo(partition));
    });
  }

  /** Whether the lease is free or has expired, and no other coordinator is granting it at the same time. */
  async #mayGrant(id: string, found: StoredConsumer | undefined): Promise<boolean> {
    const nowMs = this.#options.runtime.now();
    const owned = found?.owner === undefined ? undefined : found;
    const leaseMs = owned && (owned.leaseMs ?? CONSUMER_LEASE_MS);
    if (owned && !this.#leases.hasExpired(id, owned.version, nowMs, leaseMs)) return false;
    const counter = found === undefined ? 0 : parseRecordId(found.version).counter;
    // @mutation lease-without-vote
    const isWon = await this.election.isWon({ consumer: id, counter, leaseMs });
    if (!isWon || !owned) return isWon;
    // The vote may have waited for a slow replica. A commit of the owner during that time must not be overwritten.
    const [current] = await this.stored.read([id]);
    return current?.version === owned.version;
  }

  /**
   * Returns whether each consumer must read a store from its start if its cursor has no place there. Otherwise it skips
   * by the cursor's time, which would miss imported records. Always true for a consumer that retention waits for.
   */
  async #ignoresTime(
    positions: readonly (readonly [id: string, cursor: Cursor | undefined])[],
  ): Promise<boolean[]> {
    const { catalog } = this.#options;
    const placed = positions.filter(([, cursor]) => cursor?.places.length).map(([id]) => partitionOf(id));
    const importedMs = await this.stored.importedUntilMs(placed);
    return positions.map(([id, cursor]) => {
      const partition = partitionOf(id);
      const isAwaited = consumerId(partition, catalog.optionsOf(partition).waitFor ?? '') === id;
      return isAwaited || (importedMs[placed.indexOf(partition)] ?? 0) > (cursor?.timeMs ?? 0);
    });
  }

  /**
   * Moves a consumer to the partition's start, its end or a time in milliseconds, and creates it if necessary. A
   * process that is consuming follows at its next lease renewal.
   */
  async reset(named: Named, to: Start, caller: RequestCaller): Promise<ConsumerState> {
    const { partitionId } = named;
    const progress = await this.#with(named, caller, (_, found) =>
      found === undefined
        ? this.#create(named, to, {}, caller)
        : this.#start(named, to, { principal: found.principal }, caller),
    );
    this.patterns.revoke(partitionId, named.name);
    const heads = await partitionHeads(this.#options, [partitionId], caller);
    const [state] = await this.#states([[consumerId(partitionId, named.name), progress]], heads, caller);
    return state as ConsumerState;
  }

  /**
   * Restricts a consumer to the tokens with these IDs; null lifts the restriction. Either way, the consumer then belongs
   * to the next caller that runs it. Rejects with TOO_LARGE if the partition has too many restricted consumers.
   */
  restrict(named: Named, tokens: readonly string[] | null, caller: RequestCaller): Promise<void> {
    const { partitionConsumersMax: most } = LIMITS;
    return this.#with(named, caller, async (id, found) => {
      const prefix = consumerId(named.partitionId, '');
      const restricted = tokens === null ? [] : await this.stored.restricted(prefix, most, caller);
      if (restricted.length >= most && !restricted.includes(id))
        throw new MendlogError('TOO_LARGE', `a partition can have ${most} restricted consumers`);
      await this.stored.restrict(id, tokens, caller);
      if (found === undefined) return;
      // Revoke the lease: the owner's token may be excluded now, and its lease can last for an hour.
      const owner = tokens === null ? found.owner : undefined;
      await this.stored.write('progress', id, { ...found, principal: undefined, owner }, caller);
    }).finally(() => this.patterns.revoke(named.partitionId, named.name));
  }

  /** Deletes a consumer. Rejects with NOT_FOUND, or with BAD_REQUEST while a process is consuming. */
  remove(named: Named, caller: RequestCaller): Promise<void> {
    const { name } = named;
    return this.#with(named, caller, async (id, found) => {
      if (this.#isActive(id, found ?? {}))
        throw new MendlogError('BAD_REQUEST', `the consumer ${name} is active: stop its processes first`, {
          details: { isActive: true },
        });
      // A pattern that has no position counts as a consumer too, so any name that it covers removes it.
      const hasPattern = await this.patterns.forget(named.partitionId, name);
      if (found !== undefined) await this.stored.delete(id, caller);
      else if (!hasPattern) throw new MendlogError('NOT_FOUND', `the partition has no consumer ${name}`);
    });
  }

  /** A page of consumers, in order of `PARTITION/NAME`. The prefix is `PARTITION/`, or empty for all. */
  async list(
    request: IdsRequest,
    patterns: readonly KeyedPattern[],
    caller: RequestCaller,
  ): Promise<{ readonly consumers: ConsumerState[]; readonly next: string | undefined }> {
    const limit = Math.min(request.limit, READ_CONSUMERS_MAX);
    const [positions, selected] = await Promise.all([
      this.stored.ids({ ...request, limit }, caller),
      selectedIds(this.#options, patterns, request, caller),
    ]);
    const { ids, next } = mergePages([positions, selected], limit);
    const [found, heads] = await Promise.all([
      this.stored.read(ids, caller),
      partitionHeads(this.#options, [...new Set(ids.map(partitionOf))], caller),
    ]);
    const isSelected = new Set(selected.ids);
    const listed = ids.flatMap((id, i): [string, Progress][] => {
      const [progress, partition] = [found[i], partitionOf(id)];
      const [head, droppedTo] = [heads.get(partition)?.head, this.polls.droppedTo(partition)];
      const isEmpty = head !== undefined && head <= droppedTo;
      if (progress === undefined)
        return isSelected.has(id) && !isEmpty ? [[id, newPosition('start', undefined)]] : [];
      // A pattern's position outlives a drop, to continue if the name is written again.
      return progress.generation === PATTERN_GENERATION && isEmpty && droppedTo > 0 ? [] : [[id, progress]];
    });
    return { consumers: await this.#states(listed, heads, caller), next };
  }

  async #states(
    found: readonly (readonly [string, Progress])[],
    heads: Heads,
    caller: RequestCaller,
  ): Promise<ConsumerState[]> {
    const restrictions = await this.stored.restrictions(
      found.map(([id]) => id),
      caller,
    );
    return found.map(([id, progress], i) => {
      const [partitionId = '', name = ''] = id.split('/');
      const [tokens, known, isActive] = [
        restrictions[i],
        heads.get(partitionId),
        this.#isActive(id, progress),
      ];
      const { position } = progress;
      const lease = leaseOf(progress, false, this.polls.droppedTo(partitionId));
      // An active consumer may have handled more than it has committed, and learns of a gap by itself.
      const missed = isActive ? 0 : missedOf(lease, known?.trimmedTo ?? 0);
      return {
        partitionId,
        name,
        isActive,
        position,
        ...(tokens && { tokens }),
        lag: known && Math.max(0, known.head - Math.max(position, known.trimmedTo)),
        ...(missed > 0 && { missed }),
      };
    });
  }

  #isActive(id: string, { owner, leaseMs }: Holder): boolean {
    if (this.patterns.isRunning(partitionOf(id), id.slice(id.indexOf('/') + 1))) return true;
    return owner !== undefined && this.#leases.isRenewed(id, this.#options.runtime.now(), leaseMs);
  }

  #with<Result>(
    { partitionId, name }: Named,
    caller: RequestCaller,
    work: (id: string, found: StoredConsumer | undefined) => Promise<Result>,
  ): Promise<Result> {
    const id = consumerId(partitionId, name);
    return this.#mutex.run(id, async () => {
      const [found] = await this.stored.read([id], caller);
      return await work(id, found).finally(() => this.polls.invalidate(id));
    });
  }

  /** Creates a consumer. Rejects with TOO_LARGE if there are too many consumers. */
  async #create(named: Named, from: Start, lease: Holder, caller: RequestCaller): Promise<Progress> {
    const { partitionConsumersMax } = LIMITS;
    const prefix = consumerId(named.partitionId, '');
    const ids = await this.stored.firstIds({ prefix, limit: partitionConsumersMax }, caller);
    if (ids.length >= partitionConsumersMax)
      throw limitError({
        limit: 'partitionConsumers',
        partitionId: named.partitionId,
        max: partitionConsumersMax,
      });
    await this.#expectRoom();
    return await this.#start(named, from, lease, caller);
  }

  /**
   * Rejects with TOO_LARGE unless the cluster may have another consumer. The record count is only an upper bound: a
   * consumer takes two records, but so does a removed one until its tombstones are purged.
   */
  async #expectRoom(): Promise<void> {
    const { records = 0 } = this.#options.store.summary(CONSUMERS_PARTITION) ?? {};
    if (records < 2 * LIMITS.consumersMax) return;
    this.#makingRoom ??= this.#makeRoom().finally(() => {
      this.#makingRoom = undefined;
    });
    if (!(await this.#makingRoom)) throw limitError({ limit: 'consumers', max: LIMITS.consumersMax });
  }

  /** At the limit, removes stopped consumers of dropped partitions. Resolves to whether another may be created. */
  async #makeRoom(): Promise<boolean> {
    const { ids, used } = await this.stored.count();
    if (used < LIMITS.consumersMax) return true;
    let removed = 0;
    for (let at = 0; at < ids.length && removed < RECLAIMED_MAX; at += RECLAIMED_MAX)
      removed += await this.countReclaimable(ids.slice(at, at + RECLAIMED_MAX), (id) =>
        this.stored.delete(id).finally(() => this.polls.invalidate(id)),
      );
    return used - removed < LIMITS.consumersMax;
  }

  /**
   * Counts those of the given consumers that are inactive and whose partition was dropped, and calls `onEach` for them.
   * Takes up to RECLAIMED_MAX consumers.
   */
  async countReclaimable(ids: readonly string[], onEach?: (id: string) => Promise<void>): Promise<number> {
    const { catalog, survey } = this.#options;
    const partitions = ids.map(partitionOf);
    const heads = await partitionHeads(this.#options, [...new Set(partitions)], LOCAL_CALLER);
    const checks = ids.map(async (id, i) => {
      const partition = partitions[i] as string;
      const { head = 0, trimmedTo = 0 } = heads.get(partition) ?? {};
      // A consumer may be waiting for a partition that has never existed.
      if (head === 0 || head > trimmedTo || catalog.exists(partition)) return false;
      // Do not take the consumer's mutex: its holder may be waiting for this cleanup. If a consumer is removed just as
      // it gets an owner, the owner acquires its lease again.
      const [found] = await this.stored.read([id]);
      if (found === undefined || this.#isActive(id, found) || (await survey.isKnown(partition))) return false;
      await onEach?.(id);
      return true;
    });
    return (await Promise.all(checks)).filter(Boolean).length;
  }

  async #start(
    { partitionId, name }: Named,
    from: Start,
    lease: Holder,
    caller: RequestCaller,
  ): Promise<Progress> {
    const { records, runtime } = this.#options;
    const sinceMs = typeof from === 'number' ? from : undefined;
    let start: Pick<Progress, 'cursor' | 'position' | 'startsAfter'>;
    if (from === 'start') {
      // If no replica responds, assume that nothing was trimmed: reporting a false gap is better than missing a real one.
      const heads = await partitionHeads(this.#options, [partitionId], caller);
      start = { position: 0, startsAfter: heads.get(partitionId)?.trimmedTo ?? 0 };
    } else
      start = committed(
        await cursorAt(records.tails, partitionId, from === 'end' ? AT_END : atTime(from), caller.signal),
      );
    const progress = { ...start, ...lease, sinceMs, generation: runtime.randomUUID() };
    await this.stored.write('consumer', consumerId(partitionId, name), progress, caller);
    return progress;
  }
}
