/** Serves the workers of the consumers over patterns, with one dispatcher for each consumer and principal. */
import type { OriginalCaller } from '../../protocol/identity.ts';
import { originalCallerOf } from '../../protocol/identity.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import { patternKey } from './consumer-store.ts';
import type { CommitRequest, TakeRequest, TakeResponse } from './messages.ts';
import { type DispatcherParts, PatternDispatcher } from './pattern-dispatcher.ts';
import { commitTurns } from './pattern-turns.ts';
import { selects } from './pattern-worker.ts';
import { refusalOf } from './positions.ts';

export class PatternConsumers {
  readonly #parts: DispatcherParts;
  /** The dispatchers by consumer name, and then by their key. */
  readonly #dispatchers = new Map<string, Map<string, PatternDispatcher>>();

  constructor(parts: Omit<DispatcherParts, 'isHeld'>) {
    this.#parts = { ...parts, isHeld: (partition, name) => this.isHeld(partition, name) };
  }

  /** Whether a worker has a turn at the partition. */
  isHeld(partition: string, name: string): boolean {
    return this.#named(name).some(({ partitions }) => partitions.holds.has(partition));
  }

  /** Whether a worker consumes the partition when it changes. */
  isRunning(partition: string, name: string): boolean {
    return this.#named(name).some((dispatcher) => dispatcher.covers(partition));
  }

  /** Call when a position was reset or restricted. */
  revoke(partition: string, name: string): void {
    for (const dispatcher of this.#named(name)) dispatcher.revoke(partition);
  }

  /**
   * Call when a position is removed. The next run is then a first one again, as far as this partition goes. Resolves to
   * whether a consumer over patterns had the partition.
   */
  async forget(partition: string, name: string): Promise<boolean> {
    const { stored } = this.#parts;
    let isFound = false;
    for (const { key, pattern } of await stored.patterns(patternKey(name, undefined))) {
      const started = pattern.started.filter((selection) => !selects(selection, partition));
      if (started.length === pattern.started.length) continue;
      this.#dispatchers.get(name)?.get(key)?.close();
      await stored.writePattern(
        key,
        started.length === 0 ? undefined : { ...pattern, dispatcher: '', started },
      );
      isFound = true;
    }
    return isFound;
  }

  async take(given: TakeRequest & OriginalCaller, caller: RequestCaller): Promise<TakeResponse> {
    const original = originalCallerOf(caller.identity, given);
    const { callerPrefix: prefix = '' } = original;
    for (const partition of given.patterns.filter((name) => !name.endsWith('*'))) {
      const refusal = refusalOf(original, { partition: prefix + partition, name: given.name });
      if (refusal !== undefined) throw refusal;
    }
    const full = (names: readonly string[]): string[] => names.map((name) => prefix + name);
    const request = {
      ...given,
      patterns: full(given.patterns),
      except: full(given.except),
      held: given.held.map(([name, turn]) => [prefix + name, turn] as const),
    };
    const { turns, refused, ...news } = await this.#dispatcherOf(given.name, original).take(
      request,
      original,
      caller,
    );
    const own = <Named extends { readonly partition: string }>(named: Named): Named => ({
      ...named,
      partition: named.partition.slice(prefix.length),
    });
    return { ...news, turns: turns.map(own), refused: refused.map(own) };
  }

  async commit(given: CommitRequest & OriginalCaller, caller: RequestCaller): Promise<boolean[]> {
    const original = originalCallerOf(caller.identity, given);
    const { callerPrefix = '', callerPrincipal = '' } = original;
    const dispatcher = this.#dispatchers.get(given.name)?.get(patternKey(given.name, callerPrincipal));
    const commits = given.commits.map((commit) => ({
      ...commit,
      partition: callerPrefix + commit.partition,
    }));
    const partitions = dispatcher?.knows(given.owner) ? dispatcher.partitions : undefined;
    const outcomes = await commitTurns(this.#parts, partitions, {
      ...given,
      ...original,
      commits,
    });
    for (const named of this.#named(given.name)) named.wake();
    return outcomes;
  }

  async close(): Promise<void> {
    for (const named of this.#dispatchers.values())
      for (const dispatcher of named.values()) dispatcher.close();
  }

  #named(name: string): IteratorObject<PatternDispatcher> {
    return this.#dispatchers.get(name)?.values() ?? [].values();
  }

  #dispatcherOf(name: string, { callerPrincipal = '' }: OriginalCaller): PatternDispatcher {
    const key = patternKey(name, callerPrincipal);
    const named = this.#dispatchers.getOrInsertComputed(name, () => new Map());
    return named.getOrInsertComputed(key, () => {
      const dispatcher = new PatternDispatcher(this.#parts, key, name);
      dispatcher.signal.addEventListener('abort', () => {
        if (named.delete(key) && named.size === 0) this.#dispatchers.delete(name);
      });
      return dispatcher;
    });
  }
}
