/**
 * Looks up what earlier sends of an append have left. All attempts of an append have the same append key, which the
 * coordinator reads from a quorum. It does so to settle an attempt whose outcome is unknown, and before it writes a retry
 * that has no turn (pipelined-append-turns.ts). It finds one of the following:
 *
 *   - A record. Settling completes it if it is that very attempt, by making sure that enough replicas hold it. So does
 *     a first retry. Later retries write a new record, because an intermediate attempt may be on a replica that was
 *     not queried, and the highest attempt wins.
 *   - A trimmed record. It may have been consumed, so the append returns its former version.
 *   - Nothing. A retry is written as a new record.
 *
 * Example: attempt 0 is stored on replica A as counter 8, and times out. Settling finds that record, has read repair
 * copy it to B, and returns counter 8 without writing anything new.
 *
 * A group of several appends is completed or rewritten as a unit, so that its counters stay consecutive.
 *
 * Quorum reads return only records that a majority holds, and trimming such a record leaves a majority that remembers
 * it. So a trimmed record that only a minority can have held was never consumed, and is rewritten. If the quorum's
 * responses do not show whether a majority held it, all replicas are queried. If that is inconclusive too, as after a
 * change of members, settling and a first retry report an unknown outcome. Later retries write a new record, as they do
 * beside one that is not trimmed. Otherwise an idempotency key could never be used again.
 */

import { BufferViews } from '../../common/bytes.ts';
import { type ErrorDetails, MendlogError, reasonOf, toMendlogError } from '../../errors/mendlog-error.ts';
import { itemsOf, type PackedGroup } from '../../protocol/packed.ts';
import { isSerialPartition } from '../../record/partition-name.ts';
import { frameHasKey, frameKey, frameKeyAt, frameVersion } from '../../record/record.ts';
import { APPEND_NAMESPACE } from '../../record/record-key.ts';
import type { Version } from '../../record/versions-and-ids.ts';
import { acknowledgementsNeeded, type Level, majorityOf, type ReplicaSet } from '../consistency-levels.ts';
import type { KeyQuery } from '../key-reads/key-read-ports.ts';
import type { KeyOutcome, ReadRepairMode } from '../key-reads/key-read-request.ts';
import type { TrimmedAppend } from '../key-reads/key-winner.ts';
import type { KeyReadCoordinator } from '../key-reads/read-and-repair-keys.ts';
import { joinGroups } from './join-groups.ts';
import type { WriteCoordinator } from './write-coordinator.ts';
import type { WriteRequest } from './write-queue.ts';
import { checkDrafts, refusedWrite, type WriteOutcome } from './write-request.ts';

/** A group that consists of retried appends. */
interface RetriedGroup {
  /** The group's index in the request. */
  readonly group: number;
  readonly appends: readonly RetriedAppend[];
}

interface RetriedAppend {
  readonly question: KeyQuery;
  /** The attempt whose record stands for this send, if any. */
  readonly completes: number | undefined;
}

/**
 * Extracts the append keys of a group that needs a lookup. `place` is the group's index in the request. Returns
 * undefined, without copying a key, in the common case that the group is not a retry.
 */
function retriedGroup(group: PackedGroup, place: number, settles = false): RetriedGroup | undefined {
  if (group.turn !== undefined || !frameHasKey(group.bytes)) return undefined;
  if (!settles && frameKeyAt(group.bytes, 0).attempt === 0) return undefined;
  const appends: RetriedAppend[] = [];
  for (const draft of itemsOf(group)) {
    const { key, attempt } = frameKey(draft) ?? {};
    if (key?.[0] !== APPEND_NAMESPACE || (attempt === 0 && !settles)) return undefined;
    const completes = settles ? attempt : attempt === 1 ? 0 : undefined;
    appends.push({ question: { partition: group.partition, key }, completes });
  }
  return { group: place, appends };
}

/** The outcome of settling a group that must be written again. */
function missingAppends(): WriteOutcome {
  const why = 'this attempt of the appends is not stored';
  return refusedWrite(new MendlogError('NOT_FOUND', why, { details: { isMissing: true } }));
}

/** The result of looking up earlier attempts: the existing version, or what to do instead. */
type Found = { readonly version: Version } | 'rewrite' | 'unclear' | MendlogError;

export class AppendDeduplication {
  readonly #writes: Pick<WriteCoordinator, 'submit'>;
  readonly #reads: Pick<KeyReadCoordinator, 'submit'>;
  readonly #replicaSet: (partition: string) => ReplicaSet;
  /** Lookups in arrival order, each with a callback to run once all earlier ones have finished. */
  readonly #lookups: { end?: () => void }[] = [];

