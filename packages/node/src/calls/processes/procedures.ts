/** The processes of the nodes, where the cluster was started by `mendlog dev` or `npm start`: to watch it heal. */
import { z } from 'zod';
import { NodeId, NoInput } from '../../replication/protocol/schemas.js';
import { mutation, query } from '../json-call.js';

const Processes = z.object({
  processes: z.array(z.object({ node: NodeId, isRunning: z.boolean() })),
});
export type Processes = z.infer<typeof Processes>;
const OneNode = z.strictObject({ node: NodeId });

export const processes = {
  list: query({
    summary: 'The nodes that can be killed and started here',
    needs: 'observe',
    input: NoInput,
    output: Processes,
  }),

  kill: mutation({
    summary: 'End a node by SIGKILL, as a power cut would',
    needs: 'operate',
    input: OneNode,
    output: Processes,
  }),

  start: mutation({
    summary: 'Start a node that has ended',
    needs: 'operate',
    input: OneNode,
    output: Processes,
  }),
};
