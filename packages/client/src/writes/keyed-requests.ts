/** Batches the small appends with idempotency keys that go to the same node in one event-loop iteration. */
import { LIMITS, MendlogError, toMendlogError } from '@mendlog/core';
import { unlessKeysUnknown } from '@mendlog/core/logs';
import type { Runtime } from '@mendlog/transport/runtime';
import type { NodeConnection } from '../connections/node-pool.js';

type Calls = NodeConnection['call']['batches'];
type Input = Parameters<Calls['appendOnce']['mutate']>[0];
type Written = Awaited<ReturnType<Calls['appendOnce']['mutate']>>;
type Outcomes = Awaited<ReturnType<Calls['appendEachOnce']['mutate']>>;

interface Batch {
  readonly appends: Input[];
  /** The outcome of each append. Resolves to an empty list if the appends have to be sent one by one. */
  readonly outcomes: Promise<Outcomes>;
}

/** How long appends are sent one by one after a node of an earlier release has refused a batch. */
const UNBATCHED_MS = 60_000;

export class KeyedRequests {
  readonly #runtime: Runtime;
  readonly #open = new Map<NodeConnection, Batch>();
  #unbatchedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Whether the nodes take batches, as far as the client knows. */
  get canBatch(): boolean {
    return this.#runtime.now() >= this.#unbatchedUntilMs;
  }

  sendAlone({ call }: NodeConnection, input: Input, signal?: AbortSignal): Promise<Written> {
    return call.batches.appendOnce.mutate(input, { signal }).catch(unlessKeysUnknown);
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
    if (appends.length === 1 || !this.canBatch) return [];
    try {
      return await connection.call.batches.appendEachOnce.mutate({ appends });
    } catch (thrown) {
      if (toMendlogError(thrown).code !== 'NOT_FOUND') throw thrown;
      this.#unbatchedUntilMs = this.#runtime.now() + UNBATCHED_MS;
      return [];
    }
  }
}
