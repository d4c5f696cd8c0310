// Starts a `mendlog gateway` process in front of test nodes. It listens on the base port, and on the four ports after
// those of the nodes.
import { type Command, mendlog, untilPrinted } from './command.ts';
import type { Nodes } from './nodes.ts';

export const GATEWAY_OFFSETS = [0, 4, 5, 6, 7] as const;

/** Resolves when it serves. */
export async function startGateway(
  nodes: Nodes,
  basePort: number,
  env: NodeJS.ProcessEnv = {},
): Promise<Command> {
  const listen = GATEWAY_OFFSETS.map((offset) => `127.0.0.1:${basePort + offset}`);
  const peers = Object.entries(nodes.urls).flatMap(([id, url]) => ['--peer', `${id}=${url}`]);
  const gateway = mendlog(['gateway', '--listen', ...listen, ...peers, '--stop-with-stdin'], { env });
  await untilPrinted(gateway, ' listens on ', 'stdout');
  return gateway;
}
