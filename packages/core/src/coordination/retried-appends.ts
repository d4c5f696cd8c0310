/**
 * Appends that are made again. Before anything is written a read quorum is asked what earlier attempts have left:
 *
 *   a record          the first retry completes it, which is to say that enough replicas hold it before it is
 *                     acknowledged; later ones write anew, since a record of an attempt between may lie on a replica that
 *                     was not asked, and of the records of one append key the highest attempt stays
 *   one that a trim   it was there, and may have been consumed: the append is answered with the version that it had
 *   has taken
 *   nothing           the record is written anew
 *
 * Whoever reads at a quorum is shown only what a majority holds, and whoever trims what a majority held leaves a majority
 * that remembers it. So one that fewer replicas can have held was consumed by nobody, and is written anew. Where what is
 * remembered does not tell, all replicas are asked; where they do not, the outcome is unknown.
 */
import { acknowledgementsNeeded, majorityOf } from '../consistency.js';
import { MendlogError } from '../errors.js';
import type { PackedGroup } from '../protocol/packed.js';
import { frameHasKey, frameKey, frameKeyAt, frameVersion } from '../record.js';
import type { Version } from '../version.js';
import type { KeyQuery } from './key-read-ports.js';
import type { KeyOutcome, ReadRepairMode } from './key-read-request.js';
import type { KeyReads } from './key-reads.js';
import { refusedWrite, type WriteOutcome } from './write.js';
import type { WriteRequest } from './write-queue.js';

/** A group that is one append, made again. */
export interface RetriedAppend {
  /** Its place in the request. */
  readonly group: number;
  readonly question: KeyQuery;
  readonly isFirstRetry: boolean;
}

/** Undefined where the group is anything else, as nearly all are: their keys are not copied. */
export function retriedAppend(group: PackedGroup, place: number): RetriedAppend | undefined {
  if (group.ends.length !== 1) return undefined;
  const draft = group.bytes;
  if (!frameHasKey(draft) || frameKeyAt(draft, 0).attempt === 0) return undefined;
  const { key, attempt } = frameKey(draft) ?? {};
  return key && { group: place, question: { partition: group.partition, key }, isFirstRetry: attempt === 1 };
}

/** What has become of an append so far: where it is, or that it is to be written anew. */
type Found = { readonly version: Version } | 'anew' | 'unclear' | MendlogError;

export class EarlierAttempts {
  readonly #reads: Pick<KeyReads, 'submit'>;
  readonly #replicaSet: (partition: string) => readonly string[];
  /** Look-ups in the order in which they came, each with what is to be done when those before it are over. */
  readonly #turns: { end?: () => void }[] = [];

  constructor(reads: Pick<KeyReads, 'submit'>, replicaSet: (partition: string) => readonly string[]) {
    this.#reads = reads;
    this.#replicaSet = replicaSet;
  }

  /**
   * Calls back with the outcomes of those that are not to be written, by group. Look-ups end in the order in which they
   * came, so that what follows in a pipeline gets the higher version still.
   */
  lookUp(
    request: WriteRequest,
    appends: readonly RetriedAppend[],
    answer: (outcomes: Map<number, WriteOutcome>) => void,
  ): void {
    const outcomes = new Map<number, WriteOutcome>();
    const turn: { end?: () => void } = {};
    this.#turns.push(turn);
    let open = appends.length;
    const end = ({ group, question }: RetriedAppend, found: Found) => {
      const outcome = this.#outcomeOf(request, question, found);
      if (outcome !== undefined) outcomes.set(group, outcome);
      if (--open > 0) return;
      turn.end = () => answer(outcomes);
      while (this.#turns[0]?.end !== undefined) this.#turns.shift()?.end?.();
    };
    for (const isFirstRetry of [true, false]) {
      const alike = appends.filter((append) => append.isFirstRetry === isFirstRetry);
      // What a first retry finds is final only once enough replicas have it.
      const repair = isFirstRetry ? 'blocking' : 'off';
      if (alike.length > 0) this.#ask(request, alike, { repair, ofAll: false }, end);
    }
  }

  /** Asks as many replicas as the request needs, and then all of them of what is not clear. */
  #ask(
    request: WriteRequest,
    appends: readonly RetriedAppend[],
    { repair, ofAll }: { readonly repair: ReadRepairMode; readonly ofAll: boolean },
    end: (append: RetriedAppend, found: Found) => void,
  ): void {
    const questions = appends.map(({ question }) => question);
    const levelOf = (partition: string) => {
      const replicas = ofAll ? this.#replicaSet(partition).length : this.#needed(request, partition);
      return { r: replicas, w: replicas };
    };
    this.#reads.submit({ questions, levelOf, repair, caller: request.caller }, (outcomes) => {
      const unclear: RetriedAppend[] = [];
      for (const [i, append] of appends.entries()) {
        const found = this.#foundOf(outcomes[i] as KeyOutcome, append, request);
        if (found === 'unclear' && !ofAll) unclear.push(append);
        else end(append, found);
      }
      if (unclear.length > 0) this.#ask(request, unclear, { repair, ofAll: true }, end);
    });
  }

  #foundOf(
    outcome: KeyOutcome,
    { question: { partition }, isFirstRetry }: RetriedAppend,
    request: WriteRequest,
  ): Found {
    if (!outcome.ok) return MendlogError.fromShape(outcome.error);
    const { frame, trimmed } = outcome;
    if (frame !== undefined) return isFirstRetry ? { version: frameVersion(frame) } : 'anew';
    if (trimmed === undefined) return 'anew';
    const { version, holders, strangers } = trimmed;
    if (version.counter > 0 && holders >= this.#needed(request, partition)) return { version };
    const replicas = this.#replicaSet(partition).length;
    return replicas - strangers < majorityOf(replicas) ? 'anew' : 'unclear';
  }

  #needed({ levelOf }: WriteRequest, partition: string): number {
    const replicas = this.#replicaSet(partition).length;
    return Math.max(acknowledgementsNeeded(levelOf(partition), replicas), majorityOf(replicas));
  }

  /** Undefined where it is to be written. */
  #outcomeOf(request: WriteRequest, { partition }: KeyQuery, found: Found): WriteOutcome | undefined {
    if (found === 'anew') return undefined;
    if (found === 'unclear')
      return refusedWrite(untold('it may have been trimmed, and too few replicas remember it'));
    if (found instanceof MendlogError) return refusedWrite(untold(`${found.code}: ${found.message}`));
    const { counter, origin } = found.version;
    const [acks, level] = [this.#needed(request, partition), request.levelOf(partition)];
    return { ok: true, firstCounter: counter, origin, acks, level };
  }
}

function untold(why: string): MendlogError {
  return new MendlogError(
    'WRITE_TIMEOUT',
    `the append was made before, and what became of it cannot be told (${why})`,
  );
}
