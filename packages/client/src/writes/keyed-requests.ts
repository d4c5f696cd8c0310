/** Batches the small appends with idempotency keys that go to the same node in one event-loop iteration. */
import { LIMITS, MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { NodeConnection } from '../connections/node-pool.js';

type Calls = NodeConnection['call']['batches'];
type Input = Parameters<Calls['appendOnce']['mutate']>[0];
type Written = Awaited<ReturnType<Calls['appendOnce']['mutate']>>;
type Outcomes = Awaited<ReturnType<Calls['appendEachOnce']['mutate']>>;

interface Batch {
  readonly appends: Input[];
  /** The outcome of each append. Resolves to an empty list for a single append, which is sent alone. */
  readonly outcomes: Promise<Outcomes>;
}

export class KeyedRequests {
  readonly #runtime: Runtime;
  readonly #open = new Map<NodeConnection, Batch>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  sendAlone({ call }: NodeConnection, input: Input, signal?: AbortSignal): Promise<Written> {
    return call.batches.appendOnce.mutate(input, { signal });
  }

  async sendInBatch(connection: NodeConnection, input: Input): Promise<Written> {
    let batch = this.#open.get(connection);
    if (batch === undefined || batch.appends.length === LIMITS.keyedAppendsMax) {
      const appends: Input[] = [];
      batch = { appends, outcomes: this.#sendSoon(connection, appends) };
      this.#open.set(connection, batch);
    }
    const place = batch.appends.push(input) - 1;
    const outcome = (await batch.outcomes)[place] ?? (await this.sendAlone(connection, input));
    if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
    return outcome;
  }

  async #sendSoon(connection: NodeConnection, appends: Input[]): Promise<Outcomes> {
    await this.#runtime.nextIteration();
    this.#open.delete(connection);
    return appends.length === 1 ? [] : await connection.call.batches.appendEachOnce.mutate({ appends });
  }
}
