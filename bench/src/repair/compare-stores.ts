/** Runs an anti-entropy session between two stores in this process, and counts the messages that nodes would send. */
import type { DigestKernel, Store } from '@mendlog/core';
import {
  AntiEntropySession,
  heldRecords,
  replicaSummary,
  type SessionStep,
  serveSymbols,
} from '@mendlog/core/repair';
import { Packr } from 'msgpackr';

export const COMPARED_PARTITION = 'orders';
const TIMEOUT_MS = 60_000;
const packr = new Packr({ useRecords: false });

export interface Comparison {
  /** Records that only the remote store has. */
  readonly missing: number;
  /** MessagePack bytes in both directions. */
  readonly bytes: number;
  readonly roundTrips: number;
}

/** Finds all differences, but transfers no records. */
export function compareStores(kernel: DigestKernel, here: Store, there: Store): Comparison {
  let [bytes, roundTrips] = [0, 0];
  const counted = <Output>(path: string, input: unknown, output: Output): Output => {
    bytes += packr.pack([++roundTrips, 0, `peer.${path}`, input, TIMEOUT_MS]).length;
    bytes += packr.pack([roundTrips, 0, output]).length;
    return output;
  };
  const session = new AntiEntropySession(kernel, { isBrief: true });
  const partition = COMPARED_PARTITION;
  let step: SessionStep = session.start();
  while (step.need !== 'nothing') {
    switch (step.need) {
      case 'roots':
        if (roundTrips > 0) throw new Error('the stores differ by more than one round can find');
        step = session.onRoots(
          replicaSummary(here, partition),
          counted('root', { partition }, replicaSummary(there, partition)),
        );
        break;
      case 'rows': {
        const { level, ranges } = step;
        const theirs = { rows: there.rows(partition, level, ranges) };
        const { rows } = counted('rows', { partition, level, ranges }, theirs);
        step = session.onRows(here.rows(partition, level, ranges), rows);
        break;
      }
      case 'held':
        step = session.onLocalRecords(runToEnd(heldRecords(here, { partition, segments: step.segments })));
        break;
      case 'symbols': {
        const { segments, first, symbols } = step;
        const request = { partition, segments, first, symbols };
        const served = runToEnd(serveSymbols(there, kernel, request));
        step = session.onSymbols(counted('symbols', request, { answer: served }).answer);
        break;
      }
      case 'listings': {
        const ranges = step.ranges.map((range) => ({ partition, range }));
        const theirs = step.ranges.map((range) => there.list(partition, range));
        const { listings } = counted('list', { ranges }, { listings: theirs });
        step = session.onListings(
          step.ranges.map((range) => here.list(partition, range)),
          listings,
        );
        break;
      }
      case 'transfer':
        step = session.onCopied(0);
        break;
      default:
        throw new Error(`these stores should need no ${step.need}`);
    }
  }
  return { missing: step.outcome.missingHere, bytes, roundTrips };
}

function runToEnd<Result>(work: Generator<void, Result>): Result {
  for (;;) {
    const piece = work.next();
    if (piece.done === true) return piece.value;
  }
}
