/** Subscribes on the client's connections. Any node or gateway takes a tail, and passes it to a replica. */
import { MendlogError } from '@mendlog/core';
import { LinkedAbort, untilAborted } from '@mendlog/transport/abort-signals';
import type { Subscription } from '@mendlog/transport/calls';
import { itemsOf } from '@mendlog/transport/items';
import { isTransient, type TailSource } from '@mendlog/transport/tail';
import { SharedTask, type Task, tasksOf } from '@mendlog/transport/tasks';
import { perPool } from '../connections/per-pool.ts';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';

interface Subscribed {
  readonly partition: string;
  readonly connection: NodeConnection;
  readonly moved: AbortController;
}

const CHECK_MS = 250;

/** Moves a client's tails when a node falls silent or returns. While all respond and none changes, it looks at no tail. */
function startMoves(pool: NodePool, tails: ReadonlySet<Subscribed>): Task {
  const nodes = (): NodeConnection[] => (pool.layout ? pool.nodesFor('').map((one) => one.connection) : []);
  const conditionOf = (one: NodeConnection): string =>
    [one.url, one.isResponsive, one.aside, pool.isBypassed(one)].join();
  let conditions = nodes().map(conditionOf).join();
  const check = (): void => {
    const [all, before] = [nodes(), conditions];
    conditions = all.map(conditionOf).join();
    const hasChanged = conditions !== before;
    if (all.length === 0 || (!hasChanged && all.every(({ isResponsive }) => isResponsive))) return;
    for (const tail of tails)
      if (!tail.connection.isResponsive || (hasChanged && hasBetter(pool, tail)))
        tail.moved.abort(new MendlogError('CONNECTION_LOST', `the tail has left ${tail.connection.url}`));
  };
  return tasksOf(pool.runtime).every('tail-moves', CHECK_MS, check).withoutBackoff().unref();
}

function hasBetter(pool: NodePool, { partition, connection }: Subscribed): boolean {
  const best = pool.tryPeek(partition);
  // If no node can take a new tail, this one stays.
  return !(best instanceof MendlogError) && best !== connection;
}

const movesOf = perPool((pool) => new SharedTask<Subscribed>((tails) => startMoves(pool, tails)));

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
    using _watched = movesOf(pool).join({ partition, connection, moved });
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