  constructor(
    writes: Pick<WriteCoordinator, 'submit'>,
    reads: Pick<KeyReadCoordinator, 'submit'>,
    replicaSet: (partition: string) => ReplicaSet,
  ) {
    this.#writes = writes;
    this.#reads = reads;
    this.#replicaSet = replicaSet;
  }

  /**
   * Writes groups of records, one partition per group. A retried append is first looked up, and written only if no
   * earlier attempt can stand for it. Calls `respond` once, with an outcome for each group in order.
   */
  write(request: WriteRequest, respond: (outcomes: WriteOutcome[]) => void): void {
    if (request.areErasers === true || request.areDecided === true) {
      this.#writes.submit(request, respond);
      return;
    }
    const { groups, settles } = request;
    const first: number[] = [];
    const retried: RetriedGroup[] = [];
    const outcomes = new Array<WriteOutcome>(groups.length);
    const views = new BufferViews();
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i] as PackedGroup;
      try {
        checkDrafts(group, views.of(group));
        const retry = retriedGroup(group, i, settles);
        // The owner of a serial partition finds earlier attempts itself.
        if (settles && (retry === undefined || isSerialPartition(group.partition)))
          outcomes[i] = missingAppends();
        else if (retry === undefined) first.push(i);
        else retried.push(retry);
      } catch (thrown) {
        outcomes[i] = refusedWrite(toMendlogError(thrown));
      }
    }
    // The common case: no retried or invalid groups, so there are no outcomes to merge.
    if (first.length === groups.length) {
      this.#writes.submit(request, respond);
      return;
    }
    let open = 1;
    const done = () => {
      if (--open === 0) respond(outcomes);
    };
    const rewrite = (indexes: readonly number[]) => {
      if (indexes.length === 0) return;
      open++;
      const joined = joinGroups(indexes.map((i) => groups[i] as PackedGroup));
      this.#writes.submit({ ...request, groups: joined.groups }, (ofJoined) => {
        const written = joined.split(ofJoined);
        for (const [position, i] of indexes.entries()) outcomes[i] = written[position] as WriteOutcome;
        done();
      });
    };
    rewrite(first);
    if (retried.length > 0) {
      open++;
      this.#lookUp(request, retried, (found) => {
        const missing = retried.flatMap(({ group }) => (found.has(group) ? [] : [group]));
        if (settles) for (const i of missing) outcomes[i] = missingAppends();
        else rewrite(missing);
        for (const [i, outcome] of found) outcomes[i] = outcome;
        done();
      });
    }
    done();
  }

  /**
   * Looks up the earlier attempts of retried groups. Calls `respond` with the outcomes, by group index, of the groups
   * that must not be rewritten. Lookups finish in arrival order, so that pipelined appends still get ascending
   * versions.
   */
  #lookUp(
    request: WriteRequest,
    groups: readonly RetriedGroup[],
    respond: (outcomes: Map<number, WriteOutcome>) => void,
  ): void {
    const outcomes = new Map<number, WriteOutcome>();
    const lookup: { end?: () => void } = {};
    this.#lookups.push(lookup);
    let open = groups.length;
    const end = (group: number, found: Found) => {
      const outcome = this.#outcomeOf(request, (request.groups[group] as PackedGroup).partition, found);
      if (outcome !== undefined) outcomes.set(group, outcome);
      if (--open > 0) return;
      lookup.end = () => respond(outcomes);
      while (this.#lookups[0]?.end !== undefined) this.#lookups.shift()?.end?.();
    };
    const byFirst = new Map(groups.map((one) => [one.appends[0] as RetriedAppend, one]));
    this.#find(request, [...byFirst.keys()], (first, found) => {
      const { group, appends } = byFirst.get(first) as RetriedGroup;
      // Without its first record a group is rewritten whatever else exists, so the rest need no lookup.
      if (appends.length === 1 || versionOf(found) === undefined) return end(group, found);
      const results = new Map([[first, found]]);
      this.#find(request, appends.slice(1), (append, result) => {
        if (results.set(append, result).size < appends.length) return;
        end(group, foundOfGroup(appends.map((one) => results.get(one) as Found)));
      });
    });
  }

  #find(
    request: WriteRequest,
    appends: readonly RetriedAppend[],
    end: (append: RetriedAppend, found: Found) => void,
  ): void {
    for (const mayComplete of [true, false]) {
      const alike = appends.filter(({ completes }) => (completes !== undefined) === mayComplete);
      // A record is completed once read repair has put it on a quorum.
      const repair = mayComplete ? 'blocking' : 'off';
      if (alike.length > 0) this.#query(request, alike, { repair, ofAll: false }, end);
    }
  }

  /** Queries as many replicas as the request needs, then all replicas for inconclusive appends. */
  #query(
    request: WriteRequest,
    appends: readonly RetriedAppend[],
    { repair, ofAll }: { readonly repair: ReadRepairMode; readonly ofAll: boolean },
    end: (append: RetriedAppend, found: Found) => void,
  ): void {
    const questions = appends.map(({ question }) => question);
    // @mutation attempt-not-completed
    const levelOf = (partition: string) => (ofAll ? 'ALL' : this.#levelOf(request, partition));
    const partitions = [...new Set(questions.map(({ partition }) => partition))];
    const levels = (): string => JSON.stringify(partitions.map(levelOf));
    const submitted = levels();
    this.#reads.submit({ questions, levelOf, repair, caller: request.caller }, (outcomes) => {
      // A membership change during the lookup has altered which read level covers the write's quorum. Look up again.
      // @mutation level-outlives-joint-phase
      if (levels() !== submitted) return this.#query(request, appends, { repair, ofAll }, end);
      const unclear: RetriedAppend[] = [];
      for (const [i, append] of appends.entries()) {
        const found = this.#foundOf(outcomes[i] as KeyOutcome, append, request);
        if (found === 'unclear' && !ofAll) unclear.push(append);
        else end(append, found === 'unclear' && append.completes === undefined ? 'rewrite' : found);
      }
      if (unclear.length > 0) this.#query(request, unclear, { repair, ofAll: true }, end);
    });
  }

  #foundOf(
    outcome: KeyOutcome,
    { question: { partition }, completes }: RetriedAppend,
    request: WriteRequest,
  ): Found {
    if (!outcome.ok) return MendlogError.fromShape(outcome.error);
    const { frame, trimmed } = outcome;
    const attempt = frame === undefined ? trimmed?.attempt : frameKeyAt(frame, 0).attempt;
    // @mutation settle-takes-older-attempt
    if (attempt === undefined || (request.settles === true && attempt < (completes ?? 0))) return 'rewrite';
    if (frame !== undefined) return completes === undefined ? 'rewrite' : { version: frameVersion(frame) };
    const { version, holders, strangers } = trimmed as TrimmedAppend;
    if (version.counter > 0 && holders >= this.#needed(request, partition)) return { version };
    const { length, sizes = [length] } = this.#replicaSet(partition);
    return length - strangers < majorityOf(Math.min(...sizes)) ? 'rewrite' : 'unclear';
  }

  /** The read level that queries as many replicas as the write needs, and at least a majority. */
  #levelOf(request: WriteRequest, partition: string): Level {
    const level = request.levelOf(partition);
    if (level === 'ANY' || this.#needed(request, partition) === majorityOf(this.#replicaSet(partition)))
      return 'QUORUM';
    return typeof level === 'string' ? level : { r: level.w, w: level.w };
  }

  #needed({ levelOf }: WriteRequest, partition: string): number {
    const replicas = this.#replicaSet(partition);
    return Math.max(acknowledgementsNeeded(levelOf(partition), replicas), majorityOf(replicas));
  }

  /** Converts the result of a lookup to the group's outcome. Returns undefined if the group must be written. */
  #outcomeOf(request: WriteRequest, partition: string, found: Found): WriteOutcome | undefined {
    if (found === 'rewrite') return undefined;
    if (found === 'unclear')
      return refusedWrite(unknownOutcome('it may have been trimmed, and too few replicas remember it'));
    if (found instanceof MendlogError) {
      const replicas = this.#replicaSet(partition);
      const needsMajority =
        acknowledgementsNeeded(request.levelOf(partition), replicas) >= majorityOf(replicas);
      const details = { lookupError: found.code, needsMajority };
      return refusedWrite(unknownOutcome(`${found.code}: ${reasonOf(found)}`, details));
    }
    const { counter, origin } = found.version;
    const [acks, level] = [this.#needed(request, partition), request.levelOf(partition)];
    return { ok: true, firstCounter: counter, origin, acks, level };
  }
}

function versionOf(found: Found): Version | undefined {
  return typeof found === 'object' && 'version' in found ? found.version : undefined;
}

/**
 * Combines the lookups of a group's records. A group is complete only if all its records were found, with the
 * consecutive versions of one attempt.
 */
function foundOfGroup(all: readonly Found[]): Found {
  const failure = all.find((found) => found === 'unclear' || found instanceof MendlogError);
  if (failure !== undefined) return failure;
  const versions = all.map(versionOf);
  const [first] = versions;
  if (first === undefined) return 'rewrite';
  const isWhole = versions.every(
    (one, i) => one?.counter === first.counter + i && one.origin === first.origin,
  );
  return isWhole ? { version: first } : 'rewrite';
}

function unknownOutcome(why: string, details: ErrorDetails = {}): MendlogError {
  return new MendlogError(
    'WRITE_TIMEOUT',
    `the outcome of an earlier attempt of this append is unknown (${why})`,
    { details },
  );
}
