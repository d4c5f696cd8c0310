/**
 * The network between the nodes, run as a separate process: nine links, one from each node to each. The
 * parent sends the nodes' ports and the link states, and each message is acknowledged once it is applied. The
 * process exits with its parent.
 */
import { Link, LinkGate } from '@mendlog/testing/link';
import { NODE_IDS, type NodeId } from './fault.ts';
import type { LinkState } from './link-states.ts';

export interface NetworkCommand {
  /** Port by node; 0 if the node is down. */
  readonly ports: Readonly<Record<NodeId, number>>;
  readonly linkStates: readonly LinkState[];
}

/** The first message, with the ports that the links listen on. Each later message acknowledges one command. */
export type LinkPorts = readonly { readonly from: NodeId; readonly to: NodeId; readonly port: number }[];

const gates = new Map<string, LinkGate>();
const gateOf = (from: NodeId, to: NodeId): LinkGate => {
  const name = `${from} ${to}`;
  return gates.getOrInsertComputed(name, () => new LinkGate());
};
const links = NODE_IDS.flatMap((from) =>
  NODE_IDS.map((to) => ({ from, to, link: new Link({ out: gateOf(from, to), back: gateOf(to, from) }) })),
);
const reply = (message: LinkPorts | 'applied') => void process.send?.(message);

process.on('message', ({ ports, linkStates }: NetworkCommand) => {
  for (const { from, to, passage, delayMs, bitsPerSecond } of linkStates)
    gateOf(from, to).set(passage, delayMs, bitsPerSecond);
  for (const { from, to, link } of links) {
    const isBlocked = linkStates.some((state) => state.from === from && state.to === to && !state.canDial);
    link.setTarget(isBlocked ? 0 : ports[to]);
    if (isBlocked) link.disconnect();
    else link.enforce();
  }
  reply('applied');
});
process.once('disconnect', () => {
  for (const { link } of links) link.close();
});
reply(await Promise.all(links.map(async ({ from, to, link }) => ({ from, to, port: await link.listen() }))));
