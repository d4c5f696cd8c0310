/** Kills and restarts the nodes of a `mendlog dev` or `npm start` cluster, to demonstrate recovery. */
import { z } from 'zod';
import { NodeId, NoInput } from '../../../protocol/schemas.js';
import { mutation, query } from '../json-call.js';

const Processes = z.object({
  processes: z.array(z.object({ node: NodeId, isRunning: z.boolean() })),
});
export type Processes = z.infer<typeof Processes>;
const OneNode = z.strictObject({ node: NodeId });

export const processes = {
  list: query({
    summary: 'List the nodes that can be killed and restarted',
    needs: 'observe',
    route: 'local',
    scope: 'cluster',
    input: NoInput,
    output: Processes,
  }),

  kill: mutation({
    summary: 'Kill a node with SIGKILL to simulate a crash',
    needs: 'operate',
    route: 'local',
    scope: 'cluster',
    audit: false,
    input: OneNode,
    output: Processes,
  }),

  start: mutation({
    summary: 'Start a stopped node',
    needs: 'operate',
    route: 'local',
    scope: 'cluster',
    audit: false,
    input: OneNode,
    output: Processes,
  }),
};
