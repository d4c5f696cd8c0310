/** Handlers for process calls, which delegate to the supervisor. */
import { MendlogError } from '@mendlog/core';
import type { Handlers } from '../../../protocol/handler-types.js';
import type { Processes, processes } from './procedures.js';

/** The process that started the nodes and can kill and restart them. */
export interface Supervisor {
  list(): Promise<Processes['processes']>;
  /** Resolves when the node has exited. */
  kill(node: string): Promise<void>;
  /** Resolves when the node is listening. */
  start(node: string): Promise<void>;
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
    async start({ node }) {
      await supervisor.start(node);
      return await now();
    },
  };
}
