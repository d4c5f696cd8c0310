/** Handlers for process calls, which delegate to the supervisor. */
import { MendlogError } from '@mendlog/core';
import type { Handlers } from '../../../protocol/handler-types.ts';
import { lapseFor } from '../../access/token-lease.ts';
import type { DemoAction, DemoState, Processes, processes } from './procedures.ts';

/** The process that started the nodes and can kill and restart them. */
export interface Supervisor {
  list(): Promise<Processes['processes']>;
  /** Resolves when the node has exited. */
  kill(node: string): Promise<void>;
  /** Resolves when the node is listening. */
  start(node: string): Promise<void>;
  /** Whether a majority of the nodes, running or not, have stored the token with this ID as valid. */
  confirmsToken?(id: string): Promise<boolean>;
  /** Resolves to undefined unless the nodes belong to a demo on temporary data. */
  demo?(): Promise<DemoState | undefined>;
  /** Resolves to a description of the result, or to undefined if there is no such demo. */
  act?(action: DemoAction): Promise<string | undefined>;
}

const NO_SUPERVISOR: Supervisor = {
  list: async () => [],
  kill: () => refuse(),
  start: () => refuse(),
};

async function refuse(): Promise<never> {
  throw new MendlogError('NOT_FOUND', 'these nodes were not started by mendlog dev or npm start');
}

export function processHandlers(supervisor = NO_SUPERVISOR): Handlers<typeof processes> {
  const now = async () => ({ processes: await supervisor.list() });
  return {
    list: now,
    async kill({ node }) {
      await supervisor.kill(node);
      return await now();
    },
    async start({ node }, { identity }) {
      const lapse = lapseFor(identity);
      if (lapse !== undefined && !(await supervisor.confirmsToken?.(identity.token?.id ?? ''))) throw lapse;
      await supervisor.start(node);
      return await now();
    },
    demo: async () => (await supervisor.demo?.()) ?? { isAvailable: false, isWriting: false },
    async act(action) {
      const message = await supervisor.act?.(action);
      if (message !== undefined) return { message };
      throw new MendlogError(
        'NOT_FOUND',
        'only mendlog demo has this action, and only without a data directory',
      );
    },
  };
}
