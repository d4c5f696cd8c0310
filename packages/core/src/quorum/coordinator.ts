/** Coordinates a node's writes and key reads, and combines them to deduplicate retried appends. */

import { BufferViews } from '../common/bytes.ts';
import { toMendlogError } from '../errors/mendlog-error.ts';
import type { PackedGroup } from '../protocol/packed.ts';
import { isSerialPartition } from '../record/partition-name.ts';
import { KeyReadCoordinator } from './key-reads/key-read-coordinator.ts';
import type { KeyReadPorts } from './key-reads/key-read-ports.ts';
import {
  AppendDeduplication,
  missingAppends,
  type RetriedGroup,
  retriedGroup,
} from './writes/append-deduplication.ts';
import { joinGroups } from './writes/join-groups.ts';
import { WriteCoordinator } from './writes/write-coordinator.ts';
import type { WritePorts } from './writes/write-ports.ts';
import type { WriteRequest } from './writes/write-queue.ts';
import { checkDrafts, refusedWrite, type WriteOutcome } from './writes/write-request.ts';

export class Coordinator {
  readonly writes: WriteCoordinator;
  readonly reads: KeyReadCoordinator;
  readonly #earlier: AppendDeduplication;

  constructor(ports: { readonly writes: WritePorts; readonly reads: KeyReadPorts }) {
    this.writes = new WriteCoordinator(ports.writes);
    this.reads = new KeyReadCoordinator(ports.reads);
    this.#earlier = new AppendDeduplication(this.reads, (partition) => ports.writes.replicaSet(partition));
  }

  /**
   * Writes groups of records, one partition per group. A retried append is first looked up, and written only if no
   * earlier attempt can stand for it. Calls `respond` once, with an outcome for each group in order.
   */
  write(request: WriteRequest, respond: (outcomes: WriteOutcome[]) => void): void {
    if (request.areErasers === true || request.areDecided === true) {
      this.writes.submit(request, respond);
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
      this.writes.submit(request, respond);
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
      this.writes.submit({ ...request, groups: joined.groups }, (ofJoined) => {
        const written = joined.split(ofJoined);
        for (const [position, i] of indexes.entries()) outcomes[i] = written[position] as WriteOutcome;
        done();
      });
    };
    rewrite(first);
    if (retried.length > 0) {
      open++;
      this.#earlier.lookUp(request, retried, (found) => {
        const missing = retried.flatMap(({ group }) => (found.has(group) ? [] : [group]));
        if (settles) for (const i of missing) outcomes[i] = missingAppends();
        else rewrite(missing);
        for (const [i, outcome] of found) outcomes[i] = outcome;
        done();
      });
    }
    done();
  }
}
