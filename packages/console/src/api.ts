/** The console's tRPC client: plain HTTP, which every proxy passes, with the token entered at sign-in. */
import { tokenIdOf } from '@mendlog/core';
import type { AppRouter } from '@mendlog/node';
import { createTRPCClient, httpBatchStreamLink } from '@trpc/client';
import type { inferRouterOutputs } from '@trpc/server';

export type Responses = inferRouterOutputs<AppRouter>;
export type Health = Responses['cluster']['health'];
export type Details = Responses['partitions']['get'];
export type Consumer = Responses['consumers']['list']['consumers'][number];

const TOKEN_KEY = 'mendlog-token';
/** Keeps the URL of a batch within the 8 KB that proxies accept. */
const BATCH_CALLS_MAX = 10;

/** The access token entered at sign-in. It is kept until the tab is closed. */
export const token = {
  get: () => sessionStorage.getItem(TOKEN_KEY) ?? '',
  /** The part of the token that identifies it in the list of tokens. */
  id: (): string | undefined => tokenIdOf(token.get()),
  set(text: string): void {
    if (text === '') sessionStorage.removeItem(TOKEN_KEY);
    else sessionStorage.setItem(TOKEN_KEY, text);
  },
};

export const authorization = (): Record<string, string> =>
  token.get() === '' ? {} : { authorization: `Bearer ${token.get()}` };

// The responses of a batch are streamed, so that a fast call does not wait for a slow one.
const clientOf = (maxItems: number) =>
  createTRPCClient<AppRouter>({
    links: [
      httpBatchStreamLink({
        // Relative to the page, so that it works under any path.
        url: new URL('trpc', document.baseURI).href,
        headers: authorization,
        maxItems,
      }),
    ],
  });

export const api = clientOf(BATCH_CALLS_MAX);
/**
 * The search procedures, unbatched: each search needs its own HTTP request, because closing that is what cancels it.
 */
export const searchApi = clientOf(1).search;

export const consumersOf = async (partitionId: string): Promise<Consumer[]> =>
  (await api.consumers.list.query({ partitionId, limit: 1000 })).consumers;
