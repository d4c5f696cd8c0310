/** The console's tRPC client: plain HTTP, which every proxy passes, with the token entered at sign-in. */
import type { AppRouter } from '@mendlog/node';
import { createTRPCClient, httpBatchStreamLink, TRPCClientError } from '@trpc/client';
import type { inferRouterOutputs } from '@trpc/server';

export type Responses = inferRouterOutputs<AppRouter>;

const TOKEN_KEY = 'mendlog-token';
/** Keeps the URL of a batch within the 8 KB that proxies accept. */
const BATCH_CALLS_MAX = 10;

/** The token is kept until the tab is closed. */
export const token = {
  get: () => sessionStorage.getItem(TOKEN_KEY) ?? '',
  set(text: string): void {
    if (text === '') sessionStorage.removeItem(TOKEN_KEY);
    else sessionStorage.setItem(TOKEN_KEY, text);
  },
};

// Streamed, so that a fast call does not wait for a slow one.
const clientOf = (maxItems: number) =>
  createTRPCClient<AppRouter>({
    links: [
      httpBatchStreamLink({
        // Relative to the page, so that it works under any path.
        url: new URL('trpc', document.baseURI).href,
        headers: () => (token.get() === '' ? {} : { authorization: `Bearer ${token.get()}` }),
        maxItems,
      }),
    ],
  });

const client = clientOf(BATCH_CALLS_MAX);

export const api = () => client;
/** Each search has a request of its own, because closing the request is what cancels it. */
export const searchApi = clientOf(1).search;

export interface Failure {
  readonly code: string;
  readonly message: string;
  /** `position` is that of an error in a query, from 1. */
  readonly details?: { readonly position?: unknown } | undefined;
}

/** Returns the error that the cluster reported, or UNREACHABLE if the connection was lost. */
export function failureOf(thrown: unknown): Failure {
  if (thrown instanceof TRPCClientError) {
    const error: unknown = thrown.data?.mendlog;
    if (isFailure(error)) return error;
  }
  return { code: 'UNREACHABLE', message: 'The server is not responding. It may have been stopped.' };
}

function isFailure(error: unknown): error is Failure {
  return typeof error === 'object' && error !== null && 'code' in error && 'message' in error;
}
