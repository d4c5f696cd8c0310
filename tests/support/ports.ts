// Ports for processes that are about to start, found free at run time.
import { freePort, unusablePort } from '@mendlog/node/free-ports';

/** What one demo takes: the gateway's five and the nodes' three. */
const PORTS_OF_A_CLUSTER = 8;

export function freeBasePort(): Promise<number> {
  return freePort(PORTS_OF_A_CLUSTER);
}

export async function areFree(basePort: number): Promise<boolean> {
  return (await unusablePort(basePort, PORTS_OF_A_CLUSTER)) === undefined;
}
