/**
 * Tracks retried appends whose records were trimmed. Their claims are stored in the log's environment, next
 * to the partitions: an offline replica may hold an earlier attempt above the watermark, which must stay
 * superseded when that replica returns.
 *
 *   local trim     --> stored before the record leaves the index
 *   other replicas --> stored, and local records with a lower claim leave the index and the log
 *
 * Work interrupted by a crash is finished when the store opens.
 */
import {
  APPEND_NAMESPACE,
  type AppendClaim,
  compareClaims,
  type DigestKernel,
  LIMITS,
  mergeAppendClaims,
  packAppendClaims,
  TAG_BYTES,
  unpackAppendClaims,
} from '@mendlog/core';
import type { ClaimChange } from '../index/append-pages.js';
import type { IndexFollower } from '../index/index-follower.js';
import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { PartitionState } from '../partition-state.js';

interface RetriedAppendsOptions {
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  readonly follower: IndexFollower;
  readonly kernel: DigestKernel;
  /** Resolves to the last arrival number, once everything submitted to the log is flushed. */
  readonly settled: () => Promise<number>;
}

/** Selects the retried appends among the claims (with namespace-prefixed keys) that a trim will remove. */
export function retriedOf(held: readonly ClaimChange[]): AppendClaim[] {
  return held.flatMap(([key, claim]) => {
    if (claim === undefined || claim.attempt === 0) return [];
    return [{ id: Buffer.from(key.slice(1), 'latin1'), attempt: claim.attempt, version: claim.version }];
  });
}

export class RetriedAppends {
  readonly #options: RetriedAppendsOptions;

  constructor(options: RetriedAppendsOptions) {
    this.#options = options;
  }

  /** Persists the claims. Resolves when they are flushed. */
  async keep(state: PartitionState, claims: readonly AppendClaim[]): Promise<void> {
    if (claims.length === 0) return;
    const { log, kernel } = this.#options;
    const retried = mergeAppendClaims(state.retried, packAppendClaims(claims));
    // Update memory first, so that earlier attempts are rejected from now on.
    if (Buffer.compare(retried, state.retried) !== 0) setRetried(state, retried, kernel);
    // Compare with the log's copy: an earlier commit may have failed, or still be in flight.
    if (Buffer.compare(retried, state.retriedInLog) === 0) return;
    let written = retried;
    await log.commit(() => {
      written = state.retried;
      log.side.putRetried(state.name, written);
    });
    state.retriedInLog = written;
  }

  /** Like keep(), for another replica's packed claims. Resolves once the records they supersede are gone. */
  async takeOver(state: PartitionState, packed: Uint8Array): Promise<void> {
    const claims = unpackAppendClaims(packed).filter(({ version }) => version.counter <= state.trimmedTo);
    await this.keep(state, claims);
    await this.#remove(state, claims);
  }

  /** Loads a partition's stored claims when the store opens. */
  open(state: PartitionState): void {
    const { log, kernel } = this.#options;
    const retried = log.side.retried(state.name);
    if (retried === undefined) return;
    setRetried(state, retried, kernel);
    state.retriedInLog = retried;
    // If this fails, as on a full disk, the next start retries.
    void this.#remove(state, unpackAppendClaims(retried)).catch(() => undefined);
  }

  async #remove(state: PartitionState, claims: readonly AppendClaim[]): Promise<void> {
    const { index, follower, settled } = this.#options;
    let at = 0;
    await follower.alone(await settled(), async () => {
      const part = claims.slice(at, at + LIMITS.trimStepRecords);
      at += part.length;
      const gone = part.flatMap((claim) => supersededBy(claim, state, index));
      if (gone.length > 0) state.removed(gone, await index.drop(state.id, gone));
      return at < claims.length;
    });
  }
}

function setRetried(state: PartitionState, retried: Uint8Array, kernel: DigestKernel): void {
  state.retried = retried;
  state.retriedTag = new Uint8Array(TAG_BYTES);
  kernel.tags(state.tagKey, retried, Uint32Array.of(retried.length), state.retriedTag);
  state.fingerprint = undefined;
  state.changed();
  // Keep a write with one of these keys from being treated as new.
  const highest = unpackAppendClaims(retried).at(-1);
  const key = highest === undefined ? '' : textOf(highest);
  if (key > state.highestAppend) state.highestAppend = key;
}

function supersededBy(claim: AppendClaim, state: PartitionState, index: VersionIndex): LocatedRecord[] {
  const holder = index.holder(state.id, textOf(claim));
  if (holder === undefined || holder.version.counter <= state.trimmedTo) return [];
  const record = compareClaims(holder, claim) < 0 ? index.find(state.id, holder.version) : undefined;
  return record === undefined ? [] : [record];
}

function textOf({ id }: AppendClaim): string {
  return String.fromCharCode(APPEND_NAMESPACE) + Buffer.from(id).toString('latin1');
}
