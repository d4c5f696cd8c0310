/** Holds the writes that a node did not store, until they are due to be sent to another. */
import type { MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { mayWorkElsewhere, type NodeConnection } from '../connections/pick-and-pool-nodes.ts';

export interface ReroutedWrite {
  /** The nodes that have rejected the write. */
  tried: readonly NodeConnection[];
}

interface Rejection<Write> {
  /** The rejected writes, in call order. */
  readonly writes: readonly Write[];
  readonly error: MendlogError;
  isDue: boolean;
}

/** The pause before each retry on another node. The later pauses give the nodes time to agree on the coordinator. */
const PAUSES_MS = [0, 0, 50, 200];

export class RejectedWrites<Write extends ReroutedWrite> {
  readonly #runtime: Runtime;
  readonly #onDue: () => void;
  readonly #held = new Set<Rejection<Write>>();

  constructor(runtime: Runtime, onDue: () => void) {
    this.#runtime = runtime;
    this.#onDue = onDue;
  }

  get isEmpty(): boolean {
    return this.#held.size === 0;
  }

  /** The oldest write of each rejection. */
  get firsts(): (Write | undefined)[] {
    return [...this.#held].map(({ writes }) => writes[0]);
  }

  /**
   * Holds rejected writes for a retry on another node, or returns false if the error is final. The number of nodes that
   * the oldest write has tried decides whether and how soon all are retried.
   */
  add(writes: readonly Write[], connection: NodeConnection, error: MendlogError): boolean {
    const pauseMs = PAUSES_MS[writes[0]?.tried.length ?? 0];
    if (pauseMs === undefined || !mayWorkElsewhere(error)) return false;
    for (const write of writes) write.tried = [...write.tried, connection];
    const rejection = { writes, error, isDue: pauseMs === 0 };
    this.#held.add(rejection);
    if (!rejection.isDue)
      this.#runtime.setTimeout(() => {
        rejection.isDue = true;
        this.#onDue();
      }, pauseMs);
    return true;
  }

  /** Holds writes whose connection closed before they were sent. They are due at once. */
  addUnsent(writes: readonly Write[], error: MendlogError): void {
    this.#held.add({ writes, error, isDue: true });
  }

  takeDue(): Rejection<Write>[] {
    return [...this.#held].filter((rejection) => rejection.isDue && this.#held.delete(rejection));
  }
}
