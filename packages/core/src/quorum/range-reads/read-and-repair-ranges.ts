/**
 * Coordinates range reads: queries R replicas, repairs those that lack records, and responds.
 *
 *   page --> digests --all equal--------------------------------> respond
 *                    \-> listings --> frames --> keys --> repair --/
 *
 * The states of a read, called phases, are:
 *
 *   page       The nearest replica returns its records.
 *   digests    R - 1 other replicas hash the part of the range that the page covers. If all match, the page is final.
 *   listings   For the ranges that differ, R replicas list their versions and record hashes (listed-ranges.ts).
 *   frames     The listed records are fetched from replicas that hold them.
 *   keys       A record that some replica lacks may have been superseded there, so its key is read from a quorum.
 *   repair     The replicas are sent the records that they lack.
 *
 * Invariant: with blocking repair, every returned record is on a read quorum before the caller sees it. The
 * exception is a read that full or failing disks keep from repairing a quorum: it starts over without repair.
 *
 * Example, with R=2: A returns records 1 to 5, and B's digest of that range differs. B lists 1, 2, 4 and 5, so record 3
 * is sent to B, and the read returns all five once B has flushed it.
 *
 * An empty result is a valid response. A replica that fails or is slow is replaced while others remain. This is a
 * synchronous state machine: its methods are events, and all I/O goes through RangeReadPorts.
 */

import { LIMITS } from '../../common/limits.ts';
import { MendlogError, toMendlogError } from '../../errors/mendlog-error.ts';
import type { VersionRange } from '../../protocol/listing.ts';
import { type Caller, NO_DEADLINE, requestAbandoned } from '../caller.ts';
import { type Level, responsesNeeded } from '../consistency-levels.ts';
import type { KeyOutcome, ReadRepairMode } from '../key-reads/key-read-request.ts';
import type { KeyReadCoordinator } from '../key-reads/read-and-repair-keys.ts';
import { recordRepairs } from '../read-repair/pack-repairs.ts';
import { type Exclusion, isRepairRefused } from '../replicas-to-read.ts';
import { checkRangeResponse } from './check-range-response.ts';
import { type Lacking, ListedRanges } from './listed-ranges.ts';
import type { RangePage, RangeRequest, RangeResponse } from './range-messages.ts';
import type { RangeReadPorts } from './range-read-ports.ts';
import { type AdmittedRead, type Phase, RangeRead, type RangeReadResult } from './range-read-state.ts';

export interface RangeReadRequest {
  readonly partition: string;
  readonly ranges: readonly VersionRange[];
  readonly level: Level;
  readonly repair: ReadRepairMode;
  /** The deadline and cancellation of the request. Defaults to a caller that waits indefinitely. */
  readonly caller?: Caller | undefined;
}

interface Ask {
  readonly read: RangeRead;
  readonly node: string;
  /** What the replica was asked. Undefined for a read repair. */
  readonly question: RangeRequest | undefined;
}

export class RangeReadCoordinator {
  readonly #ports: RangeReadPorts;
  readonly #keys: Pick<KeyReadCoordinator, 'submit'>;
  readonly #reads = new Map<number, RangeRead>();
  readonly #requests = new Map<number, Ask>();
  #nextRead = 1;
  #nextRequest = 1;

  constructor(ports: RangeReadPorts, keys: Pick<KeyReadCoordinator, 'submit'>) {
    this.#ports = ports;
    this.#keys = keys;
  }

  get isIdle(): boolean {
    return this.#reads.size === 0;
  }

  isInFlight(id: number): boolean {
    return this.#reads.has(id);
  }

