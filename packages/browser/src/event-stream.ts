/**
 * Reads a tRPC subscription as server-sent events. It uses `fetch`, because `EventSource` cannot send a token in a
 * header.
 */
import { MendlogError } from '@mendlog/core';
import { createParser, type EventSourceMessage } from 'eventsource-parser';
import { errorIn, errorOfResponse } from './server-error.ts';

export interface SubscriptionEvent {
  readonly id: string;
  readonly data: unknown;
}

/** How long a subscription may be silent before it counts as lost. A server with many viewers announces a longer time. */
export const SILENCE_MS_MAX = 15_000;

/**
 * Yields the server-sent events at a URL until the signal aborts. If the stream ends otherwise, throws a MendlogError.
 */
export async function* eventsAt(
  address: string,
  headers: Record<string, string>,
  signal: AbortSignal,
): AsyncGenerator<SubscriptionEvent, void, undefined> {
  const request = new AbortController();
  const abort = () => request.abort();
  let silenceMs = SILENCE_MS_MAX;
  const inTime = <Result>(waiting: Promise<Result>): Promise<Result> => {
    const timer = setTimeout(abort, silenceMs);
    return waiting.finally(() => clearTimeout(timer));
  };
  signal.addEventListener('abort', abort);
  try {
    const response = await inTime(fetch(address, { headers, signal: request.signal }));
    if (!response.ok && response.headers.get('content-type')?.includes('json'))
      throw errorOfResponse(response.status, await inTime(response.json()));
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    const parsed: EventSourceMessage[] = [];
    const parser = createParser({ onEvent: (message) => parsed.push(message) });
    while (reader !== undefined) {
      // The time limit is for a chunk, because a whole event may take longer on a slow link.
      const { done, value } = await inTime(reader.read());
      if (done) break;
      parser.feed(value);
      for (const { event, id, data } of parsed.splice(0)) {
        if (event === 'connected') silenceMs = JSON.parse(data).reconnectAfterInactivityMs ?? silenceMs;
        if (event === 'serialized-error') throw errorIn(JSON.parse(data));
        if (event === undefined && id !== undefined) yield { id, data: JSON.parse(data) };
      }
    }
  } catch (thrown) {
    if (thrown instanceof MendlogError) throw thrown;
  } finally {
    signal.removeEventListener('abort', abort);
    abort();
  }
  if (!signal.aborted) throw new MendlogError('CONNECTION_LOST', 'the subscription was interrupted');
}
