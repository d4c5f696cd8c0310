/** Batches the conditional writes that go to the same node in one event-loop iteration into one call. */
import {
  type DraftGroup,
  draftBytes,
  encodeDrafts,
  isDraining,
  LIMITS,
  MendlogError,
  reasonOf,
  toMendlogError,
} from '@mendlog/core';
import { type ConditionalWrite, type SerialOutcome, unlessConditionsUnknown } from '@mendlog/core/logs';
import type { Runtime } from '@mendlog/transport/runtime';
import type { NodeConnection } from '../connections/node-pool.js';

export interface WireWrite {
  readonly group: DraftGroup;
  readonly how: Pick<
    ConditionalWrite,
    'conditions' | 'ifHead' | 'headMax' | 'idempotencyKey' | 'consistency'
  >;
}

interface OpenCall {
  readonly writes: WireWrite[];
  readonly outcomes: Promise<readonly SerialOutcome[]>;
  /** The share of the call's capacity that is taken. */
  load: number;
}

export class ConditionalCalls {
  readonly #runtime: Runtime;
  readonly #open = new Map<NodeConnection, OpenCall>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Sends a write once. One with a signal gets a call of its own, so that it can be cancelled. */
  async send(
    connection: NodeConnection,
    write: WireWrite,
    signal: AbortSignal | undefined,
  ): Promise<SerialOutcome> {
    const [outcomes, index] =
      signal === undefined ? this.#join(connection, write) : [sendAll(connection, [write], signal), 0];
    const outcome = (await outcomes)[index];
    if (outcome === undefined) throw new MendlogError('INTERNAL', 'a write had no outcome');
    return outcome;
  }

  #join(connection: NodeConnection, write: WireWrite): [OpenCall['outcomes'], number] {
    const load = loadOf(write);
    let call = this.#open.get(connection);
    if (call === undefined || call.load + load > 1) {
      const writes: WireWrite[] = [];
      const outcomes = this.#runtime.nextIteration().then(() => {
        if (this.#open.get(connection)?.writes === writes) this.#open.delete(connection);
        return sendAll(connection, writes, undefined);
      });
      call = { writes, outcomes, load: 0 };
      this.#open.set(connection, call);
    }
    call.load += load;
    return [call.outcomes, call.writes.push(write) - 1];
  }
}

export function bytesOf({ drafts }: Pick<DraftGroup, 'drafts'>): number {
  return drafts.reduce((sum, draft) => sum + draftBytes(draft), 0);
}

function loadOf({ group, how }: WireWrite): number {
  return Math.max(
    1 / LIMITS.conditionalWritesMax,
    group.drafts.length / LIMITS.batchRecordsMax,
    (how.conditions?.length ?? 0) / LIMITS.conditionsMax,
    bytesOf(group) / LIMITS.batchBytesTarget,
  );
}

async function sendAll(
  { call }: NodeConnection,
  writes: readonly WireWrite[],
  signal: AbortSignal | undefined,
): Promise<readonly SerialOutcome[]> {
  const input = {
    packed: encodeDrafts(writes.map(({ group }) => group)),
    writes: writes.map(({ how }) => how),
  };
  try {
    return await call.batches.writeAll.mutate(input, { signal });
  } catch (thrown) {
    const error = toMendlogError(thrown);
    // The connection was closed here, possibly while the node was writing.
    if (error.code === 'CLOSED' && !isDraining(error))
      throw new MendlogError('CONNECTION_LOST', `${reasonOf(error)}: the outcome is unknown`);
    return unlessConditionsUnknown(thrown);
  }
}
