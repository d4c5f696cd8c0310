/**
 * Reports client reads and writes to the HealingPacer, which slows background repair down while there are any. Status
 * requests and repair traffic do not count.
 */
import type { ReplicationMetrics } from '../ports/metrics.ts';
import type { Handlers } from '../protocol/handler-types.ts';
import type { peer } from '../protocol/peer-procedures.ts';
import type { RequestCaller } from '../protocol/request-caller.ts';
import type { HealingPacer } from '../repair/copying/healing-pacer.ts';

/**
 * Wraps the metrics so that the pacer learns of the calls that this node coordinates, and the searches that it serves.
 */
export function observedMetrics(metrics: ReplicationMetrics, pacer: HealingPacer): ReplicationMetrics {
  return {
    wrote(counts, seconds) {
      pacer.noteCall(counts.reduce((sum, { bytes }) => sum + bytes, 0));
      metrics.wrote(counts, seconds);
    },
    read(counts, seconds) {
      pacer.noteCall();
      metrics.read(counts, seconds);
    },
    searched(outcome, seconds) {
      pacer.noteCall();
      metrics.searched(outcome, seconds);
    },
    filtered(source, bytes) {
      pacer.noteCall();
      metrics.filtered(source, bytes);
    },
    readRepair: () => metrics.readRepair(),
    compared: (partitions) => metrics.compared(partitions),
    jobEnded: (ended, seconds) => metrics.jobEnded(ended, seconds),
    repaired: (records, bytes) => metrics.repaired(records, bytes),
    purgeEnded: (outcome) => metrics.purgeEnded(outcome),
  };
}

/** Wraps the peer handlers so that the pacer learns of the reads and writes that this node serves as a replica. */
export function observedHandlers(
  handlers: Handlers<typeof peer>,
  pacer: HealingPacer,
): Handlers<typeof peer> {
  const observed =
    <Input, Output>(
      handler: (input: Input, caller: RequestCaller) => Output,
      bytesOf?: (input: Input) => number,
    ) =>
    (input: Input, caller: RequestCaller): Output => {
      pacer.noteCall(bytesOf?.(input));
      return handler(input, caller);
    };
  return {
    ...handlers,
    store: observed(handlers.store, ({ packed }) => packed.length),
    propose: observed(handlers.propose, ({ packed }) => packed.length),
    keys: observed(handlers.keys),
    pages: observed(handlers.pages),
    digests: observed(handlers.digests),
    digestsOfEach: observed(handlers.digestsOfEach),
  };
}
