/** The console's tRPC client: one WebSocket, authenticated with the token entered at sign-in. */
import type { AppRouter } from '@mendlog/node';
import { createTRPCClient, createWSClient, TRPCClientError, wsLink } from '@trpc/client';
import type { inferRouterOutputs } from '@trpc/server';

export type Responses = inferRouterOutputs<AppRouter>;

const TOKEN_KEY = 'mendlog-token';
/** Relative to the page, so that it works under any path. */
const SOCKET_URL = new URL('trpc', document.baseURI).href.replace(/^http/, 'ws');

/** The token is kept until the tab is closed. */
export const token = {
  get: () => sessionStorage.getItem(TOKEN_KEY) ?? '',
  set(text: string): void {
    if (text === '') sessionStorage.removeItem(TOKEN_KEY);
    else sessionStorage.setItem(TOKEN_KEY, text);
    void socket.close();
    ({ socket, client } = connect());
  },
};

let { socket, client } = connect();

function connect() {
  const socket = createWSClient({
    url: SOCKET_URL,
    // Keep the token out of the URL, which proxies log.
    connectionParams: () => (token.get() === '' ? null : { authorization: `Bearer ${token.get()}` }),
    retryDelayMs: (attempt) => Math.min(500 * 2 ** attempt, 5000),
  });
  return { socket, client: createTRPCClient<AppRouter>({ links: [wsLink({ client: socket })] }) };
}

export const api = () => client;

export interface Failure {
  readonly code: string;
  readonly message: string;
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
