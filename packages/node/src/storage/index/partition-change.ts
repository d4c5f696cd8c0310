/**
 * Computes how new records change a partition's index: for one version the higher tag (record hash) wins, and
 * for one key the higher claim.
 *
 * The result equals applying the records one by one in arrival order, as when they were written, so an index
 * rebuilt from the log is identical. Usually they are above all indexed records and their keys are new; only
 * otherwise is each one looked up.
 */
import { compareAppendKeys, compareAppendKeyTo } from '../bytes/append-keys.js';
import { type Run, recordsOf } from '../log/located-record.js';
import { ContestedRecords } from './contested-records.js';
import type { PartitionChange, PartitionView } from './partition-view.js';
import { type IndexedClaim, markAt } from './table-keys.js';
import { type Cooperative, PIECE_RECORDS } from './work-slices.js';

const NO_ENTRY: ReadonlySet<number> = new Set();
const NO_KEYS: ReadonlyMap<string, IndexedClaim> = new Map();

/** `runs` must be in arrival order. */
export function* changeOf(runs: readonly Run[], view: PartitionView): Cooperative<PartitionChange> {
  if (view.hasDamaged) return yield* oneByOne(runs, view);
  const nothingElse = { added: runs, removed: [], dead: [], compactable: NO_ENTRY };
  if (areNewAppends(runs, view)) return { keys: NO_KEYS, hasNewAppends: true, ...nothingElse };
  const keys = yield* newKeys(runs, view);
  return keys === undefined ? yield* oneByOne(runs, view) : { keys, hasNewAppends: false, ...nothingElse };
}

/** The common case: all records are above the head, and their append keys ascend from above the highest. */
function areNewAppends(
  runs: readonly Run[],
  { head, purgedTo, appendHead }: Pick<PartitionView, 'head' | 'purgedTo' | 'appendHead'>,
): boolean {
  let below = Math.max(head, purgedTo);
  let last: Uint8Array | undefined;
  let lastAt = 0;
  for (const { entry, from, to, isKeyRun } of runs) {
    if (entry.counter(from) <= below) return false;
    below = entry.counter(to - 1);
    const { bytes } = entry;
    // The first and last keys of a key run stand for all.
    const step = isKeyRun ? Math.max(1, to - 1 - from) : 1;
    for (let place = from; place < to; place += step) {
      const at = entry.hasKey(place) ? entry.appendKeyAt(place) : 0;
      if (at === 0) return false;
      const order =
        last === undefined
          ? compareAppendKeyTo(bytes, at, appendHead)
          : compareAppendKeys(bytes, at, last, lastAt);
      if (order <= 0) return false;
      last = bytes;
      lastAt = at;
    }
  }
  return true;
}

/** Returns the keys of the runs if all records and keys are new, or undefined if any may conflict. */
function* newKeys(
  runs: readonly Run[],
  view: PartitionView,
): Cooperative<Map<string, IndexedClaim> | undefined> {
  const keys = new Map<string, IndexedClaim>();
  let below = Math.max(view.head, view.purgedTo);
  for (const { entry, from, to, isKeyless } of runs) {
    if (entry.counter(from) <= below) return undefined;
    below = entry.counter(to - 1);
    if (isKeyless) continue;
    for (let place = from; place < to; place++) {
      if (!entry.hasKey(place)) continue;
      const { key, attempt } = entry.key(place);
      if (keys.has(key) || view.holder(key) !== undefined) return undefined;
      keys.set(key, {
        attempt,
        version: entry.version(place),
        mark: markAt(entry.bytes, entry.tagAt(place)),
      });
      if (keys.size % PIECE_RECORDS === 0) yield;
    }
  }
  return keys;
}

function* oneByOne(runs: readonly Run[], view: PartitionView): Cooperative<PartitionChange> {
  let taken = 0;
  const records = new ContestedRecords(view);
  for (const run of runs) {
    const mayBePurged = run.entry.counter(run.from) <= view.purgedTo;
    for (const record of recordsOf(run)) {
      if (mayBePurged && view.isPurged(record)) records.leaveOut(record);
      else records.take(record);
      if (++taken % PIECE_RECORDS === 0) yield;
    }
  }
  return records.result();
}
