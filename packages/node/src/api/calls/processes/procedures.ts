/** Kills and restarts the nodes of a `mendlog dev` or `npm start` cluster, and runs the demo's actions. */
import { z } from 'zod';
import { NodeId, NoInput } from '../../../protocol/schemas.ts';
import { mutation, OBSERVE, OPERATE, query } from '../json-call.ts';

const Processes = z.object({
  processes: z.array(
    z.object({
      node: NodeId,
      isRunning: z.boolean(),
      /** Whether the process has started so recently that the node may not be up yet. */
      isStarting: z.boolean(),
    }),
  ),
});
export type Processes = z.infer<typeof Processes>;
const OneNode = z.strictObject({ node: NodeId });

const DemoState = z.object({
  /** True only on the gateway of a demo whose data is temporary. */
  isAvailable: z.boolean(),
  isWriting: z.boolean(),
});
export type DemoState = z.infer<typeof DemoState>;

const DemoAction = z.strictObject({
  action: z.enum(['startWriting', 'stopWriting', 'read', 'corrupt']),
  /** The node on which `corrupt` damages a block. */
  node: NodeId.optional(),
});
export type DemoAction = z.infer<typeof DemoAction>;

export const processes = {
  list: query({
    summary: 'List the nodes that can be killed and restarted',
    ...OBSERVE,
    input: NoInput,
    output: Processes,
  }),

  kill: mutation({
    summary: 'Kill a node with SIGKILL to simulate a crash',
    ...OPERATE,
    audit: false,
    input: OneNode,
    output: Processes,
  }),

  start: mutation({
    summary: 'Start a stopped node',
    ...OPERATE,
    // This call restores the majority, so its handler has another way to confirm the token.
    needsLease: false,
    audit: false,
    input: OneNode,
    output: Processes,
  }),

  demo: query({
    summary: "Get the state of the demo's actions",
    ...OBSERVE,
    input: NoInput,
    output: DemoState,
  }),

  act: mutation({
    summary: "Write, read or corrupt the demo's temporary data",
    ...OPERATE,
    audit: false,
    input: DemoAction,
    output: z.object({ message: z.string() }),
  }),
};
