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
import { failAsMissing, SharedCalls } from '@mendlog/transport/shared-calls';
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

/** The calls to one node. */
interface Lane {
  readonly connection: NodeConnection;
  readonly pacer: RequestPacer;
  /** Lets the call that is held back go, if there is one. */
  release: (() => void) | undefined;
}

export class ConditionalCalls {
  readonly #runtime: Runtime;
  readonly #lanes = new Map<NodeConnection, Lane>();
  readonly #calls = new SharedCalls<WireWrite, SerialOutcome, Lane>({
    loadOf,
    untilDue: (lane) => this.#hold(lane),
  });

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Sends a write once. One with a signal gets a call of its own, so that it can be cancelled. */
  send(
    connection: NodeConnection,
    write: WireWrite,
    signal: AbortSignal | undefined,
  ): Promise<SerialOutcome> {
    if (signal === undefined) return this.#calls.submit(this.#laneOf(connection), write, sendPaced);
    return sendAll(connection, [write], signal).then(([outcome]) => outcome ?? failAsMissing());
  }

  /** Holds a new call back until the pacer allows it. A call that is still held is full, and goes at once. */
  #hold(lane: Lane): Promise<void> {
    lane.release?.();
    return new Promise((resolve) => {
      lane.release = () => {
        this.#runtime.clearTimeout(timer);
        lane.release = undefined;
        lane.pacer.sent();
        resolve();
      };
      const timer = this.#runtime.setTimeout(lane.release, HOLD_MS_MAX);
      this.#sendIfDue(lane);
    });
  }

  #sendIfDue(lane: Lane): void {
    this.#runtime.setImmediate(() => {
      if (lane.release !== undefined && lane.pacer.canSend(false)) lane.release();
    });
  }

  #laneOf(connection: NodeConnection): Lane {
    const known = this.#lanes.get(connection);
    if (known !== undefined) return known;
    for (const other of this.#lanes.keys()) if (!other.isOpen) this.#lanes.delete(other);
    const moreMayCome = (): boolean => [...this.#lanes.values()].some(({ pacer }) => pacer.expectsResponse);
    const lane: Lane = {
      connection,
      pacer: new RequestPacer(this.#runtime, () => this.#sendIfDue(lane), moreMayCome),
      release: undefined,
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

function sendPaced(
  writes: readonly WireWrite[],
  { connection, pacer }: Lane,
): Promise<readonly SerialOutcome[]> {
  return sendAll(connection, writes, undefined).finally(() => pacer.ended());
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
