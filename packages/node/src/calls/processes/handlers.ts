/** What answers calls about processes: whoever has started them. */
import { MendlogError } from '@mendlog/core';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import type { Processes, processes } from './procedures.js';

/** Whoever started the nodes, and can end them. */
export interface Supervisor {
  list(): Promise<Processes['processes']>;
  /** Resolves when the node has ended. */
  kill(node: string): Promise<void>;
  /** Resolves when it listens. */
  start(node: string): Promise<void>;
}

const NOBODY: Supervisor = {
  list: async () => [],
  kill: () => refuse(),
  start: () => refuse(),
};

async function refuse(): Promise<never> {
  throw new MendlogError('NOT_FOUND', 'these nodes were not started by mendlog dev or npm start');
}

export function processHandlers(supervisor = NOBODY): Handlers<typeof processes> {
  const now = async () => ({ processes: await supervisor.list() });
  return {
    list: now,
    async kill({ node }) {
      await supervisor.kill(node);
      return await now();
    },
    async start({ node }) {
      await supervisor.start(node);
      return await now();
    },
  };
}
