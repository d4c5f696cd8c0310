/**
 * Batches the conditional writes that go to the same node into one call. As with plain writes, they accumulate while a
 * call is in flight (request-pacer.ts), so that the node's owners get them together and share their steps.
 */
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
import type { ConditionalWrite, SerialOutcome } from '@mendlog/core/extensions';
import type { Runtime } from '@mendlog/transport/runtime';
import type { NodeConnection } from '../connections/node-pool.js';
import { RequestPacer } from '../connections/request-pacer.js';

export interface WireWrite {
  readonly group: DraftGroup;
  readonly how: Pick<
    ConditionalWrite,
    'conditions' | 'ifHead' | 'headMax' | 'idempotencyKey' | 'consistency'
  >;
}

/** The longest time that a write is held back. Its timeout only starts once it is sent. */
const HOLD_MS_MAX = 20;

interface OpenCall {
  readonly writes: WireWrite[];
  readonly outcomes: Promise<readonly SerialOutcome[]>;
  readonly send: () => void;
  /** The share of the call's capacity that is taken. */
  load: number;
}

/** The calls to one node. */
interface Lane {
  readonly pacer: RequestPacer;
  open: OpenCall | undefined;
}

export class ConditionalCalls {
  readonly #runtime: Runtime;
  readonly #lanes = new Map<NodeConnection, Lane>();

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
    const [lane, load] = [this.#laneOf(connection), loadOf(write)];
    if (lane.open !== undefined && lane.open.load + load > 1) lane.open.send();
    lane.open ??= this.#begin(connection, lane);
    lane.open.load += load;
    return [lane.open.outcomes, lane.open.writes.push(write) - 1];
  }

  #begin(connection: NodeConnection, lane: Lane): OpenCall {
    const writes: WireWrite[] = [];
    let send = (): void => {};
    const outcomes = new Promise<readonly SerialOutcome[]>((resolve) => {
      send = () => {
        this.#runtime.clearTimeout(timer);
        lane.open = undefined;
        lane.pacer.sent();
        resolve(sendAll(connection, writes, undefined).finally(() => lane.pacer.ended()));
      };
    });
    const timer = this.#runtime.setTimeout(send, HOLD_MS_MAX);
    this.#sendIfDue(lane);
    return { writes, outcomes, send, load: 0 };
  }

  #sendIfDue(lane: Lane): void {
    this.#runtime.setImmediate(() => {
      if (lane.open !== undefined && lane.pacer.canSend(false)) lane.open.send();
    });
  }

  #laneOf(connection: NodeConnection): Lane {
    const known = this.#lanes.get(connection);
    if (known !== undefined) return known;
    for (const other of this.#lanes.keys()) if (!other.isOpen) this.#lanes.delete(other);
    const moreMayCome = (): boolean => [...this.#lanes.values()].some(({ pacer }) => pacer.expectsResponse);
    const lane: Lane = {
      pacer: new RequestPacer(this.#runtime, () => this.#sendIfDue(lane), moreMayCome),
      open: undefined,
    };
    this.#lanes.set(connection, lane);
    return lane;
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
    throw thrown;
  }
}