  /** Starts a read and returns its ID. Calls `respond` once, with an error or an outcome for each range in order. */
  submit(request: RangeReadRequest, respond: (result: RangeReadResult) => void): number {
    const id = this.#nextRead++;
    const { partition, ranges, level, repair, caller = NO_DEADLINE } = request;
    const end = (result: RangeReadResult) => {
      respond(result);
      if (result.ok && this.#ports.comparesAll()) this.#compareAll(request);
    };
    this.#place({ id, partition, ranges, level, repair, caller, end });
    return id;
  }

  /** Restarts all reads in a new membership epoch, because a quorum must not mix responses from two epochs. */
  onEpochChanged(): void {
    for (const read of [...this.#reads.values()]) {
      this.#close(read);
      this.#place(read.admitted);
    }
  }

  #place(read: Omit<AdmittedRead, 'replicas' | 'needed'>): void {
    try {
      const replicas = this.#ports.replicaSet(read.partition);
      const { id, partition, ranges, level, repair, caller, end } = read;
      const needed = responsesNeeded(level, replicas);
      this.#begin({ id, partition, ranges, level, repair, caller, end, replicas, needed });
    } catch (thrown) {
      read.end({ ok: false, error: toMendlogError(thrown).toShape() });
    }
  }

  /** Ends an abandoned read with REQUEST_TIMEOUT, without further queries or repairs. */
  cancel(id: number): void {
    const read = this.#reads.get(id);
    if (read !== undefined) this.#fail(read, requestAbandoned());
  }

  onResponse(id: number, response: RangeResponse): void {
    const ask = this.#take(id);
    if (ask?.question === undefined) return;
    const { read, node, question } = ask;
    this.#runStep(read, () => {
      try {
        checkRangeResponse(question, response);
      } catch {
        this.#excludeReplica(ask);
        return;
      }
      if (question.ask === 'frames' && response.ask === 'frames') {
        read.round?.fetched(node, question.versions, response);
        this.#fetch(read);
        return;
      }
      read.responses.set(node, response);
      if (response.ask === 'pages') this.#onPage(read, node, response.pages);
      else if (response.ask === 'digests' && read.responses.size + 1 >= read.needed) this.#compare(read);
      else if (response.ask === 'listings' && read.responses.size >= read.needed) this.#merge(read);
    });
  }

  /** Handles a failed request: the node did not respond, did not store a repair, or reported that it is recovering. */
  onFailure(id: number, why: Exclusion = 'failed'): void {
    const ask = this.#take(id);
    if (ask !== undefined) this.#runStep(ask.read, () => this.#excludeReplica(ask, why));
  }

  /** A node's store was replaced, so its earlier responses are void. The affected reads are restarted. */
  onStoreReplaced(node: string): void {
    for (const read of [...this.#reads.values()].filter((one) => one.concerns(node)))
      this.#runStep(read, () => {
        read.restart(node);
        this.#queryPage(read);
      });
  }

  onRepairStored(id: number): void {
    const ask = this.#take(id);
    if (ask !== undefined && ask.read.waiting.size === 0)
      this.#runStep(ask.read, () => this.#settle(ask.read, true));
  }

  /**
   * Handles the periodic check of an unfinished read: repeats its pending request on one more replica, if there is one.
   * If a fetch or repair is stuck, the ranges are listed again, preferably by other replicas.
   */
  onSlow(id: number): void {
    const read = this.#reads.get(id);
    if (read === undefined) return;
    if (read.caller.isCancelled) {
      this.#fail(read, requestAbandoned());
      return;
    }
    read.waitedMs += LIMITS.rangeReadCheckMs;
    if (read.isStuck()) {
      read.round = undefined;
      this.#runStep(read, () => this.#proceed(read));
      return;
    }
    const requested = [...read.waiting.values()];
    for (const { node } of requested) read.late.add(node);
    const [request] = requested.map((ask) => ask.question);
    const [node] = read.usable();
    if (node === undefined || request === undefined || request.ask === 'frames') return;
    this.#query(read, node, request);
  }

  onTimeout(id: number): void {
    const read = this.#reads.get(id);
    if (read === undefined) return;
    const waiting = [...read.waiting.values()].map(({ node }) => node).join(', ');
    this.#fail(
      read,
      new MendlogError('READ_TIMEOUT', `${waiting || 'the replicas'} did not respond in time`),
    );
  }

  #begin(admitted: AdmittedRead): void {
    if (this.#reads.size >= LIMITS.rangeReadsMax)
      throw new MendlogError('OVERLOADED', 'too many range reads are in progress; try again later');
    const { id, caller, needed } = admitted;
    if (caller.isCancelled) throw requestAbandoned();
    const read = new RangeRead(this.#ports, admitted);
    this.#reads.set(id, read);
    this.#ports.startTimers(id, caller.deadlineMs);
    this.#runStep(read, () => {
      if (read.open.length === 0) this.#respond(read);
      else if (read.usable().length < needed) throw read.tooFewLeft();
      else this.#queryPage(read);
    });
  }

  /**
   * Repeats a read on all live, in-sync replicas in the background, to repair them. Failures are left to anti-entropy.
   */
  #compareAll({ partition, ranges }: RangeReadRequest): void {
    const replicas = this.#ports.replicaSet(partition);
    const live = replicas.filter(
      (node) => this.#ports.isAlive(node) && this.#ports.isInSyncOn(partition, node),
    );
    const needed = live.length;
    if (needed < 2 || this.#reads.size >= LIMITS.rangeReadsMax) return;
    const how = {
      level: { r: needed, w: 1 },
      repair: 'blocking',
      caller: NO_DEADLINE,
      end: () => {},
    } as const;
    this.#begin({ id: this.#nextRead++, partition, ranges, replicas, needed, ...how });
  }

  /** Runs a step unless the read was abandoned. An error in the step fails the read. */
  #runStep(read: RangeRead, step: () => void): void {
    try {
      if (read.caller.isCancelled) throw requestAbandoned();
      step();
    } catch (thrown) {
      // If the read has already ended, the error came from the caller's callback.
      if (read.isOver) throw thrown;
      this.#fail(read, toMendlogError(thrown));
    }
  }

  #queryPage(read: RangeRead): void {
    this.#enter(read, 'page');
    this.#queryMore(read, 1, read.pagesRequest());
  }

  #onPage(read: RangeRead, node: string, pages: readonly RangePage[]): void {
    const request = read.digestsRequest(node, pages);
    this.#enter(read, 'digests');
    // @mutation scan-page-not-compared
    if (read.needed === 1) this.#compare(read);
    else this.#queryMore(read, read.needed - 1, request);
  }

  #compare(read: RangeRead): void {
    read.compareDigests();
    this.#proceed(read);
  }

  /** Requests listings for the ranges that have no outcome yet, or responds if all have one. */
  #proceed(read: RangeRead): void {
    read.checkBytes();
    if (read.open.length === 0) {
      this.#respond(read);
      return;
    }
    this.#enter(read, 'listings');
    for (const node of read.listers()) this.#query(read, node, read.listingsRequest());
  }

  #merge(read: RangeRead): void {
    const listings = read.takeListings();
    const responses = [...read.responses];
    this.#enter(read, 'frames');
    try {
      read.round = new ListedRanges(read.open, listings);
    } catch (thrown) {
      const { replica } = toMendlogError(thrown).details;
      if (typeof replica !== 'string') throw thrown;
      read.excluded.set(replica, 'failed');
      this.#proceed(read);
      return;
    }
    for (const [node, response] of responses)
      if (response.ask === 'listings' && response.frames !== undefined)
        read.round.cameWithListing(node, response.frames);
    this.#fetch(read);
  }

  /** Fetches the wanted records in rounds, trying the next holder for any that one cannot read. */
  #fetch(read: RangeRead): void {
    const round = read.round as ListedRanges;
    if (read.waiting.size > 0) return;
    const wanted = round.wanted();
    for (const [node, versions] of wanted) {
      for (let at = 0; at < versions.length; at += LIMITS.batchRecordsMax) {
        const part = versions.slice(at, at + LIMITS.batchRecordsMax);
        this.#query(read, node, { ask: 'frames', partition: read.partition, versions: part });
      }
    }
    if (wanted.size > 0) return;
    for (const node of round.makePages()) read.excluded.set(node, 'failed');
    // Corrupt records are always repaired, whatever the read repair mode.
    this.#sendRepairs(read, round.unreadable(), false);
    this.#lookUpKeys(read, round);
  }

  #lookUpKeys(read: RangeRead, round: ListedRanges): void {
    const keys = round.keysInDoubt();
    if (keys.length === 0) {
      this.#repair(read, round);
      return;
    }
    this.#enter(read, 'keys');
    const questions = keys.map((key) => ({ partition: read.partition, key }));
    // Pass the consistency level, not the number of replicas computed from it: the replication factor may have changed
    // since the read began.
    const { level, repair, caller } = read;
    this.#keys.submit({ questions, levelOf: () => level, repair, caller }, (outcomes) => {
      if (read.isOver || read.round !== round) return;
      this.#runStep(read, () => {
        round.replace(keys.map((key, i) => ({ key, frame: frameOf(outcomes[i]) })));
        this.#repair(read, round);
      });
    });
  }

  #repair(read: RangeRead, round: ListedRanges): void {
    this.#enter(read, 'repair');
    // @mutation scan-repair-skipped
    const lacked = read.repair === 'off' ? NOTHING : round.lacked();
    if (lacked.size > 0) this.#ports.repairs();
    // @mutation scan-repair-not-awaited
    const isAwaited = read.repair === 'blocking';
    this.#sendRepairs(read, lacked, isAwaited);
    if (read.waiting.size === 0) this.#settle(read, false);
  }

  /** Sends read repairs. If `isAwaited`, their results arrive as events after this returns. */
  #sendRepairs(read: RangeRead, lacking: Lacking, isAwaited: boolean): void {
    for (const { node, groups } of recordRepairs(read.partition, lacking)) {
      const id = this.#nextRequest++;
      if (isAwaited) {
        const ask = { read, node, question: undefined };
        read.waiting.set(id, ask);
        this.#requests.set(id, ask);
      }
      this.#ports.sendRepair(id, node, groups);
    }
  }

  #settle(read: RangeRead, isRepaired: boolean): void {
    read.round?.settle(isRepaired);
    read.round = undefined;
    this.#proceed(read);
  }

  #respond(read: RangeRead): void {
    this.#close(read);
    read.end({ ok: true, outcomes: read.outcomes });
  }

  /** Replaces a failed replica. After a failed fetch or repair, the ranges are listed again without it. */
  #excludeReplica({ read, node, question }: Ask, why: Exclusion = 'failed'): void {
    read.excluded.set(node, why);
    switch (question?.ask) {
      case 'pages':
        if (read.waiting.size === 0) this.#queryMore(read, 1, question);
        break;
      case 'digests':
        if (read.responses.size + read.waiting.size + 1 < read.needed) this.#queryMore(read, 1, question);
        break;
      case 'listings':
        if (read.responses.size + read.waiting.size < read.needed) this.#queryMore(read, 1, question);
        break;
      default:
        read.round = undefined;
        this.#proceed(read);
    }
  }

  #queryMore(read: RangeRead, count: number, request: RangeRequest): void {
    const usable = read.usable();
    if (usable.length < count) throw read.tooFewLeft();
    for (const node of usable.slice(0, count)) this.#query(read, node, request);
  }

  #query(read: RangeRead, node: string, question: RangeRequest): void {
    const id = this.#nextRequest++;
    const ask = { read, node, question };
    read.waiting.set(id, ask);
    this.#requests.set(id, ask);
    const { replicas, caller } = read;
    this.#ports.sendRead(id, node, { question, replicas: replicas.length, deadlineMs: caller.deadlineMs });
  }

  /** Removes and returns a pending request; undefined if it is no longer awaited. */
  #take(id: number): Ask | undefined {
    const ask = this.#requests.get(id);
    if (ask === undefined) return undefined;
    this.#requests.delete(id);
    ask.read.waiting.delete(id);
    return ask;
  }

  #enter(read: RangeRead, phase: Phase): void {
    this.#abandonRequests(read);
    read.responses.clear();
    read.phase = phase;
    read.waitedMs = 0;
  }

  #abandonRequests(read: RangeRead): void {
    for (const id of read.waiting.keys()) {
      this.#requests.delete(id);
      this.#ports.drop(id);
    }
    read.waiting.clear();
  }

  #fail(read: RangeRead, error: MendlogError): void {
    this.#close(read);
    if (read.repair === 'blocking' && isRepairRefused(error))
      this.#place({ ...read.admitted, repair: 'off' });
    else read.end({ ok: false, error: error.toShape() });
  }

  #close(read: RangeRead): void {
    read.isOver = true;
    this.#abandonRequests(read);
    this.#ports.stopTimers(read.id);
    this.#reads.delete(read.id);
  }
}

const NOTHING: Lacking = new Map();

/** Returns the record that a key lookup found, if any. Throws the lookup's error if it failed. */
function frameOf(outcome: KeyOutcome | undefined): Uint8Array | undefined {
  if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
  return outcome?.frame;
}
