/** Runs queries for components, and cancels those whose result is no longer wanted. */

import type { QueryResult } from '@mendlog/query';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { searchApi } from '../api.ts';
import { type Failure, failureOf } from '../failure.ts';
import { pause, useIsVisible } from '../live.ts';

export type Result = QueryResult & { readonly tookMs: number };
export type RunQuery = (input: Parameters<typeof searchApi.rows.query>[0]) => Promise<Result>;

/** The latest value and error of a query. Neither is set while the first attempt runs. */
export interface Outcome<Value> {
  readonly value?: Value;
  readonly failure?: Failure;
}

/** A repeated query pauses for this many times its own duration, if that is longer than its interval. */
export const PAUSE_FACTOR = 5;

export function queriesUntil(signal: AbortSignal): RunQuery {
  return async (input) => {
    const startMs = performance.now();
    const result = await searchApi.rows.query(input, { signal });
    return { ...result, tookMs: performance.now() - startMs };
  };
}

/**
 * Calls `load` whenever `inputs` change, and with `everyMs` repeatedly while the page is visible. A `load` that follows
 * something passes each state to `show`.
 */
export function useQuery<Value>(
  load: ((run: RunQuery, signal: AbortSignal, show: (value: Value) => void) => Promise<Value>) | undefined,
  inputs: readonly unknown[],
  everyMs?: number,
): Outcome<Value> {
  const key = useMemo(() => ({}), [...inputs, load === undefined]);
  const [state, setState] = useState<Outcome<Value> & { key?: object }>({});
  const repeats = useIsVisible() && everyMs !== undefined;
  useEffect(() => {
    if (load === undefined || (!repeats && state.key === key)) return undefined;
    const stop = new AbortController();
    const { signal } = stop;
    void (async () => {
      while (!signal.aborted) {
        const startMs = performance.now();
        let shownMs: number | undefined;
        const show = (value: Value) => {
          shownMs ??= performance.now();
          if (!signal.aborted) setState({ key, value });
        };
        const outcome: Outcome<Value> = await load(queriesUntil(signal), signal, show).then(
          (value) => ({ value }),
          (thrown) => ({ failure: failureOf(thrown) }),
        );
        if (signal.aborted) return;
        // A failed repetition leaves the last value on screen.
        setState((before) => ({ ...(before.key === key && outcome.failure && before), key, ...outcome }));
        if (!repeats || outcome.failure?.code === 'BAD_REQUEST') return;
        await pause(Math.max(everyMs, PAUSE_FACTOR * ((shownMs ?? performance.now()) - startMs)));
      }
    })();
    return () => stop.abort();
  }, [key, repeats]);
  return state.key === key ? state : {};
}
