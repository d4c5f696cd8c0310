/** Polls a value while the page is visible. */
import { useEffect, useState } from 'preact/hooks';
import { type Failure, failureOf } from './failure.ts';

export interface Live<Value> {
  /** The latest value. It is kept when a request fails, and `failure` holds the error. */
  readonly value: Value | undefined;
  readonly failure: Failure | undefined;
  /** Fetches the value immediately. */
  readonly refresh: () => void;
}

/** Returns what `read` gave at the last `event`, or at first. */
export function useEventValue<Value>(target: EventTarget, event: string, read: () => Value): Value {
  const [value, setValue] = useState(read);
  useEffect(() => {
    const change = () => setValue(read());
    target.addEventListener(event, change);
    return () => target.removeEventListener(event, change);
  }, []);
  return value;
}

export const useIsVisible = (): boolean =>
  useEventValue(document, 'visibilitychange', () => !document.hidden);

export const pause = (ms: number) => new Promise((resolve) => window.setTimeout(resolve, ms));

/**
 * Calls `fetchValue` every `everyMs` while the page is visible. `key` identifies the query: when it changes, the
 * previous value is discarded.
 */
export function useLive<Value>(fetchValue: () => Promise<Value>, everyMs: number, key = ''): Live<Value> {
  const [state, setState] = useState<{ key: string; value?: Value; failure?: Failure }>({ key });
  const [epoch, setEpoch] = useState(0);
  // `fetchValue` is not a dependency of the effect: it changes on every render, and `key` stands in for it.
  const current = state.key === key ? state : { key };
  useEffect(() => {
    let [isOver, isFetching] = [false, false];
    let timer: number | undefined;
    const run = async () => {
      [timer, isFetching] = [undefined, true];
      try {
        const value = await fetchValue();
        if (!isOver) setState({ key, value });
      } catch (thrown) {
        const failure = failureOf(thrown);
        if (!isOver) setState((before) => ({ ...(before.key === key ? before : {}), key, failure }));
      }
      isFetching = false;
      if (!isOver && !document.hidden) timer = window.setTimeout(run, everyMs);
    };
    const onVisibilityChange = () => {
      if (!document.hidden && timer === undefined && !isFetching) void run();
    };
    void run();
    document.addEventListener('visibilitychange', onVisibilityChange);
    return () => {
      isOver = true;
      window.clearTimeout(timer);
      document.removeEventListener('visibilitychange', onVisibilityChange);
    };
  }, [key, everyMs, epoch]);
  return {
    value: current.value,
    failure: current.failure,
    refresh: () => setEpoch((last) => last + 1),
  };
}
