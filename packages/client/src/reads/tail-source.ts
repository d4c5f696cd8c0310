/** Subscribes on the client's connections. Any node or gateway takes a tail, and passes it to a replica. */
import { MendlogError } from '@mendlog/core';
import { LinkedAbort, untilAborted } from '@mendlog/transport/abort-signals';
import type { Subscription } from '@mendlog/transport/calls';
import { itemsOf } from '@mendlog/transport/items';
import { isTransient, type TailSource } from '@mendlog/transport/tail';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { perPool } from '../connections/per-pool.ts';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';

interface Subscribed {
  readonly partition: string;
  readonly connection: NodeConnection;
  readonly moved: AbortController;
}

const CHECK_MS = 250;

/** Moves a client's tails when a node falls silent or returns. While no node changes, it looks at no tail. */
class TailMoves {
  readonly #pool: NodePool;
  readonly #tails = new Map<NodeConnection, Set<Subscribed>>();
  #task: Task | undefined;
  #conditions = '';

  constructor(pool: NodePool) {
    this.#pool = pool;
  }

  add(tail: Subscribed): Disposable {
    const own = this.#tails.getOrInsertComputed(tail.connection, () => new Set()).add(tail);
    if (this.#task === undefined) this.#conditions = this.#currentConditions();
    this.#task ??= tasksOf(this.#pool.runtime)
      .every('tail-moves', CHECK_MS, () => this.#check())
      .withoutBackoff()
      .unref();
    return {
      [Symbol.dispose]: () => {
        if (own.delete(tail) && own.size === 0) this.#tails.delete(tail.connection);
        if (this.#tails.size > 0) return;
        this.#task?.stop();
        this.#task = undefined;
      },
    };
  }

  #currentConditions(): string {
    const pool = this.#pool;
    if (pool.layout === undefined) return '';
    const conditionOf = (one: NodeConnection): string =>
      [one.url, one.isResponsive, one.aside, pool.isBypassed(one)].join();
    return pool
      .nodesFor('')
      .map(({ connection }) => conditionOf(connection))
      .join();
  }

  #check(): void {
    const conditions = this.#currentConditions();
    const hasChanged = conditions !== this.#conditions;
    this.#conditions = conditions;
    for (const [connection, tails] of conditions === '' ? [] : this.#tails) {
      if (!hasChanged && connection.isResponsive) continue;
      const moving = new MendlogError('CONNECTION_LOST', `the tail has left ${connection.url}`);
      for (const { partition, moved } of tails)
        if (!connection.isResponsive || this.#hasBetter(partition, connection)) moved.abort(moving);
    }
  }

  #hasBetter(partition: string, connection: NodeConnection): boolean {
    const best = this.#pool.tryPeek(partition);
    // If no node can take a new tail, this one stays.
    return !(best instanceof MendlogError) && best !== connection;
  }
}

const movesOf = perPool((pool) => new TailMoves(pool));

/** Returns the source of one tail. `windowBytes` bounds how far a node sends ahead. */
export function tailSourceOf(pool: NodePool, windowBytes?: number): TailSource {
  /** The nodes that have failed the tail since its last page. */
  let tried: NodeConnection[] = [];

  async function* subscribe<Input, Item>(
    partition: string,
    callOf: (connection: NodeConnection) => Subscription<Input, Item>,
    input: Input,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<Item> {
    await untilAborted(signal, () => pool.ready());
    const connection = (tried.length > 0 && pool.pickOther(partition, tried)) || pool.peek(partition);
    using moved = new LinkedAbort(signal);
    using _watched = movesOf(pool).add({ partition, connection, moved });
    try {
      const options = { signal: moved.signal, windowBytes };
      for await (const item of itemsOf<Item>((how) => callOf(connection).subscribe(input, how), options)) {
        tried = [];
        yield item;
      }
    } catch (thrown) {
      if (!moved.signal.aborted) tried = [...tried.filter((other) => other !== connection), connection];
      throw thrown;
    }
    throw new MendlogError('CONNECTION_LOST', `${connection.url} has ended the tail`);
  }

  return {
    runtime: pool.runtime,
    follow: (request, signal) =>
      subscribe(request.partition, ({ call }) => call.batches.follow, request, signal),
    changes: (request, signal) => subscribe('', ({ call }) => call.batches.changes, request, signal),
    expectAccess() {
      const found = pool.tryPeek('');
      if (found instanceof MendlogError && (found.code === 'CLOSED' || !isTransient(found))) throw found;
    },
  };
}
