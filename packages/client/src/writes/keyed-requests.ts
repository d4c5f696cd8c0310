/** The requests for appends with idempotency keys. Each has the appends of one partition, and small ones share a call. */

import { LIMITS, MendlogError } from '@mendlog/core';
import { routeOfKeyedAppends } from '@mendlog/core/extensions';
import { atIterationEnd, type Batch, type Results, SharedCalls } from '@mendlog/transport/shared-calls';
import { mayWorkElsewhere, type NodeConnection, type NodePool } from '../connections/pick-and-pool-nodes.ts';
import type { WriteHow } from './write-run.ts';

type AppendOnce = NodeConnection['call']['batches']['appendOnce']['mutate'];
type Input = Parameters<AppendOnce>[0];
export type Written = Awaited<ReturnType<AppendOnce>>;

export interface KeyedAppend extends WriteHow {
  readonly partition: string;
  readonly key: string;
  readonly value: Uint8Array;
  readonly batchHash?: string | undefined;
}

/** No further request starts while this many appends are in flight. */
const IN_FLIGHT_MAX = 1024;
/** A request that needs its own call costs as much as this many appends. */
const CALL_COST = 8;

export class KeyedRequests {
  readonly #pool: NodePool;
  readonly #calls: SharedCalls<Input, Written, NodeConnection>;
  readonly #waiting: { readonly cost: number; start(): void }[] = [];
  #inFlight = 0;

  constructor(pool: NodePool) {
    this.#pool = pool;
    this.#calls = new SharedCalls({
      loadOf: ({ rest = [] }) => (1 + rest.length) / LIMITS.keyedAppendsMax,
      untilDue: atIterationEnd(pool.runtime),
    });
  }

  /** Sends appends of one partition and level, which follow the counter `after`. The response may lack the last ones. */
  async send(appends: readonly KeyedAppend[], after: number): Promise<Written> {
    const [{ partition, key, value, batchHash, level, signal: own }, ...others] =
      appends as Batch<KeyedAppend>;
    const rest = others.map(({ key, value, batchHash }) => ({ key, value, batchHash }));
    const input = {
      ...{ partition, key, values: [value], batchHash, consistency: level },
      ...(after > 0 && { after }),
      ...(rest.length > 0 && { rest }),
    };
    // A request that can be cancelled needs its own call.
    const signal = others.every((other) => other.signal === own) ? own : undefined;
    const bytes = appends.reduce((sum, one) => sum + one.value.length, 0);
    const isShared = signal === undefined && bytes <= LIMITS.keyedValueBytesMax;
    const sendTo = (connection: NodeConnection) =>
      isShared
        ? this.#calls.submit(connection, input, sendBatch)
        : connection.call.batches.appendOnce.mutate(input, { signal });
    const cost = Math.max(appends.length, isShared ? 1 : CALL_COST);
    if (this.#inFlight < IN_FLIGHT_MAX) this.#inFlight += cost;
    else await new Promise<void>((start) => this.#waiting.push({ cost, start }));
    try {
      return await this.#pool.request(routeOfKeyedAppends(partition), sendTo, mayWorkElsewhere);
    } finally {
      this.#inFlight -= cost;
      while (this.#inFlight < IN_FLIGHT_MAX) {
        const next = this.#waiting.shift();
        if (next === undefined) break;
        this.#inFlight += next.cost;
        next.start();
      }
    }
  }
}

async function sendBatch(appends: Batch<Input>, { call }: NodeConnection): Promise<Results<Written>> {
  if (appends.length === 1) return [await call.batches.appendOnce.mutate(appends[0])];
  const outcomes = await call.batches.appendEachOnce.mutate({ appends });
  return outcomes.map((outcome) =>
    outcome.ok ? outcome : Promise.reject(MendlogError.fromShape(outcome.error)),
  );
}
